//! Common mistakes, made on purpose, with etcd's messages in the reader's own names and addresses.
//! `tests/deploy-mistakes.txt` has recordings of the real 3.7.4.

use catalogue::{Message, msg};

use super::{Unit, check};

/// A mistake in a plan with three or more members.
#[derive(Clone, Copy, Debug)]
pub struct Mistake {
    /// ID in the recording.
    pub id: &'static str,
    title: fn() -> Message,
    /// Index of the member with the mistake, which also reports the error.
    pub member: usize,
    explanation: fn() -> Message,
    /// Changes the flags of the members.
    make: fn(&mut [Unit]),
}

impl Mistake {
    /// Short description of the mistake.
    pub fn title(&self) -> Message {
        (self.title)()
    }

    /// Meaning of etcd's message, and how to fix the mistake. Code is between backticks.
    pub fn explanation(&self) -> Message {
        (self.explanation)()
    }

    /// Applies the mistake to the flags.
    pub fn make(&self, units: &mut [Unit]) {
        (self.make)(units);
    }

    /// etcd's message for these flags, with IDs replaced by `…`.
    pub fn says(&self, units: &[Unit]) -> String {
        let name = units.get(self.member).map(Unit::name);
        let mut found = check(units).into_iter().filter(|it| it.member.as_deref() == name);
        // If the flags were correct earlier, they show no error: only the other members remember.
        let says = found.find_map(|it| it.etcd_says);
        says.unwrap_or_else(|| "member … has already been bootstrapped".to_owned())
    }
}

/// All mistakes.
pub const MISTAKES: [Mistake; 9] = [
    Mistake {
        id: "missing-self",
        title: || msg!("deploy-mistake-missing-self"),
        member: 2,
        explanation: || msg!("deploy-mistake-missing-self-explained"),
        make: |units| leave_out(units, 2, 2),
    },
    Mistake {
        id: "missing-peer",
        title: || msg!("deploy-mistake-missing-peer"),
        member: 2,
        explanation: || msg!("deploy-mistake-missing-peer-explained"),
        make: |units| leave_out(units, 2, 1),
    },
    Mistake {
        id: "wrong-token",
        title: || msg!("deploy-mistake-wrong-token"),
        member: 2,
        explanation: || msg!("deploy-mistake-wrong-token-explained"),
        make: |units| set(units, 2, "initial-cluster-token", "other-cluster"),
    },
    Mistake {
        id: "existing-too-early",
        title: || msg!("deploy-mistake-existing-too-early"),
        member: 0,
        explanation: || msg!("deploy-mistake-existing-too-early-explained"),
        make: |units| set(units, 0, "initial-cluster-state", "existing"),
    },
    Mistake {
        id: "new-again",
        title: || msg!("deploy-mistake-new-again"),
        member: 2,
        explanation: || msg!("deploy-mistake-new-again-explained"),
        // The flags show no error, because they were correct earlier.
        make: |units| set(units, 2, "initial-cluster-state", "new"),
    },
    Mistake {
        id: "name-twice",
        title: || msg!("deploy-mistake-name-twice"),
        member: 0,
        explanation: || msg!("deploy-mistake-name-twice-explained"),
        make: |units| {
            let second = units.get(1).map(|unit| unit.name().to_owned()).unwrap_or_default();
            let first = units.first().map(|unit| unit.name().to_owned()).unwrap_or_default();
            set(units, 1, "name", &first);
            in_all_lists(units, &format!("{second}="), &format!("{first}="));
        },
    },
    Mistake {
        id: "url-twice",
        title: || msg!("deploy-mistake-url-twice"),
        member: 0,
        explanation: || msg!("deploy-mistake-url-twice-explained"),
        make: |units| {
            let url = |place: usize| {
                let unit = units.get(place)?;
                unit.get("initial-advertise-peer-urls").map(str::to_owned)
            };
            let (first, second) = (url(0).unwrap_or_default(), url(1).unwrap_or_default());
            set(units, 1, "initial-advertise-peer-urls", &first);
            in_all_lists(units, &second, &first);
        },
    },
    Mistake {
        id: "other-url",
        title: || msg!("deploy-mistake-other-url"),
        member: 0,
        explanation: || msg!("deploy-mistake-other-url-explained"),
        make: |units| move_to(units, "initial-advertise-peer-urls", "10.0.0.9"),
    },
    Mistake {
        id: "listen-at-a-name",
        title: || msg!("deploy-mistake-listen-at-a-name"),
        member: 0,
        explanation: || msg!("deploy-mistake-listen-at-a-name-explained"),
        make: |units| {
            let host = units.first().map(|unit| format!("{}.example", unit.name()));
            move_to(units, "listen-peer-urls", &host.unwrap_or_default());
        },
    },
];

fn set(units: &mut [Unit], place: usize, flag: &str, value: &str) {
    if let Some(unit) = units.get_mut(place) {
        unit.set(flag, value);
    }
}

/// Changes the host of a flag of the first member.
fn move_to(units: &mut [Unit], flag: &str, host: &str) {
    let Some(unit) = units.first_mut() else { return };
    let url = unit.get(flag).unwrap_or_default();
    let Some((scheme, address)) = url.split_once("://") else { return };
    let Some((_, port)) = address.rsplit_once(':') else { return };
    let url = format!("{scheme}://{host}:{port}");
    unit.set(flag, &url);
}

/// Removes an entry from one member's list.
fn leave_out(units: &mut [Unit], place: usize, missing: usize) {
    let name = units.get(missing).map(|unit| unit.name().to_owned()).unwrap_or_default();
    let Some(unit) = units.get_mut(place) else { return };
    let mut list = unit.initial_cluster();
    list.retain(|(listed, _)| *listed != name);
    let list: Vec<String> = list.iter().map(|(name, url)| format!("{name}={url}")).collect();
    unit.set("initial-cluster", &list.join(","));
}

fn in_all_lists(units: &mut [Unit], from: &str, to: &str) {
    for unit in units {
        let list = unit.get("initial-cluster").unwrap_or_default().replace(from, to);
        unit.set("initial-cluster", &list);
    }
}
