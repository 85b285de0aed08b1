//! Warns about settings that cannot work together. The warnings follow from the settings alone, so
//! no one has to wait for the failure.
//!
//! The tests compare the warnings with the simulator: if a warning says that elections keep
//! failing, they do, and without a warning a leader stays.

use std::cmp::Reverse;

use catalogue::{Message, msg};
use sim::member::election_ticks;
use sim::member::raft_core::{NodeId, Rule};
use sim::{Cluster, Condition, Ppm, Settings, percentage_text, rate_text, spaced, span};

use crate::explain::view::Level;

/// How long etcdctl waits for an answer.
const CLIENT_PATIENCE_MICROS: u64 = 5_000_000;
/// A follower that misses its leader by chance more often than this gets a warning.
const STARVED_EVERY_MICROS: u64 = 120_000_000;

/// A warning about settings. Times are virtual microseconds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Advice {
    /// Every message is lost.
    TotalLoss,
    /// Followers miss so many heartbeats in a row that they time out.
    MissedHeartbeats {
        /// Share of messages that are lost.
        loss_ppm: u32,
        /// Number of heartbeats in one election timeout.
        heartbeats: u64,
        /// Mean time between two such timeouts.
        every: u64,
    },
    /// CheckQuorum ends every term before the first heartbeat is answered.
    LeaderStepsDown {
        /// One-way delay between nodes.
        latency: u64,
        /// Minimum election timeout.
        timeout: u64,
    },
    /// Votes always arrive after the candidate has timed out.
    VotesAlwaysLate {
        /// One-way delay between nodes.
        latency: u64,
        /// Duration of a disk sync.
        sync: u64,
        /// Maximum time that a candidate waits.
        timeout: u64,
    },
    /// Votes can arrive after the candidate has timed out.
    VotesSometimesLate {
        /// One-way delay between nodes.
        latency: u64,
        /// Maximum extra delay of a message.
        jitter: u64,
        /// Duration of a disk sync.
        sync: u64,
        /// Minimum time that a candidate waits.
        timeout: u64,
    },
    /// A follower can time out between two heartbeats of a healthy leader.
    EarlyTimeout {
        /// Minimum time that the follower with the fastest clock waits.
        timeout: u64,
        /// Heartbeat interval of a leader with the slowest clock.
        interval: u64,
        /// Maximum extra delay of a message.
        jitter: u64,
        /// Those two clocks with their rates in parts per million, unless they keep real time.
        clocks: Vec<(NodeId, u32)>,
    },
    /// Messages often overtake each other.
    Reordering {
        /// One-way delay between nodes.
        latency: u64,
        /// Maximum extra delay of a message.
        jitter: u64,
    },
    /// Every write takes longer than etcdctl waits.
    SlowWrites {
        /// Round trip between the client and a node.
        client: u64,
        /// Round trip between nodes.
        nodes: u64,
        /// Duration of a disk sync.
        sync: u64,
    },
}

impl Advice {
    /// Severity of the warning.
    pub fn level(&self) -> Level {
        match self {
            Advice::TotalLoss
            | Advice::LeaderStepsDown { .. }
            | Advice::VotesAlwaysLate { .. }
            | Advice::SlowWrites { .. } => Level::Bad,
            Advice::MissedHeartbeats { .. }
            | Advice::VotesSometimesLate { .. }
            | Advice::EarlyTimeout { .. } => Level::Warning,
            Advice::Reordering { .. } => Level::Neutral,
        }
    }

