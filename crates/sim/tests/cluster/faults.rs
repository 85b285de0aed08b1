//! Runs faults of every kind with all checkers, and checks that the cluster recovers.

use sim::member::Micros;
use sim::{Cluster, Outcome};
use testkit::Random;

use crate::common::{agree, call, fault_run, heal, put, random_settings, run_for, until};

/// Raft stays safe during faults and live after them, for 500 seeds. Nothing breaks while nodes
/// crash, tear, pause and have wrong clocks, and while links lose, duplicate, delay, cut and clog
/// messages. After all faults end, there is a leader, a write succeeds, and all stores are equal.
#[test]
fn five_hundred_fault_runs() {
    let threads = 2;
    let failures: Vec<String> = std::thread::scope(|scope| {
        let run = |first| (first..500).step_by(threads).filter_map(|seed| one_run(seed).err());
        let handles: Vec<_> = (0..threads as u64)
            .map(|first| scope.spawn(move || run(first).collect::<Vec<_>>()))
            .collect();
        handles.into_iter().flat_map(|handle| handle.join().expect("no run panics")).collect()
    });
    assert!(failures.is_empty(), "{} runs failed:\n{}", failures.len(), failures.join("\n"));
}

fn one_run(seed: u64) -> Result<(), String> {
    let mut random = Random::new(seed);
    let settings = random_settings(seed, &mut random);
    let mut cluster = Cluster::new(settings);
    fault_run(&mut cluster, &mut random, Micros::from_secs(20), |_| {});
    sound(&cluster, seed)?;
    heal(&mut cluster);
    let led = until(&mut cluster, Micros::from_secs(20), |cluster| cluster.leader().is_some());
    sound(&cluster, seed)?;
    if !led {
        return Err(format!("seed {seed}: no leader after all was healed"));
    }
    // Leaders from the time of the faults may still be replaced.
    run_for(&mut cluster, Micros::from_secs(5));
    let everybody: Vec<u8> = cluster.settings().node_ids().map(|id| id.0).collect();
    let written = call(&mut cluster, put("after", "all"), &everybody);
    sound(&cluster, seed)?;
    if !matches!(written, Outcome::Ok { .. }) {
        return Err(format!("seed {seed}: no write after all was healed: {written:?}"));
    }
    let agreed = until(&mut cluster, Micros::from_secs(5), agree);
    sound(&cluster, seed)?;
    if !agreed {
        return Err(format!("seed {seed}: stores differ after all was healed"));
    }
    Ok(())
}

fn sound(cluster: &Cluster, seed: u64) -> Result<(), String> {
    cluster.violation().map_or(Ok(()), |violation| Err(format!("seed {seed}: {violation}")))
}
