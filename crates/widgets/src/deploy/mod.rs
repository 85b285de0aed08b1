//! Generates the configuration of a cluster on real machines: systemd units, files for kubeadm and
//! a compose file. It also explains each flag, and shows etcd's messages for common mistakes.
//!
//! A [`Plan`] has the fields of the form. It becomes one [`Unit`] per member, which holds only
//! flags. These can be edited, read back from a file ([`Unit::parse`]), and [checked](check)
//! together.

mod flags;
mod judge;
mod kubeadm;
mod mistakes;

pub use flags::explain;
pub use judge::{Finding, Severity, check};
pub use mistakes::{MISTAKES, Mistake};

use std::fmt::Write as _;
use std::net::IpAddr;

use sim::member::Release;

/// A machine for one member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Machine {
    /// Name of the member.
    pub name: String,
    /// Address of the machine: an IP, or a name that all others can resolve.
    pub host: String,
    /// Port for other members.
    pub peer_port: u16,
    /// Port for clients.
    pub client_port: u16,
}

impl Machine {
    /// A machine with etcd's default ports.
    pub fn new(name: &str, host: &str) -> Machine {
        Machine { name: name.to_owned(), host: host.to_owned(), peer_port: 2380, client_port: 2379 }
    }
}

/// Versions of etcd to choose from, newest first: the latest patch of each maintained release.
pub fn versions() -> impl Iterator<Item = &'static str> {
    let releases = Release::ALL.into_iter().rev().filter(|release| *release != Release::V3_5_1);
    releases.map(|release| release.ways().version)
}

/// Whether the cluster already exists.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum State {
    /// All members start for the first time, and form a cluster.
    New,
    /// The member was added to a running cluster, and joins it.
    Existing,
}

impl State {
    /// Value of `--initial-cluster-state`.
    pub fn name(self) -> &'static str {
        match self {
            State::New => "new",
            State::Existing => "existing",
        }
    }
}

/// Automatic compaction of old revisions. Kubernetes compacts its own store, but most clients
/// don't, so their stores grow until they are full.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Compaction {
    /// Never.
    Never,
    /// Removes revisions that are older than an hour.
    Hourly,
    /// Keeps the last 10,000 revisions.
    ByRevision,
}

impl Compaction {
    /// Values of `--auto-compaction-mode` and `--auto-compaction-retention`.
    fn flags(self) -> Option<(&'static str, &'static str)> {
        match self {
            Compaction::Never => None,
            Compaction::Hourly => Some(("periodic", "1h")),
            Compaction::ByRevision => Some(("revision", "10000")),
        }
    }
}

/// Paths of the certificates on each machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tls {
    /// CA of the clients' certificates.
    pub ca: String,
    /// Certificate for clients.
    pub cert: String,
    /// Key of that certificate.
    pub key: String,
    /// CA of the members' certificates.
    pub peer_ca: String,
    /// Certificate for other members, as server and as client.
    pub peer_cert: String,
    /// Key of that certificate.
    pub peer_key: String,
}

impl Default for Tls {
    fn default() -> Tls {
        // As in lesson 10: one pair for both purposes.
        let path = |name: &str| format!("/etc/etcd/{name}");
        Tls {
            ca: path("ca.crt"),
            cert: path("server.crt"),
            key: path("server.key"),
            peer_ca: path("ca.crt"),
            peer_cert: path("server.crt"),
            peer_key: path("server.key"),
        }
    }
}

/// Configuration of a cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Plan {
    /// The members.
    pub machines: Vec<Machine>,
    /// Data directory on each machine.
    pub data_dir: String,
    /// Token of this cluster.
    pub token: String,
    /// Whether the cluster already exists.
    pub state: State,
    /// Certificates. Without them, everyone who reaches a port can read and write everything.
    pub tls: Option<Tls>,
    /// Automatic compaction.
    pub compaction: Compaction,
    /// Version of etcd, as in `3.7.4`.
    pub version: String,
    /// Path of the program on each machine.
    pub program: String,
}

impl Default for Plan {
    fn default() -> Plan {
        let machine = |number| Machine::new(&format!("n{number}"), &format!("10.0.0.{number}"));
        Plan {
            machines: (1..=3).map(machine).collect(),
            data_dir: "/var/lib/etcd".to_owned(),
            token: "my-cluster".to_owned(),
            state: State::New,
            tls: None,
            compaction: Compaction::Hourly,
            version: Release::NEWEST.ways().version.to_owned(),
            program: "/usr/local/bin/etcd".to_owned(),
        }
    }
}