    /// Says what will happen, and which settings cause it.
    pub fn message(&self) -> Message {
        match *self {
            Advice::TotalLoss => msg!("advice-total-loss"),
            Advice::MissedHeartbeats { loss_ppm, heartbeats, every } => {
                let loss = spaced(&percentage_text(Ppm(loss_ppm)));
                msg!("advice-missed-heartbeats", loss, heartbeats, every = span(every))
            }
            Advice::LeaderStepsDown { latency, timeout } => {
                msg!("advice-leader-steps-down", latency = span(latency), timeout = span(timeout))
            }
            Advice::VotesAlwaysLate { latency, sync, timeout } => {
                let [latency, sync, timeout] = [latency, sync, timeout].map(span);
                msg!("advice-votes-always-late", latency, sync, timeout)
            }
            Advice::VotesSometimesLate { latency, jitter, sync, timeout } => {
                let [latency, jitter, sync, timeout] = [latency, jitter, sync, timeout].map(span);
                msg!("advice-votes-sometimes-late", latency, jitter, sync, timeout)
            }
            Advice::EarlyTimeout { timeout, interval, jitter, ref clocks } => {
                let (timeout, interval) = (span(timeout), span(interval));
                let advice = match jitter {
                    0 => msg!("advice-early-timeout", timeout, interval),
                    _ => msg!(
                        "advice-early-timeout-jitter",
                        timeout,
                        interval,
                        jitter = span(jitter)
                    ),
                };
                clocks.iter().rfold(advice, |advice, (node, rate_ppm)| {
                    let rate = spaced(&rate_text(Ppm(*rate_ppm)));
                    msg!("advice-with-clock", node = node.to_string(), rate, advice)
                })
            }
            Advice::Reordering { latency, jitter } => {
                msg!("advice-reordering", latency = span(latency), jitter = span(jitter))
            }
            Advice::SlowWrites { client, nodes, sync } => {
                let (total, timeout) = (span(client + nodes + sync), span(CLIENT_PATIENCE_MICROS));
                let [client, nodes, sync] = [client, nodes, sync].map(span);
                msg!("advice-slow-writes", total, client, nodes, sync, timeout)
            }
        }
    }
}

/// Forecast for the failure of the current leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Failover {
    /// Too few voters would be left to elect another leader.
    NoQuorum {
        /// Number of running voters other than the leader.
        left: u64,
        /// Number of configured voters.
        voters: u64,
        /// Number of votes that a candidate needs.
        quorum: u64,
    },
    /// Another leader is elected.
    Replaced {
        /// Median time until then.
        after_micros: u64,
    },
}

impl Failover {
    /// The forecast in words.
    pub fn message(self) -> Message {
        match self {
            Failover::NoQuorum { left, voters, quorum } => {
                msg!("advice-failover-no-quorum", left, voters, quorum)
            }
            Failover::Replaced { after_micros } => {
                msg!("advice-failover-time", time = span(after_micros))
            }
        }
    }
}

/// The settings that matter, in virtual microseconds.
struct Facts<'a> {
    cluster: &'a Cluster,
    settings: &'a Settings,
    voters: u64,
    /// Minimum election timeout in ticks. The maximum is `ticks_max`.
    ticks: u64,
    ticks_max: u64,
    /// Minimum round trip.
    round_trip: u64,
    /// Maximum that jitter adds to a round trip.
    round_trip_jitter: u64,
}

impl Facts<'_> {
    fn of(cluster: &Cluster) -> Facts<'_> {
        let settings = cluster.settings();
        let ticks = u64::from(election_ticks(settings.heartbeat, settings.election_timeout));
        let spread = settings.rules.on(Rule::RandomTimeouts);
        Facts {
            cluster,
            settings,
            voters: cluster.configuration().voters.len() as u64,
            ticks,
            ticks_max: if spread { 2 * ticks - 1 } else { ticks },
            round_trip: 2 * settings.latency.0,
            round_trip_jitter: 2 * settings.jitter.0,
        }
    }

    /// Duration of this many ticks of a true clock.
    fn time_of(&self, ticks: u64) -> u64 {
        ticks * self.settings.heartbeat.0
    }
}

/// Warnings about the current settings, the worst first.
pub(crate) fn advise(cluster: &Cluster) -> Vec<Advice> {
    let facts = Facts::of(cluster);
    let mut advice = Vec::new();
    if facts.voters > 1 {
        let found = [lost(&facts), elections(&facts), impatience(&facts), overtaking(&facts)];
        advice.extend(found.into_iter().flatten());
    }
    advice.extend(slow_writes(&facts));
    sim::sort_by_key(&mut advice, |advice| Reverse(advice.level()));
    advice
}

