//! Explains etcd's flags.

use catalogue::{Message, msg};

/// Explains a flag, given without its leading hyphens. Code is between backticks. `None` if the
/// generator does not use the flag.
pub fn explain(name: &str) -> Option<Message> {
    Some(match name {
        "name" => msg!("deploy-flag-name"),
        "data-dir" => msg!("deploy-flag-data-dir"),
        "listen-peer-urls" => msg!("deploy-flag-listen-peer-urls"),
        "listen-client-urls" => msg!("deploy-flag-listen-client-urls"),
        "initial-advertise-peer-urls" => msg!("deploy-flag-initial-advertise-peer-urls"),
        "advertise-client-urls" => msg!("deploy-flag-advertise-client-urls"),
        "initial-cluster" => msg!("deploy-flag-initial-cluster"),
        "initial-cluster-token" => msg!("deploy-flag-initial-cluster-token"),
        "initial-cluster-state" => msg!("deploy-flag-initial-cluster-state"),
        "auto-compaction-mode" => msg!("deploy-flag-auto-compaction-mode"),
        "auto-compaction-retention" => msg!("deploy-flag-auto-compaction-retention"),
        "cert-file" => msg!("deploy-flag-cert-file"),
        "key-file" => msg!("deploy-flag-key-file"),
        "trusted-ca-file" => msg!("deploy-flag-trusted-ca-file"),
        "client-cert-auth" => msg!("deploy-flag-client-cert-auth"),
        "peer-cert-file" => msg!("deploy-flag-peer-cert-file"),
        "peer-key-file" => msg!("deploy-flag-peer-key-file"),
        "peer-trusted-ca-file" => msg!("deploy-flag-peer-trusted-ca-file"),
        "peer-client-cert-auth" => msg!("deploy-flag-peer-client-cert-auth"),
        _ => return None,
    })
}
