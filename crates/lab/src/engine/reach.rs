//! Restricts `etcdctl` to the run's own nodes and folder. [`super::etcdutl`] does the same for
//! `etcdutl`.
//!
//! [`Bounds::admit`] parses a line as etcdctl does, and rewrites it for the real program. Only this
//! module turns node names in a line into addresses, and it rejects every other address. The check
//! runs twice: on the whole script before anything starts ([`super::ahead`]), and on each line once
//! its variables are known.

use std::path::{Component, Path};

use etcdctl::args::{self, Environment, GivenFlag, Invocation, Reading, UsageError};
use etcdctl::{endpoint, line_words, no_endpoint, peer_url};
use sim::NODES_MAX;
use sim::member::Release;
use sim::member::raft_core::NodeId;

use super::names::Addresses;

/// The nodes and the folder that a run may access.
#[derive(Clone, Debug)]
pub(super) struct Bounds<'a> {
    /// Number of nodes. A line may also add the next node as a member.
    pub(super) nodes: u8,
    /// Default endpoints, for a line that names none.
    pub(super) started: Vec<NodeId>,
    /// `None` before the cluster starts, in which case names aren't rewritten.
    pub(super) addresses: Option<&'a Addresses>,
    /// Working directory of etcdctl.
    pub(super) folder: Option<&'a Path>,
    /// Path of the real etcdctl, for commands nested in `lock`.
    pub(super) etcdctl: &'a Path,
    /// The simulated release whose parser matches the real program.
    pub(super) release: Release,
}

/// A checked command line, rewritten for the real program.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Admitted {
    pub(super) words: Vec<String>,
    pub(super) variables: Vec<(String, String)>,
    /// The program that [`MISSING_PROGRAM`] stands for.
    pub(super) missing: Option<String>,
    /// The usage error that etcdctl 3.5.1 would print without contacting a server, if any.
    pub(super) refusal: Option<UsageError>,
}

/// Why a line was rejected for reaching outside the run.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum Outside {
    #[error("{0}")]
    Endpoint(String),
    #[error(
        "no member address \"{url}\" in this lab: it has http://n1:2380 to http://n{last}:2380"
    )]
    PeerUrl { url: String, last: u8 },
    #[error("\"{0}\" is outside the run's own folder: write a plain file name, such as backup.db")]
    File(String),
    #[error("{0} names a certificate: leave it out, connections are not encrypted here")]
    Certificate(String),
    #[error("{0} looks for servers in DNS: name a node instead, as in --endpoints=n1")]
    Discovery(String),
    #[error("`watch` cannot run \"{0}\" here: use echo, true or false")]
    Program(String),
    #[error("`{0}` of API version 2 is not in this lab: leave out ETCDCTL_API=2")]
    VersionTwo(String),
}

/// Placeholder for a program that a script must not start. It exceeds the 255-byte limit on file
/// names, so etcdctl always reports it as not found.
pub(super) const MISSING_PROGRAM: &str = match std::str::from_utf8(&[b'x'; 256]) {
    Ok(name) => name,
    Err(_) => "",
};

/// The kind of resource that a flag or environment variable refers to.
pub(super) enum Reach {
    Clients,
    Peers,
    /// `NAME=URL,…`
    NamedPeers,
    File,
    Certificate,
    Discovery,
}

/// The kind of resource that a flag refers to, if any.
fn reach(flag: &str, command: &str) -> Option<Reach> {
    Some(match flag {
        "endpoints" | "endpoint" | "peers" | "C" => Reach::Clients,
        "peer-urls" | "initial-advertise-peer-urls" => Reach::Peers,
        "initial-cluster" => Reach::NamedPeers,
        "data-dir" | "wal-dir" => Reach::File,
        // The restored data directory is named after this value.
        "name" if command == "snapshot restore" => Reach::File,
        "cacert" | "cert" | "key" | "dest-cacert" | "dest-cert" | "dest-key" | "ca-file"
        | "cert-file" | "key-file" => Reach::Certificate,
        "discovery-srv" | "discovery-srv-name" | "D" => Reach::Discovery,
        _ => return None,
    })
}