/// Checks that a candidate can win before its own timer runs out, and that a new leader hears from
/// a majority before CheckQuorum ends its term.
fn elections(facts: &Facts<'_>) -> Option<Advice> {
    let settings = facts.settings;
    let (latency, jitter, sync) = (settings.latency.0, settings.jitter.0, settings.sync_latency.0);
    let timeout = facts.time_of(facts.ticks);
    // The first heartbeat is answered one round trip after the election at the earliest. The leader
    // checks after one election timeout (thesis §6.2).
    if settings.rules_in_force().on(Rule::CheckQuorum) && facts.round_trip > timeout {
        return Some(Advice::LeaderStepsDown { latency, timeout });
    }
    // Voters write their vote to disk before they answer.
    let longest = facts.time_of(facts.ticks_max);
    if facts.round_trip + sync > longest {
        return Some(Advice::VotesAlwaysLate { latency, sync, timeout: longest });
    }
    let slowest = facts.round_trip + facts.round_trip_jitter + 2 * sync;
    let timeout = facts.time_of(facts.ticks - 1);
    (slowest > timeout).then_some(Advice::VotesSometimesLate { latency, jitter, sync, timeout })
}

/// Checks that no follower times out between two heartbeats of a healthy leader.
fn impatience(facts: &Facts<'_>) -> Option<Advice> {
    let mut rates = facts.cluster.configuration().voters.iter().map(|id| {
        let rate = facts.cluster.node(id).clock_rate_ppm();
        (id, rate)
    });
    // The fastest clock times out on the slowest of the others. Among equals, the first one counts.
    let (mut fastest, mut slowest) = (rates.next()?, rates.next()?);
    if slowest.1 > fastest.1 {
        (fastest, slowest) = (slowest, fastest);
    }
    for other in rates {
        if other.1 > fastest.1 {
            (fastest, slowest) = (other, if fastest.1 < slowest.1 { fastest } else { slowest });
        } else if other.1 < slowest.1 {
            slowest = other;
        }
    }
    let by_clock = |span: u64, (_, rate): (NodeId, u32)| span * 1_000_000 / u64::from(rate);
    let jitter = facts.settings.jitter.0;
    let interval = by_clock(facts.settings.heartbeat.0, slowest);
    let timeout = by_clock(facts.time_of(facts.ticks - 1), fastest);
    (interval + jitter > timeout).then(|| {
        let clocks = [fastest, slowest].into_iter().filter(|(_, rate)| *rate != 1_000_000);
        Advice::EarlyTimeout { timeout, interval, jitter, clocks: clocks.collect() }
    })
}

/// Checks whether message loss alone makes followers miss their leader.
fn lost(facts: &Facts<'_>) -> Option<Advice> {
    let loss = u64::from(facts.settings.loss_ppm);
    if loss == 1_000_000 {
        return Some(Advice::TotalLoss);
    }
    // In parts of a million million, so that small chances do not round to 0.
    let mut all_lost = 1_000_000_000_000;
    for _ in 0..facts.ticks {
        all_lost = all_lost * loss / 1_000_000;
    }
    // Timeouts without a heartbeat, per million timeouts.
    let missed = all_lost * (facts.voters - 1) / 1_000_000;
    let every = (facts.time_of(facts.ticks) * 1_000_000).checked_div(missed)?;
    let (loss_ppm, heartbeats) = (facts.settings.loss_ppm, facts.ticks);
    (every <= STARVED_EVERY_MICROS).then_some(Advice::MissedHeartbeats {
        loss_ppm,
        heartbeats,
        every,
    })
}

/// Checks whether jitter often changes the order of messages.
fn overtaking(facts: &Facts<'_>) -> Option<Advice> {
    let (latency, jitter) = (facts.settings.latency.0, facts.settings.jitter.0);
    (jitter > latency).then_some(Advice::Reordering { latency, jitter })
}

/// Checks that writes are answered before their client gives up.
fn slow_writes(facts: &Facts<'_>) -> Option<Advice> {
    let settings = facts.settings;
    let (client, sync) = (2 * settings.client_latency.0, settings.sync_latency.0);
    let nodes = if facts.voters > 1 { facts.round_trip } else { 0 };
    (client + nodes + sync > CLIENT_PATIENCE_MICROS).then_some(Advice::SlowWrites {
        client,
        nodes,
        sync,
    })
}

