//! Finds script lines that would reach outside the run's cluster and folder, before anything runs.
//!
//! The language has no branches, so variable values are known in advance. Member and lease IDs are
//! the exception, but a number can't name a server or a file.

use std::collections::BTreeMap;
use std::path::Path;

use script::shell::{Variables, expand_words};
use script::{Assignment, ClientName, Command, EtcdctlLine, Line, ScriptError, Tool};
use sim::NODES_MAX;
use sim::member::Release;
use sim::member::raft_core::NodeId;

use super::fit::line_error;
use super::reach::Bounds;

/// Returns an error for each line that would reach outside the run.
pub(super) fn outside(lines: &[Line], nodes: u8) -> Vec<ScriptError> {
    let mut nodes = nodes;
    let mut clients: BTreeMap<ClientName, Variables> = BTreeMap::new();
    let mut errors = Vec::new();
    for line in lines {
        let name = line.client.clone().unwrap_or_else(ClientName::usual);
        let variables = clients.entry(name).or_default();
        match &line.command {
            Command::Nodes(number) | Command::NodesFrom { nodes: number, .. } => nodes = *number,
            Command::Assign(assignments) => {
                for Assignment { name, value } in assignments {
                    let value = value.expand(&|name| known(variables, name));
                    variables.assign(name, value);
                }
            }
            Command::Export(assignments) => {
                for Assignment { name, value } in assignments {
                    let value = value.expand(&|name| known(variables, name));
                    variables.export(name, value);
                }
            }
            Command::Unset(names) => variables.unset(names),
            Command::Etcdctl(etcdctl) => {
                if let Some(message) = why_outside(line, etcdctl, variables, nodes) {
                    errors.push(line_error(line, message));
                }
            }
            _ => {}
        }
    }
    errors
}

/// Looks up a variable. Member and lease IDs aren't known yet, so they get a placeholder.
fn known(variables: &Variables, name: &str) -> Option<String> {
    let is_lease = name.strip_prefix("lease").is_some_and(|digits| digits.parse::<u32>().is_ok());
    let is_node = (1..=NODES_MAX).any(|node| name == NodeId(node).to_string());
    if is_lease || is_node { Some("1".to_owned()) } else { variables.get(name) }
}

fn why_outside(
    line: &Line,
    etcdctl: &EtcdctlLine,
    variables: &Variables,
    nodes: u8,
) -> Option<String> {
    let lookup = |name: &str| known(variables, name);
    let words = expand_words(&etcdctl.words, &lookup);
    let input = etcdctl.input.text(line.here_document.as_deref(), &lookup);
    let mut environment = variables.exported().clone();
    for assignment in &etcdctl.environment {
        environment.insert(assignment.name.clone(), assignment.value.expand(&lookup));
    }
    let (tool, etcdctl) = (etcdctl.tool, Path::new("etcdctl"));
    let (started, release) = (Vec::new(), Release::default());
    let bounds = Bounds { nodes, started, addresses: None, folder: None, etcdctl, release };
    let admitted = match tool {
        Tool::Etcdctl => bounds.admit(&words, &environment, &input),
        Tool::Etcdutl => bounds.admit_utility(&words),
    };
    let outside = admitted.err()?;
    Some(format!("{outside}. On a real etcd, a script reaches only its own cluster and folder"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use script::parse_script;

    /// Line numbers and messages of the rejected lines.
    fn refused(script: &str) -> Vec<(u32, String)> {
        let lines = parse_script(script).expect("the script is good");
        outside(&lines, 3).into_iter().map(|error| (error.line, error.message)).collect()
    }

    fn refused_lines(script: &str) -> Vec<u32> {
        refused(script).into_iter().map(|(line, _)| line).collect()
    }

    /// Proves: the error repeats the simulator's message and adds the reason.
    #[test]
    fn explains_rejected_endpoints() {
        let message = "no endpoint \"localhost:23791\" in this lab: it has n1 to n5 (port 2379). \
                       On a real etcd, a script reaches only its own cluster and folder";
        let script = "nodes 5\netcdctl --endpoints=localhost:23791 get a\n";
        assert_eq!(refused(script), [(2, message.to_owned())]);
    }

    /// Proves: variables are tracked per client until they are unset or replaced.
    #[test]
    fn follows_variables() {
        let script = "HOST=10.0.0.1\nexport ETCDCTL_ENDPOINTS=$HOST:2379\netcdctl get a\n\
                      client b etcdctl get a\nETCDCTL_ENDPOINTS=n1 etcdctl get a\n\
                      etcdctl --endpoints=\"$HOST\" get a\nunset ETCDCTL_ENDPOINTS\netcdctl get a\n\
                      FILE=/tmp/x\netcdctl snapshot save $FILE --endpoints=n1\n";
        assert_eq!(refused_lines(script), [3, 6, 10]);
    }

    /// Proves: `etcdutl` has the same file and address limits, however its flags are written.
    #[test]
    fn checks_etcdutl_arguments() {
        let good = "etcdutl snapshot restore b.db --data-dir new --bump-revision 5 -w json \
                    --initial-cluster n1=http://n1:2380 --initial-advertise-peer-urls=http://n1:2380\n\
                    etcdutl snapshot status b.db --nosuch\n";
        assert_eq!(refused_lines(good), [] as [u32; 0]);
        for line in [
            "snapshot status /etc/passwd",
            "snapshot status -- -x/../../b.db",
            "snapshot restore b.db --data-dir /tmp/new",
            "snapshot restore b.db --data-dir=../new",
            "snapshot restore b.db --name ../new",
            "snapshot restore b.db --initial-cluster n1=http://10.0.0.1:2380",
            "snapshot restore b.db --initial-advertise-peer-urls=http://10.0.0.1:2380",
            "defrag --data-dir /var/lib/etcd",
        ] {
            assert_eq!(refused_lines(&format!("etcdutl {line}\n")), [1], "{line}");
        }
    }

    /// Proves: lines that depend on IDs or added members pass the static check.
    #[test]
    fn accepts_ids_and_added_members() {
        let script = "etcdctl member add n4 --peer-urls=http://n4:2380\nstart n4\n\
                      etcdctl --endpoints=n4 get a\netcdctl move-leader $n2\n\
                      etcdctl put a b --lease=$lease1\n";
        assert_eq!(refused_lines(script), [] as [u32; 0]);
    }
}