/// Programs that `lock` and `watch` may run, apart from etcdctl.
const PROGRAMS: [&str; 3] = ["echo", "true", "false"];

impl Bounds<'_> {
    /// Checks an etcdctl command's arguments, environment variables and standard input.
    pub(super) fn admit(
        &self,
        words: &[String],
        variables: &Environment,
        input: &str,
    ) -> Result<Admitted, Outside> {
        let own_variables = self.variables(variables)?;
        let reading = args::read(words, variables, self.release);
        let mut admitted = match &reading {
            Ok(reading) => self.rewrite(reading, words, variables, input)?,
            Err(error) => {
                self.check_unparsed(words)?;
                let refusal = Some(error.clone());
                Admitted { words: words.to_vec(), refusal, ..Admitted::default() }
            }
        };
        let is_flag = |flag: &GivenFlag| flag.name == "endpoints";
        let has_flag = reading.is_ok_and(|reading| reading.flags.iter().any(is_flag));
        let has_variable = own_variables.iter().any(|(name, _)| name == "ETCDCTL_ENDPOINTS");
        // Use the flag, because some commands print a warning about the variable.
        if let Some(addresses) = self.addresses.filter(|_| !has_flag && !has_variable) {
            let list: Vec<String> =
                self.started.iter().map(|node| addresses.endpoint(*node)).collect();
            admitted.words.insert(0, format!("--endpoints={}", list.join(",")));
        }
        admitted.variables = own_variables;
        Ok(admitted)
    }

    /// Builds etcdctl's environment. Empty variables are dropped, since etcdctl treats them as
    /// unset.
    fn variables(&self, variables: &Environment) -> Result<Vec<(String, String)>, Outside> {
        let mut own = Vec::new();
        for (name, value) in variables.iter().filter(|(_, value)| !value.is_empty()) {
            if let Some(flag) = name.strip_prefix("ETCDCTL_") {
                let flag = flag.to_ascii_lowercase().replace('_', "-");
                let value = match reach(&flag, "") {
                    Some(reach) => self.value(&reach, value, name)?,
                    None => value.clone(),
                };
                own.push((name.clone(), value));
            }
        }
        Ok(own)
    }

    /// Checks a line that etcdctl can't parse. It won't connect anywhere, but still must not name
    /// another server.
    fn check_unparsed(&self, words: &[String]) -> Result<(), Outside> {
        for (place, word) in words.iter().enumerate().filter(|(_, word)| word.starts_with('-')) {
            let (name, value) = match word.split_once('=') {
                Some((name, value)) => (name, Some(value)),
                None => (word.as_str(), words.get(place + 1).map(String::as_str)),
            };
            if name.trim_start_matches('-') == "endpoints" {
                self.value(&Reach::Clients, value.unwrap_or_default(), name)?;
            }
        }
        Ok(())
    }

    /// Rewrites the arguments for the real program. Doesn't add default endpoints.
    fn rewrite(
        &self,
        reading: &Reading,
        words: &[String],
        variables: &Environment,
        input: &str,
    ) -> Result<Admitted, Outside> {
        let refusal = refusal(reading, words, variables, self.release);
        let mut line = Rewritten(words.iter().cloned().map(Some).collect());
        for flag in &reading.flags {
            let label = format!("--{}", flag.name);
            match reach(&flag.name, &reading.command) {
                // etcdctl rejects the line before it sends the address to a server.
                Some(Reach::Peers) if refusal.is_some() => {}
                Some(reach) => {
                    let value = self.value(&reach, &flag.value, &label)?;
                    line.put(&flag.places, Some(format!("{label}={value}")));
                }
                None => {}
            }
        }
        let mut admitted = Admitted { refusal, ..Admitted::default() };
        let (mut tail, command) = self.arguments(reading, words, input, &mut line)?;
        command.iter().for_each(|place| line.put(&[*place], None));
        let command: Vec<String> =
            command.iter().filter_map(|place| words.get(*place).cloned()).collect();
        tail.extend(self.program(&command, variables, &mut admitted)?);
        admitted.words = line.0.into_iter().flatten().chain(tail).collect();
        Ok(admitted)
    }

    /// Checks positional arguments. Returns the words to append, and the positions of the nested
    /// command.
    fn arguments(
        &self,
        reading: &Reading,
        words: &[String],
        input: &str,
        line: &mut Rewritten,
    ) -> Result<(Vec<String>, Vec<usize>), Outside> {
        let nothing = (Vec::new(), Vec::new());
        let places = reading.arguments.as_slice();
        let arguments: Vec<&str> =
            places.iter().filter_map(|place| words.get(*place)).map(String::as_str).collect();
        match (reading.command.as_str(), places) {
            ("snapshot save" | "snapshot status" | "snapshot restore", _) => {
                arguments.iter().try_for_each(|file| self.file(file))?;
            }
            ("make-mirror", _) => {
                for (place, destination) in places.iter().zip(arguments) {
                    line.put(&[*place], Some(self.client(destination)?));
                }
            }
            ("lock", [name, command @ ..]) if !command.is_empty() => {
                // Put the inner command after `--`, so that the outer etcdctl doesn't parse its
                // flags.
                let tail = ["--"].into_iter().chain(arguments.first().copied());
                let tail = tail.map(str::to_owned).collect();
                line.put(&[*name], None);
                reading.dashes.iter().for_each(|place| line.put(&[*place], None));
                return Ok((tail, command.to_vec()));
            }
            ("watch", _) => {
                check_watch(reading, input)?;
                let is_after_dashes =
                    |place: &usize| reading.dashes.is_some_and(|dashes| *place > dashes);
                return Ok((Vec::new(), places.iter().copied().filter(is_after_dashes).collect()));
            }
            (command, _) => check_version_two(command, reading, &arguments)?,
        }
        Ok(nothing)
    }

    /// Checks and rewrites the command that `lock` or `watch` runs.
    fn program(
        &self,
        command: &[String],
        variables: &Environment,
        admitted: &mut Admitted,
    ) -> Result<Vec<String>, Outside> {
        let Some((program, words)) = command.split_first() else { return Ok(Vec::new()) };
        let mut real = vec![program.clone()];
        if program == "etcdctl" || program == "./etcdctl" {
            let inner = self.admit(words, variables, "")?;
            real = vec![self.etcdctl.to_string_lossy().into_owned()];
            real.extend(inner.words);
            admitted.missing = inner.missing;
            admitted.refusal = admitted.refusal.take().or(inner.refusal);
            return Ok(real);
        }
        if !PROGRAMS.contains(&program.as_str()) {
            real = vec![MISSING_PROGRAM.to_owned()];
            admitted.missing = Some(program.clone());
        }
        real.extend_from_slice(words);
        Ok(real)
    }

    /// Checks a value and replaces node names with addresses. `label` names the flag or variable in
    /// errors.
    pub(super) fn value(&self, reach: &Reach, value: &str, label: &str) -> Result<String, Outside> {
        let all = |items: Vec<String>, one: &dyn Fn(&str) -> Result<String, Outside>| {
            let items: Result<Vec<String>, Outside> =
                items.iter().map(|item| one(item.trim())).collect();
            items.map(|items| items.join(","))
        };
        let split = || value.split(',').map(str::to_owned).collect::<Vec<_>>();
        match reach {
            _ if value.is_empty() => {}
            Reach::Clients => {
                let items = args::list(value).unwrap_or_else(|| vec![value.to_owned()]);
                let is_empty = items.iter().all(|item| item.trim().is_empty());
                // An empty item is harmless if the list has others, as in `n1,`.
                return all(items, &|item| match item {
                    "" if !is_empty => Ok(String::new()),
                    item => self.client(item),
                });
            }
            Reach::Peers => return all(split(), &|url| self.peer(url)),
            Reach::NamedPeers => {
                return all(split(), &|item| match item.split_once('=') {
                    Some((name, url)) => Ok(format!("{name}={}", self.peer(url)?)),
                    None => self.peer(item),
                });
            }
            Reach::File => self.file(value)?,
            Reach::Certificate => return Err(Outside::Certificate(label.to_owned())),
            Reach::Discovery => return Err(Outside::Discovery(label.to_owned())),
        }
        Ok(value.to_owned())
    }

    /// Resolves a node name to its client address.
    fn client(&self, name: &str) -> Result<String, Outside> {
        // Before the run, the number of added members is unknown.
        let most = if self.addresses.is_some() { self.nodes } else { NODES_MAX };
        let node =
            endpoint(name, most).map_err(|_| Outside::Endpoint(no_endpoint(name, self.nodes)))?;
        let scheme = ["http://", "https://"].into_iter().find(|scheme| name.starts_with(scheme));
        Ok(match self.addresses {
            Some(addresses) => [scheme.unwrap_or(""), &addresses.endpoint(node)].concat(),
            None => name.to_owned(),
        })
    }

    /// Resolves a peer URL, which may belong to the next node to be added.
    fn peer(&self, url: &str) -> Result<String, Outside> {
        let last = if self.addresses.is_some() { self.nodes + 1 } else { NODES_MAX };
        let node = (1..=last.min(NODES_MAX)).map(NodeId).find(|node| *url == peer_url(*node));
        match (node, self.addresses) {
            (None, _) => {
                let last = NODES_MAX.min(self.nodes + 1);
                Err(Outside::PeerUrl { url: url.to_owned(), last })
            }
            (Some(node), Some(addresses)) => Ok(addresses.peer_url(node)),
            (Some(_), None) => Ok(url.to_owned()),
        }
    }

    /// Checks that a file is inside etcdctl's working directory, and that its path has no symlinks.
    pub(super) fn file(&self, name: &str) -> Result<(), Outside> {
        let outside = || Err(Outside::File(name.to_owned()));
        let is_plain = |part: Component| matches!(part, Component::Normal(_) | Component::CurDir);
        if !Path::new(name).components().all(is_plain) {
            return outside();
        }
        let Some(folder) = self.folder else { return Ok(()) };
        // `snapshot save` writes to a `.part` file first.
        for name in [name.to_owned(), format!("{name}.part")] {
            let mut path = folder.to_owned();
            for part in Path::new(&name).components() {
                path.push(part);
                if path.is_symlink() {
                    return outside();
                }
            }
        }
        Ok(())
    }
}