/// Predicts what follows if the leader fails now; `None` if the settings can't work anyway.
pub(crate) fn failover(cluster: &Cluster) -> Option<Failover> {
    let facts = Facts::of(cluster);
    let runs = |id: &NodeId| cluster.node(*id).condition() == Condition::Running;
    let running = cluster.configuration().voters.iter().filter(runs).count() as u64;
    let (quorum, left) = (facts.voters / 2 + 1, running.saturating_sub(1));
    if left < quorum {
        return Some(Failover::NoQuorum { left, voters: facts.voters, quorum });
    }
    let can_work = advise(cluster).iter().all(|advice| advice.level() != Level::Bad);
    can_work.then(|| Failover::Replaced { after_micros: replaced_after(&facts, left) })
}

/// Time in microseconds, if the first candidate wins. A follower's timer runs for `ticks - 1` to
/// `ticks_max` ticks after the last heartbeat, evenly distributed, and the shortest one decides.
/// Then votes travel, with PreVote twice.
fn replaced_after(facts: &Facts<'_>, others: u64) -> u64 {
    let settings = facts.settings;
    let spread = facts.time_of(facts.ticks_max + 1 - facts.ticks);
    let timer = facts.time_of(facts.ticks - 1) + spread / (others + 1);
    let trip = facts.round_trip + facts.round_trip_jitter / 2;
    let asks = if settings.rules_in_force().on(Rule::PreVote) { 2 } else { 1 };
    let since_heartbeat = settings.heartbeat.0 / 2;
    (timer + settings.latency.0 + asks * trip + 2 * settings.sync_latency.0)
        .saturating_sub(since_heartbeat)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::{Opening, Session};

    fn session(nodes: u8, seed: u64, setup: &str) -> Session {
        let setup = setup.to_owned();
        Session::new(Opening { nodes, seed, setup, ..Opening::default() }).expect("a good script")
    }

    #[track_caller]
    fn check(setup: &str, level: Level, text: &str) {
        let advice = advise(session(3, 1, setup).cluster());
        let first = advice.first().map(|advice| (advice.level(), advice.message().to_string()));
        assert_eq!(first, Some((level, text.to_owned())), "{setup}");
    }

    #[test]
    fn warns_about_what_cannot_work_and_nothing_else() {
        check(
            "set latency 600ms",
            Level::Bad,
            "A round trip takes 2 × 600 ms, longer than the election timeout of 1 s. A new leader \
             doesn’t hear from a majority in time and steps down. Elections keep failing.",
        );
        check(
            "set latency 1s\nset check-quorum off",
            Level::Bad,
            "A vote takes 2 × 1 s on the network and 2 ms on disk. A candidate waits at most \
             1.9 s, so no node can win an election.",
        );
        check(
            "set latency 440ms\nset jitter 20ms",
            Level::Warning,
            "A vote can take 2 × 440 ms of latency, 2 × 20 ms of jitter and 2 × 2 ms on disk. A \
             candidate may wait only 900 ms, so elections can need several tries.",
        );
        check(
            "set election-timeout 200ms",
            Level::Warning,
            "A follower may time out after 100 ms, but heartbeats come every 100 ms, plus up to \
             2 ms of jitter. It then starts an election although the leader is alive.",
        );
        check(
            "clock n2 10x\nclock n3 0.5x\nset jitter 0s",
            Level::Warning,
            "n2’s clock runs at 10 ×. n3’s clock runs at 0.5 ×. A follower may time out after \
             90 ms, but heartbeats come every 200 ms. It then starts an election although the \
             leader is alive.",
        );
        check("set loss 100%", Level::Bad, "Every message gets lost, so no node can be elected.");
        check(
            "set loss 60%",
            Level::Warning,
            "If 60 % of the messages get lost, a follower misses 10 heartbeats in a row about \
             every 82.69 s. It then starts an election although the leader is alive.",
        );
        check(
            "set jitter 50ms",
            Level::Neutral,
            "Jitter of 50 ms is more than the latency of 10 ms, so messages often overtake each \
             other. Entries that arrive early are rejected and sent again.",
        );
        check(
            "set sync-latency 5s\nset election-timeout 20s",
            Level::Bad,
            "A write takes at least 5.02 s: 2 ms for the client, 20 ms between nodes and 5 s on \
             disk. etcdctl waits only 5 s, so every write times out with an unknown outcome.",
        );
        for fine in
            ["", "set latency 200ms", "set loss 20%", "clock n2 1.2x", "nodes 1\nset latency 1s"]
        {
            assert_eq!(advise(session(3, 1, fine).cluster()), [], "{fine}");
        }
    }

    /// Half a minute of a cluster: tenths of a second with a leader, and new terms.
    fn fares(setup: &str, seed: u64) -> (u32, u64) {
        let mut session = session(3, seed, setup);
        let term = |session: &Session| {
            session.stage().nodes.iter().map(|node| node.term).max().unwrap_or(0)
        };
        session.advance(20_000_000, u32::MAX);
        let before = term(&session);
        let mut led = 0;
        for tenth in 1..=300 {
            session.advance(20_000_000 + tenth * 100_000, u32::MAX);
            led += u32::from(session.cluster().leader().is_some());
        }
        (led, term(&session) - before)
    }

    /// Proves: the simulator confirms "keep failing" and "no node can win". Without a warning about
    /// elections, a leader stays.
    #[test]
    fn agrees_with_the_simulator() {
        let mut said = [0; 2];
        for latency in [10, 150, 400, 520, 700, 1_000] {
            for more in [
                "",
                "set sync-latency 100ms",
                "set check-quorum off",
                "set pre-vote off",
                "set jitter 40ms",
            ] {
                let setup = format!("set latency {latency}ms\n{more}");
                let advice = advise(session(3, 1, &setup).cluster());
                let (led, terms) = fares(&setup, 7);
                match advice.first().map(Advice::level) {
                    Some(Level::Bad) => {
                        said[0] += 1;
                        assert!(
                            led < 200 && (terms > 2 || led == 0),
                            "{setup}: {led} {terms} {advice:?}"
                        );
                    }
                    Some(Level::Warning) => {}
                    Some(Level::Neutral | Level::Good) | None => {
                        said[1] += 1;
                        assert!(led == 300 && terms == 0, "{setup}: {led} {terms} {advice:?}");
                    }
                }
            }
        }
        assert!(said.iter().all(|count| *count > 10), "{said:?}");
    }

    /// Proves: the predicted time is within an eighth of the median of many runs.
    #[test]
    fn predicts_how_soon_a_leader_is_replaced() {
        for (nodes, setup) in [
            (3, ""),
            (5, ""),
            (5, "set latency 80ms\nset sync-latency 20ms"),
            (5, "set election-timeout 3s"),
            (3, "set pre-vote off\nset heartbeat 50ms\nset latency 100ms"),
        ] {
            let mut took: Vec<u64> = Vec::new();
            for seed in 1..=45 {
                let setup = format!("{setup}\nuntil leader\nadvance 2s\ncrash leader");
                let mut session = session(nodes, seed, &setup);
                let began = session.now_micros();
                session.apply("until leader limit 60s").expect("a line");
                session.advance_while_busy(u32::MAX);
                took.push(session.now_micros() - began);
            }
            took.sort_unstable();
            let median = took[took.len() / 2];
            let session = session(nodes, 1, &format!("{setup}\nuntil leader"));
            let said = replaced_after(&Facts::of(session.cluster()), u64::from(nodes) - 1);
            assert!(said.abs_diff(median) * 8 < median, "{nodes} {setup}: {said}, {median}");
        }
        let two = session(3, 1, "until leader\ncrash follower");
        let forecast = failover(two.cluster()).expect("a forecast");
        assert_eq!(forecast, Failover::NoQuorum { left: 1, voters: 3, quorum: 2 });
        assert_eq!(
            forecast.message().to_string(),
            "If the leader fails now, the cluster can’t elect another. An election needs 2 of 3 \
             voters, and only 1 would be left."
        );
    }
}
