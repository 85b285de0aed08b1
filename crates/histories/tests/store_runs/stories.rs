//! Scripted scenarios for cases that random runs rarely reach.

use sim::member::kv_core::{
    LeaseGrantRequest, LeaseId, PutRequest, RangeRequest, Revision, WatchRequest,
};
use sim::member::{Consistency, LeaseRequest, LeaseResponse, Micros, Request, Response};
use sim::{Action, CallId, Cluster, Outcome, Settings};

use crate::drawn::{call, judge, run_for};

fn three_nodes(seed: u64) -> Cluster {
    let mut cluster = Cluster::new(Settings { seed, ..Settings::default() });
    run_for(&mut cluster, Micros::from_secs(2));
    cluster
}

/// Sends a request and waits up to 5 s for its response.
fn ask(cluster: &mut Cluster, to: &[u8], request: Request) -> Option<Response> {
    let id: CallId = call(cluster, "a", to, request);
    while cluster.live_call(id).is_some() && cluster.step().is_some() {}
    match cluster.outcome(id) {
        Some(Outcome::Ok { response, .. }) => Some(response.clone()),
        _ => None,
    }
}

fn put(key: &str, lease: i64) -> Request {
    Request::Put(PutRequest { lease: LeaseId(lease), ..PutRequest::new(key, "v") })
}

fn key_exists(cluster: &mut Cluster, key: &str) -> bool {
    let range = RangeRequest::key(key);
    let get = Request::Range { range, consistency: Consistency::Linearizable };
    match ask(cluster, &[1, 2, 3], get) {
        Some(Response::Range(found)) => found.count == 1,
        _ => false,
    }
}

fn granted(cluster: &mut Cluster, ttl: i64) -> bool {
    let grant = LeaseRequest::Grant(LeaseGrantRequest { id: LeaseId(7), ttl });
    ask(cluster, &[1, 2, 3], Request::Lease(grant)).is_some()
        && ask(cluster, &[1, 2, 3], put("leased", 7)).is_some()
}

/// Keeps a lease alive through each server in turn, then lets it expire.
pub(crate) fn kept_alive(seed: u64) -> Result<(), String> {
    let mut cluster = three_nodes(seed);
    if !granted(&mut cluster, 3) {
        return Err("no lease".to_owned());
    }
    for second in 0..12 {
        let keep = Request::Lease(LeaseRequest::KeepAlive(LeaseId(7)));
        let kept = ask(&mut cluster, &[1 + second % 3], keep);
        match kept {
            Some(Response::Lease(LeaseResponse::KeptAlive { ttl: 3, .. })) => {}
            other => return Err(format!("second {second}: {other:?}")),
        }
        run_for(&mut cluster, Micros::from_secs(1));
    }
    if !key_exists(&mut cluster, "leased") {
        return Err("its key is gone, although it was kept alive".to_owned());
    }
    run_for(&mut cluster, Micros::from_secs(5));
    if key_exists(&mut cluster, "leased") {
        return Err("its key is there, although it has run out".to_owned());
    }
    judge(&cluster)
}

/// Crashes the leader shortly before a lease expires. The new leader must restore the full TTL.
pub(crate) fn lease_after_leader_crash(seed: u64) -> Result<(), String> {
    let mut cluster = three_nodes(seed);
    if !granted(&mut cluster, 6) {
        return Err("no lease".to_owned());
    }
    run_for(&mut cluster, Micros::from_secs(3));
    let leader = cluster.leader().ok_or("no leader")?;
    cluster.act(Action::Crash(leader)).map_err(|error| error.to_string())?;
    run_for(&mut cluster, Micros::from_secs(6));
    let early = key_exists(&mut cluster, "leased");
    cluster.act(Action::Restart(leader)).map_err(|error| error.to_string())?;
    run_for(&mut cluster, Micros::from_secs(8));
    if !early {
        return Err("the new leader did not give the lease its time".to_owned());
    }
    if key_exists(&mut cluster, "leased") {
        return Err("its key is there, although it has run out".to_owned());
    }
    judge(&cluster)
}

/// Leaves a watch idle for ten minutes, expects a progress notification, then writes a key.
pub(crate) fn idle_watch(seed: u64) -> Result<(), String> {
    let mut cluster = three_nodes(seed);
    let RangeRequest { key, range_end, .. } = RangeRequest::all();
    let start_revision = Revision(1);
    let watch = WatchRequest {
        key,
        range_end,
        start_revision,
        progress_notify: true,
        ..Default::default()
    };
    call(&mut cluster, "w", &[1], Request::Watch { watch, needs_leader: false });
    ask(&mut cluster, &[1], put("a", 0)).ok_or("no answer")?;
    run_for(&mut cluster, Micros::from_secs(602));
    let told = cluster.live_calls().filter_map(|call| call.told.as_ref()).next();
    if !told.is_some_and(|told| told.events.is_empty() && !told.created) {
        return Err("no progress was told".to_owned());
    }
    ask(&mut cluster, &[1], put("a", 0)).ok_or("no answer")?;
    run_for(&mut cluster, Micros::from_secs(1));
    judge(&cluster)
}