/// A command line being rewritten. Removed words are `None`.
struct Rewritten(Vec<Option<String>>);

impl Rewritten {
    /// Removes the words at these positions, and puts `word`, if any, at the first of them.
    fn put(&mut self, places: &[usize], word: Option<String>) {
        let mut word = Some(word);
        for place in places {
            if let Some(old) = self.0.get_mut(*place) {
                *old = word.take().flatten();
            }
        }
    }
}

/// The usage error that etcdctl itself would report for a line, if any.
fn refusal(
    reading: &Reading,
    words: &[String],
    variables: &Environment,
    release: Release,
) -> Option<UsageError> {
    // Ignore credentials: the lab's parser may reject them where real etcdctl doesn't.
    let is_user = |name: &str| matches!(name, "user" | "password");
    let users = reading.flags.iter().filter(|flag| is_user(&flag.name));
    let users: Vec<usize> = users.flat_map(|flag| flag.places.clone()).collect();
    let words = words.iter().enumerate().filter(|(place, _)| !users.contains(place));
    let words: Vec<String> = words.map(|(_, word)| word.clone()).collect();
    let mut variables = variables.clone();
    variables.remove("ETCDCTL_USER");
    variables.remove("ETCDCTL_PASSWORD");
    Invocation::parse(&words, &variables, release).err()
}