/// Flags of one member, in the order in which they are written.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Unit {
    flags: Vec<(String, String)>,
}

impl Unit {
    /// Value of a flag. Its name has no hyphens.
    pub fn get(&self, flag: &str) -> Option<&str> {
        let found = self.flags.iter().find(|(name, _)| name == flag);
        found.map(|(_, value)| value.as_str())
    }

    /// Sets the value of a flag.
    pub fn set(&mut self, flag: &str, value: &str) {
        match self.flags.iter_mut().find(|(name, _)| name == flag) {
            Some((_, known)) => value.clone_into(known),
            None => self.flags.push((flag.to_owned(), value.to_owned())),
        }
    }

    /// Name of the member, or etcd's default.
    pub fn name(&self) -> &str {
        self.get("name").unwrap_or("default")
    }

    /// Names without hyphens and values of all flags.
    pub fn flags(&self) -> impl Iterator<Item = (&str, &str)> {
        self.flags.iter().map(|(name, value)| (name.as_str(), value.as_str()))
    }

    /// Command line arguments: `--name=n1` and so on.
    pub fn arguments(&self) -> Vec<String> {
        self.flags().map(|(name, value)| format!("--{name}={value}")).collect()
    }

    /// Reads the flags from a unit file, a service of a compose file, or a command line. Other text
    /// is ignored.
    pub fn parse(text: &str) -> Unit {
        let mut unit = Unit::default();
        for line in text.replace("\\\n", " ").lines() {
            unit.parse_line(line);
        }
        unit
    }

    fn parse_line(&mut self, line: &str) {
        let mut words = line.split_whitespace().peekable();
        while let Some(word) = words.next() {
            let word = word.trim_matches(['"', '\'', ',']);
            let Some(flag) = word.strip_prefix("--").filter(|flag| !flag.is_empty()) else {
                continue;
            };
            match flag.split_once('=') {
                Some((name, value)) => self.set(name, value.trim_matches(['"', '\''])),
                None => {
                    let value = words.next_if(|next| !next.starts_with("--"));
                    self.set(flag, value.unwrap_or("true").trim_matches(['"', '\'']));
                }
            }
        }
    }

    /// Names and URLs in `--initial-cluster`, in order.
    pub fn initial_cluster(&self) -> Vec<(&str, &str)> {
        let list = self.get("initial-cluster").unwrap_or_default();
        list.split(',').filter_map(|one| one.trim().split_once('=')).collect()
    }

    /// Values of a flag that takes a list.
    pub fn list(&self, flag: &str) -> Vec<&str> {
        let list = self.get(flag).unwrap_or_default();
        list.split(',').map(str::trim).filter(|one| !one.is_empty()).collect()
    }
}

