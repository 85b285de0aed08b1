//! Sentences of the status line.

use std::fmt;

use catalogue::{Message, list, msg, spelled};
use sim::{Ppm, percentage_text, spaced, span};

use super::{name, names, write_sentences};
use crate::explain::facts::{Leadership, Reason, Status};
use crate::explain::view::Diagnosis;

impl fmt::Display for Diagnosis {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write_sentences(f, &headline(&self.status), detail(&self.status))
    }
}

/// Names the leader, or says that there is none.
fn headline(status: &Status) -> Message {
    match *status {
        Status::Stopped => msg!("status-stopped"),
        Status::AllDown => msg!("status-all-down"),
        Status::NoneRunning => msg!("status-none-running"),
        Status::NotStarted => msg!("status-not-started"),
        Status::Led { leader, .. } | Status::Challenged { leader, .. } => reach(leader),
        Status::StaleLeader { leader: Leadership { node, term, .. }, stale, stale_term } => {
            msg!("status-stale-leader", node = name(node), term, stale = name(stale), stale_term)
        }
        Status::StoreFull { leader: Leadership { node, term, .. } } => {
            msg!("status-store-full", node = name(node), term)
        }
        Status::WritesTooSlow { leader: Leadership { node, term, .. }, takes, timeout } => {
            let (takes, timeout) = (span(takes), span(timeout));
            msg!("status-writes-too-slow", node = name(node), term, takes, timeout)
        }
        Status::Unsteady { leader: Leadership { node, term, .. }, elected, window, .. } => {
            msg!("status-unsteady", node = name(node), term, elected, window = span(window))
        }
        Status::CannotCommit { leader: Leadership { node, term, reached, voters, .. }, .. } => {
            msg!("status-cannot-commit", node = name(node), term, reached, voters)
        }
        Status::TooFewRunning { .. } | Status::TooFewConnected { .. } | Status::CannotWin(_) => {
            msg!("status-no-leader")
        }
        Status::ElectionsFail(_) => msg!("status-elections-fail"),
        Status::Electing { node, term } => msg!("status-electing", node = name(node), term),
        Status::Waiting => msg!("status-waiting"),
    }
}

fn reach(Leadership { node, term, reached, voters, learners }: Leadership) -> Message {
    let node = name(node);
    if voters == 1 {
        msg!("status-leads-alone", node, term, learners)
    } else if reached == voters {
        msg!("status-leads-all", node, term, learners)
    } else {
        msg!("status-leads-some", node, term, reached, voters, learners)
    }
}

/// Gives the margin of a working cluster, or the reason for a problem.
fn detail(status: &Status) -> Option<Message> {
    match status {
        Status::Led { leader, spare, has_cut_links } => {
            let (spare, missing) = (*spare, leader.voters.saturating_sub(leader.reached));
            Some(match spare {
                0 if *has_cut_links => msg!("status-margin-cut-links"),
                0 => msg!("status-margin-none", missing),
                _ if missing == 0 => msg!("status-margin", spare, number = spelled(spare)),
                _ => msg!("status-margin-left", spare, number = spelled(spare)),
            })
        }
        Status::Challenged { rival: None, .. } => Some(msg!("status-higher-term")),
        Status::TooFewRunning { running, quorum, learners } => {
            let (number, quorum) = (spelled(running), spelled(quorum));
            Some(match learners {
                0 => msg!("status-too-few-nodes", running, number, quorum),
                _ => msg!("status-too-few-voters", running, number, quorum),
            })
        }
        Status::TooFewConnected { group, quorum } => {
            let (count, quorum) = (group.len(), spelled(quorum));
            Some(msg!("status-too-few-connected", count, group = names(group), quorum))
        }
        Status::Unsteady { reason, .. }
        | Status::CannotCommit { rival: Some(reason), .. }
        | Status::Challenged { rival: Some(reason), .. }
        | Status::ElectionsFail(reason)
        | Status::CannotWin(reason) => Some(explain(reason)),
        Status::Stopped
        | Status::AllDown
        | Status::NoneRunning
        | Status::NotStarted
        | Status::StaleLeader { .. }
        | Status::StoreFull { .. }
        | Status::WritesTooSlow { .. }
        | Status::CannotCommit { rival: None, .. }
        | Status::Electing { .. }
        | Status::Waiting => None,
    }
}

fn explain(reason: &Reason) -> Message {
    match *reason {
        Reason::LogBehind { candidate, ref refusing } => {
            let (count, voters) = (refusing.len(), names(refusing));
            msg!("status-log-behind", candidate = name(candidate), count, voters)
        }
        Reason::StillLed { candidate, ref refusing, leader } => {
            let (count, voters, leader) = (refusing.len(), names(refusing), name(leader));
            msg!("status-still-led", candidate = name(candidate), count, voters, leader)
        }
        Reason::VotesTooSlow { candidate, trip, timeout } => {
            let (trip, shortest, longest) = (span(trip), span(timeout), span(2 * timeout));
            msg!("status-votes-too-slow", candidate = name(candidate), trip, shortest, longest)
        }
        Reason::HeartbeatsTooSlow { trip, timeout } => {
            msg!("status-heartbeats-too-slow", trip = span(trip), timeout = span(timeout))
        }
        Reason::LeaderUnheard(ref nodes) => {
            msg!("status-leader-unheard", count = nodes.len(), nodes = names(nodes))
        }
        Reason::SplitVote { term, ref votes, needed } => {
            let share = |&(node, votes)| msg!("status-vote-share", node = name(node), votes);
            let shares = list(votes.iter().map(share));
            msg!("status-split-vote", term, shares, needed)
        }
        Reason::MessageLoss(ppm) => {
            msg!("status-message-loss", share = spaced(&percentage_text(Ppm(ppm))))
        }
        Reason::TooFewAnswers => msg!("status-too-few-answers"),
    }
}