/// Checks programs that `watch` could run through a flag value or its interactive input.
fn check_watch(reading: &Reading, input: &str) -> Result<(), Outside> {
    // etcdctl takes the first `--` for the separator, even if it is the value of a flag.
    if reading.flags.iter().any(|flag| flag.value == "--") {
        return Err(Outside::Program("--".to_owned()));
    }
    if !reading.flags.iter().any(|flag| flag.name == "interactive") {
        return Ok(());
    }
    for words in input.lines().filter_map(|line| line_words(line, Release::default()).ok()) {
        let behind = words.windows(2).filter(|pair| pair.first().is_some_and(|word| word == "--"));
        for program in behind.filter_map(|pair| pair.get(1)) {
            if !PROGRAMS.contains(&program.as_str()) {
                return Err(Outside::Program(program.clone()));
            }
        }
    }
    Ok(())
}

/// Rejects API version 2 commands that use files, programs or new addresses.
fn check_version_two(command: &str, reading: &Reading, arguments: &[&str]) -> Result<(), Outside> {
    let is_harmless = match (command, arguments) {
        ("v2 backup", _) | ("v2 member", ["add" | "update", ..]) => false,
        ("v2 exec-watch", [_, program, ..]) => {
            reading.flags.is_empty() && PROGRAMS.contains(program)
        }
        _ => true,
    };
    let name = || command.trim_start_matches("v2 ").to_owned();
    if is_harmless { Ok(()) } else { Err(Outside::VersionTwo(name())) }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Checks a line against three nodes with the ports of [`Addresses::example`]. Two have
    /// started.
    fn admit_in(folder: Option<&Path>, line: &str, input: &str) -> Result<Admitted, Outside> {
        let addresses = Addresses::example();
        let bounds = Bounds {
            nodes: 3,
            started: vec![NodeId(1), NodeId(2)],
            addresses: Some(&addresses),
            folder,
            etcdctl: Path::new("/bin/etcdctl"),
            release: Release::default(),
        };
        let mut variables = Environment::new();
        let mut words: Vec<String> = line.split(' ').map(str::to_owned).collect();
        while let Some((name, value)) = words.first().and_then(|word| word.split_once('='))
            && !name.starts_with('-')
        {
            variables.insert(name.to_owned(), value.to_owned());
            words.remove(0);
        }
        bounds.admit(&words, &variables, input)
    }

    fn admit(line: &str) -> Result<Admitted, Outside> {
        admit_in(None, line, "")
    }

    /// The rewritten command line.
    fn real(line: &str) -> String {
        admit(line).expect(line).words.join(" ")
    }

    const BOTH: &str = "--endpoints=127.0.0.1:20000,127.0.0.1:20002";

    /// Proves: node names become addresses, and a line without endpoints gets all started nodes.
    #[test]
    fn names_become_addresses() {
        for (line, expected) in [
            ("--endpoints=n1 put n1 n2:2379", "--endpoints=127.0.0.1:20000 put n1 n2:2379"),
            ("get --endpoints n2:2379 n2", "get --endpoints=127.0.0.1:20002 n2"),
            (
                "--endpoints=n1,http://n3:2379, get a",
                "--endpoints=127.0.0.1:20000,http://127.0.0.1:20004, get a",
            ),
            ("--endpoints=\"n1\" get a", "--endpoints=127.0.0.1:20000 get a"),
            ("--user -- get --endpoints n1 a", "--user -- get --endpoints=127.0.0.1:20000 a"),
            (
                "make-mirror --endpoints=n1 n2",
                "make-mirror --endpoints=127.0.0.1:20000 127.0.0.1:20002",
            ),
            (
                "--endpoints=n1 member add n4 --peer-urls=http://n4:2380",
                "--endpoints=127.0.0.1:20000 member add n4 --peer-urls=http://127.0.0.1:20007",
            ),
            (
                "--endpoints=n1 snapshot restore b.db --initial-cluster m=http://n1:2380",
                "--endpoints=127.0.0.1:20000 snapshot restore b.db \
                 --initial-cluster=m=http://127.0.0.1:20001",
            ),
        ] {
            assert_eq!(real(line), expected);
        }
        for line in ["get a", "put -- --endpoints n2", "put a --prev-kv -- --endpoints=x", "nosuch"]
        {
            assert_eq!(real(line), format!("{BOTH} {line}"));
        }
    }

    /// Proves: every way to name another server is refused, whatever its address is.
    #[test]
    fn rejects_other_servers() {
        for line in [
            "--endpoints=127.0.0.1:23791 del a",
            "--endpoints=127.0.0.1:20000 get a",
            "get a --endpoints localhost",
            "get a --endpoints=n1,10.0.0.1:2379",
            "get a --endpoints=n4",
            "get a --endpoints=n1:80",
            "get a --endpoints=unix://n1:2379",
            "get a --endpoints=\"n1\",\"n9\"",
            "--user -- get --endpoints 10.0.0.1 a",
            "--endpoints=10.0.0.1 get a --nosuch",
            "ETCDCTL_ENDPOINTS=10.0.0.1:2379 get a",
            "ETCDCTL_DISCOVERY_SRV=example.org get a",
            "get a --discovery-srv=example.org",
            "get a -d example.org",
            "make-mirror 10.0.0.1:2379",
            "make-mirror --dest-prefix x unix:///run/etcd",
            "member add n4 --peer-urls=http://10.0.0.1:2380",
            "member add n4 --peer-urls=http://n4:2380,http://10.0.0.1:2380",
            "member update 1 --peer-urls=http://localhost:2380",
            "--user=root:pw member add n4 --peer-urls=http://10.0.0.1:2380",
            "snapshot restore b.db --initial-cluster m=http://10.0.0.1:2380",
            "lock door etcdctl make-mirror 10.0.0.1",
            "lock door -- etcdctl --endpoints=10.0.0.1 get a",
            "lock a etcdctl lock b -- etcdctl --endpoints=10.0.0.1 get a",
            "ETCDCTL_API=2 --peers 10.0.0.1:2379 ls",
            "ETCDCTL_API=2 -C=10.0.0.1:2379 -- ls",
            "ETCDCTL_API=2 ETCDCTL_ENDPOINT=http://10.0.0.1:2379 ls",
            "ETCDCTL_API=2 member add x http://10.0.0.1:2380",
        ] {
            assert!(admit(line).is_err(), "{line}");
        }
    }

    /// Proves: an empty variable doesn't send etcdctl to its default port, and unrelated variables
    /// are dropped.
    #[test]
    fn variables_become_addresses() {
        let admitted =
            admit("ETCDCTL_ENDPOINTS= LD_PRELOAD=x.so ETCDCTL_HEX=true get a").expect("fine");
        assert_eq!(admitted.words.join(" "), format!("{BOTH} get a"));
        assert_eq!(admitted.variables, [("ETCDCTL_HEX".to_owned(), "true".to_owned())]);
        let admitted = admit("ETCDCTL_ENDPOINTS=n2,http://n1:2379 get a").expect("fine");
        let list = "127.0.0.1:20002,http://127.0.0.1:20000".to_owned();
        assert_eq!(admitted.variables, [("ETCDCTL_ENDPOINTS".to_owned(), list)]);
        assert_eq!(admitted.words, ["get", "a"]);
    }

    /// Proves: an etcdctl nested in `lock` gets the cluster's addresses, and never uses the default
    /// port.
    #[test]
    fn etcdctl_inside_lock_gets_addresses() {
        for (line, expected) in [
            ("lock d etcdctl put a b", format!("{BOTH} lock -- d /bin/etcdctl {BOTH} put a b")),
            (
                "lock d ./etcdctl put a b --ttl 5",
                format!("{BOTH} lock --ttl 5 -- d /bin/etcdctl {BOTH} put a b"),
            ),
            (
                "lock d -- etcdctl --endpoints=n3 get a",
                format!("{BOTH} lock -- d /bin/etcdctl --endpoints=127.0.0.1:20004 get a"),
            ),
            (
                "lock a etcdctl lock b etcdctl get c",
                format!("{BOTH} lock -- a /bin/etcdctl {BOTH} lock -- b /bin/etcdctl {BOTH} get c"),
            ),
            ("watch a -- etcdctl get a", format!("{BOTH} watch a -- /bin/etcdctl {BOTH} get a")),
        ] {
            assert_eq!(real(line), expected);
        }
    }

    /// Proves: apart from etcdctl, only echo, true and false can run.
    #[test]
    fn other_programs_are_not_found() {
        for program in ["echo", "true", "false"] {
            let admitted = admit(&format!("lock d {program} x")).expect(program);
            assert_eq!(admitted.words.join(" "), format!("{BOTH} lock -- d {program} x"));
            assert_eq!(admitted.missing, None);
        }
        for line in ["lock d touch x", "lock d /bin/touch x", "watch a -- ./touch x"] {
            let admitted = admit(line).expect(line);
            assert!(admitted.words.iter().any(|word| word == MISSING_PROGRAM), "{line}");
            assert!(admitted.missing.is_some_and(|program| program.ends_with("touch")), "{line}");
            assert!(!admitted.words.iter().any(|word| word.ends_with("touch")), "{line}");
        }
        for line in ["watch a --user -- touch x", "ETCDCTL_API=2 exec-watch a touch x"] {
            assert!(admit(line).is_err(), "{line}");
        }
        let watch = |input: &str| admit_in(None, "watch -i", input).is_ok();
        assert!(watch("watch a\nwatch -- echo\nwatch a --\n"));
        assert!(!watch("watch a\nwatch b -- touch x\n"));
        assert!(!watch("watch b \"--\" etcdctl del a\n"));
    }

    /// Proves: every path that leads out of the run's folder is rejected.
    #[test]
    fn files_stay_in_the_folder() {
        let home = std::env::temp_dir().join(format!("raft-lab-reach-{}", std::process::id()));
        let folder = home.join("run");
        std::fs::create_dir_all(folder.join("sub")).expect("it can be made");
        std::os::unix::fs::symlink(&home, folder.join("out")).expect("it can be made");
        std::os::unix::fs::symlink("/dev/null", folder.join("b.db.part")).expect("it can be made");
        let can = |line: &str| admit_in(Some(&folder), line, "").is_ok();
        for line in [
            "snapshot save a.db",
            "snapshot status ./sub/a.db",
            "snapshot restore a.db --data-dir new",
            "defrag --data-dir=n1",
        ] {
            assert!(can(line), "{line}");
        }
        for line in [
            "snapshot save /tmp/a.db",
            "snapshot save ../a.db",
            "snapshot save sub/../../a.db",
            "snapshot save out/a.db",
            "snapshot save b.db",
            "snap sav /tmp/a.db",
            "snapshot status /etc/passwd",
            "snapshot restore a.db --data-dir /tmp/new",
            "snapshot restore a.db --wal-dir ../new",
            "snapshot restore a.db --name ../new",
            "defrag --data-dir /var/lib/etcd",
            "get a --cacert=/etc/ssl/ca.pem",
            "ETCDCTL_KEY=key.pem get a",
            "ETCDCTL_API=2 backup --data-dir /var/lib/etcd --backup-dir /tmp/b",
        ] {
            assert!(!can(line), "{line}");
        }
        std::fs::remove_dir_all(home).expect("it can be removed");
    }

    /// Proves: lines with usage errors are passed to etcdctl, and marked as such.
    #[test]
    fn marks_usage_errors() {
        for line in [
            "get",
            "get a --nosuch",
            "member update zz --peer-urls=http://a:1",
            "member update 1 --peer-urls=http://a:1/x",
        ] {
            assert!(admit(line).expect(line).refusal.is_some(), "{line}");
        }
        for line in ["get a", "--user=root:pw get a", "user add root --no-password"] {
            assert_eq!(admit(line).expect(line).refusal, None, "{line}");
        }
    }
}