impl Plan {
    fn scheme(&self) -> &'static str {
        if self.tls.is_some() { "https" } else { "http" }
    }

    /// Flags of each member, in the order of the machines.
    pub fn units(&self) -> Vec<Unit> {
        let scheme = self.scheme();
        let peer = |machine: &Machine| {
            format!("{scheme}://{}:{}", in_url(&machine.host), machine.peer_port)
        };
        let list: Vec<String> =
            self.machines.iter().map(|it| format!("{}={}", it.name, peer(it))).collect();
        let list = list.join(",");
        let unit = |machine: &Machine| self.unit(machine, &peer(machine), &list);
        self.machines.iter().map(unit).collect()
    }

    fn unit(&self, machine: &Machine, peer: &str, list: &str) -> Unit {
        let scheme = self.scheme();
        // etcd listens on IP addresses only. With a name it has to listen on all of them.
        let (bind, is_ip) = match machine.host.parse::<IpAddr>() {
            Ok(_) => (in_url(&machine.host), true),
            Err(_) => ("0.0.0.0".to_owned(), false),
        };
        let Machine { peer_port, client_port, .. } = machine;
        let mut clients = format!("{scheme}://{bind}:{client_port}");
        if is_ip && !is_loopback(&machine.host) {
            let _ = write!(clients, ",{scheme}://127.0.0.1:{client_port}");
        }
        let mut unit = Unit::default();
        unit.set("name", &machine.name);
        unit.set("data-dir", &self.data_dir);
        unit.set("listen-peer-urls", &format!("{scheme}://{bind}:{peer_port}"));
        unit.set("listen-client-urls", &clients);
        unit.set("initial-advertise-peer-urls", peer);
        let advertised = format!("{scheme}://{}:{client_port}", in_url(&machine.host));
        unit.set("advertise-client-urls", &advertised);
        unit.set("initial-cluster", list);
        unit.set("initial-cluster-token", &self.token);
        unit.set("initial-cluster-state", self.state.name());
        if let Some((mode, retention)) = self.compaction.flags() {
            unit.set("auto-compaction-mode", mode);
            unit.set("auto-compaction-retention", retention);
        }
        if let Some(tls) = &self.tls {
            unit.set("cert-file", &tls.cert);
            unit.set("key-file", &tls.key);
            unit.set("trusted-ca-file", &tls.ca);
            unit.set("client-cert-auth", "true");
            unit.set("peer-cert-file", &tls.peer_cert);
            unit.set("peer-key-file", &tls.peer_key);
            unit.set("peer-trusted-ca-file", &tls.peer_ca);
            unit.set("peer-client-cert-auth", "true");
        }
        unit
    }

    /// Content of a member's `etcd.service`.
    pub fn service(&self, unit: &Unit) -> String {
        let name = unit.name();
        let flags: Vec<String> =
            unit.flags().map(|(flag, value)| format!("  --{flag}={value}")).collect();
        format!(
            "# /etc/systemd/system/etcd.service on the machine of {name}, for etcd {version}\n\
             [Unit]\n\
             Description=etcd member {name}\n\
             Documentation=https://etcd.io/docs/\n\
             Wants=network-online.target\n\
             After=network-online.target\n\
             \n\
             [Service]\n\
             # A new member is ready once it reaches a quorum. systemd waits for that, however long.\n\
             Type=notify\n\
             TimeoutStartSec=0\n\
             User=etcd\n\
             ExecStart={program} \\\n{flags}\n\
             Restart=on-failure\n\
             RestartSec=5\n\
             LimitNOFILE=65536\n\
             \n\
             [Install]\n\
             WantedBy=multi-user.target\n",
            version = self.version,
            program = self.program,
            flags = flags.join(" \\\n"),
        )
    }

    /// The same cluster as a compose file, to try it on one machine. The members find each other by
    /// name. Their client ports are published on loopback: the first unchanged, the next 10,000
    /// higher, and so on. Each member's certificates are in a folder with its name, next to the
    /// file.
    pub fn compose(&self) -> String {
        let machines =
            self.machines.iter().map(|machine| Machine::new(&machine.name, &machine.name));
        let inside = Plan { machines: machines.collect(), ..self.clone() };
        let mut text = format!("# docker compose up, for etcd {}\nservices:\n", self.version);
        for (unit, port) in inside.units().iter().zip((2379_u32..).step_by(10_000)) {
            let name = unit.name();
            let _ = write!(
                text,
                "  \"{name}\":\n    image: quay.io/coreos/etcd:v{}\n    restart: unless-stopped\n    \
                 command:\n      - etcd\n",
                self.version
            );
            for argument in unit.arguments() {
                let _ = writeln!(text, "      - \"{argument}\"");
            }
            let _ = write!(
                text,
                "    ports:\n      - \"127.0.0.1:{port}:2379\"\n    volumes:\n      - \
                 \"{name}-data:{}\"\n",
                self.data_dir
            );
            for folder in self.certificate_folders() {
                let _ = writeln!(text, "      - \"./{name}:{folder}:ro\"");
            }
        }
        text.push_str("volumes:\n");
        for machine in &self.machines {
            let _ = writeln!(text, "  \"{}-data\":", machine.name);
        }
        text
    }

    /// Folders with certificates, without duplicates.
    fn certificate_folders(&self) -> Vec<&str> {
        let mut folders = Vec::new();
        if let Some(tls) = &self.tls {
            for path in [&tls.ca, &tls.cert, &tls.key, &tls.peer_ca, &tls.peer_cert, &tls.peer_key]
            {
                let folder = path.rsplit_once('/').map_or(".", |(folder, _)| folder);
                if !folders.contains(&folder) {
                    folders.push(folder);
                }
            }
        }
        folders
    }

    /// Problems of the plan itself, followed by those that [`check`] finds.
    pub fn findings(&self) -> Vec<Finding> {
        let mut found = judge::plan(self);
        found.extend(check(&self.units()));
        found
    }
}

/// An address in the form that URLs require.
fn in_url(host: &str) -> String {
    if host.contains(':') { format!("[{host}]") } else { host.to_owned() }
}

fn is_loopback(host: &str) -> bool {
    host.parse::<IpAddr>().is_ok_and(|address| address.is_loopback())
}

#[cfg(test)]
mod tests;
