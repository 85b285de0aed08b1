//! Restores the latest backup after a run, and checks that the new cluster has exactly its keys.
//!
//! `histories` checks the backup's own contents, by treating it as a read of all keys.

use lab_core::session::Session;
use sim::member::kv_core::{KeyValue, LeaseId, RangeRequest, Store};
use sim::member::{MaintenanceResponse, Response};
use sim::{Cluster, HistoryRecord, Outcome};

use super::disasters::BACKUP;
use super::recording::{Broken, Verdict, finish};

/// All keys that clients of the fuzzer write.
const KEYS: [&str; 4] = ["x", "y", "z", "after"];

/// The directory from which the new cluster starts.
const DIRECTORY: &str = "restored";

/// Whether the run has a backup to restore. False if a Raft rule is disabled, since that would
/// affect the restored cluster too.
pub(super) fn is_possible(cluster: &Cluster) -> bool {
    !cluster.is_modified() && newest(cluster).is_some()
}

/// Restores the latest backup, if there is one, and checks the new cluster.
pub(super) fn check(session: &Session) -> Option<Verdict> {
    let cluster = session.cluster();
    let store = newest(cluster).filter(|_| is_possible(cluster))?;
    compare(session, store)
}

/// Restores the latest backup and compares the new cluster with `store`.
fn compare(session: &Session, store: &Store) -> Option<Verdict> {
    let lines = lines(store, session.cluster().settings().nodes);
    let mut restored = session.clone();
    let before = restored.terminal().len();
    restored.apply(&lines.join("\n")).expect("the fuzzer writes lines of the language");
    finish(&mut restored);
    let mut entries = restored.terminal().iter().skip(before);
    let failed = entries.find(|entry| entry.exit != Some(0))?;
    let explanation = format!("{}: {}", failed.source, failed.stderr.trim());
    Some(Verdict { broken: Broken::Restored, explanation, more: lines })
}

/// Whether a line of a script starts a cluster from a backup.
pub(super) fn is_start(line: &str) -> bool {
    line.starts_with("nodes ") && line.ends_with(&format!(" from {DIRECTORY}"))
}

/// The keys of the newest backup.
fn newest(cluster: &Cluster) -> Option<&Store> {
    cluster.history().iter().filter_map(saved).next_back()
}

fn saved(record: &HistoryRecord) -> Option<&Store> {
    let HistoryRecord::Return { outcome, .. } = record else { return None };
    match &**outcome {
        Outcome::Ok {
            response: Response::Maintenance(MaintenanceResponse::Snapshot(file)),
            ..
        } => Some(&file.store),
        _ => None,
    }
}

/// Lines that restore a backup into a cluster of `nodes` members, and assert its contents.
fn lines(store: &Store, nodes: u8) -> Vec<String> {
    let members: Vec<String> =
        (1..=nodes).map(|node| format!("n{node}=http://n{node}:2380")).collect();
    let found = store.range(&RangeRequest::all()).map_or_else(|_| Vec::new(), |found| found.kvs);
    let revision = store.revision();
    // Leases can expire in the restored cluster too, which deletes their keys.
    let may_expire = |kv: &KeyValue| kv.lease != LeaseId::NONE;
    let is_exactly = if found.iter().any(may_expire) { ">=" } else { "=" };
    let mut lines = vec![
        format!(
            "etcdutl snapshot restore {BACKUP} --data-dir {DIRECTORY} --name n1 --initial-cluster {} \
             --initial-advertise-peer-urls http://n1:2380",
            members.join(",")
        ),
        format!("nodes {nodes} from {DIRECTORY}"),
        "until leader".to_owned(),
        "until agreed".to_owned(),
        format!("assert revision n1 {is_exactly} {revision}"),
    ];
    for key in KEYS {
        match found.iter().find(|kv| kv.key.as_slice() == key.as_bytes()) {
            None => lines.push(format!("assert key {key} missing on all nodes")),
            Some(kv) if may_expire(kv) => {}
            Some(kv) => {
                let value = String::from_utf8_lossy(kv.value.as_slice());
                lines.push(format!("assert key {key} = {value} on all nodes"));
            }
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use sim::member::kv_core::PutRequest;

    use super::super::recording::{judge, replay};
    use super::*;

    /// Proves: wrong keys in a restored cluster are detected, also on replay. Writes after the
    /// backup don't cause a false alarm.
    #[test]
    fn detects_wrong_restored_keys() {
        let script = "nodes 3\nuntil leader\netcdctl put x 1\n\
                      etcdctl --endpoints=n2 snapshot save backup.db\netcdctl put y 2\n";
        let session = replay(script);
        assert_eq!(check(&session), None);

        let mut other = newest(session.cluster()).expect("a backup").clone();
        other.put(&PutRequest::new("y", "2")).expect("a put");
        let verdict = compare(&session, &other).expect("y was written later");
        assert!(verdict.explanation.starts_with("assert revision n1 = 3"), "{verdict:?}");
        let more = verdict.more.join("\n").replace("assert revision", "# assert revision");
        let judged = judge(&replay(&[script, &more].concat())).expect("y is missing");
        assert_eq!(judged.broken, Broken::Restored);
        assert!(judged.explanation.contains("key y = 2 on all nodes"), "{judged:?}");
    }
}
