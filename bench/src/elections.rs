//! Measures the time for the 10,000 elections of lesson 4.

use widgets::chances::{Beginning, Chances, Wanted};

use crate::Host;

const RUNS: u32 = 10_000;
/// Number of events per call of `Chances::run`.
const SLICE: u32 = 100_000;

/// Records the seconds for elections after a leader's crash, with 3, 5 and 7 nodes.
pub(crate) fn measure(host: &dyn Host) {
    for nodes in [3, 5, 7] {
        let start = host.seconds();
        let wanted =
            Wanted { nodes, runs: RUNS, beginning: Beginning::LeaderCrashes, ..Wanted::default() };
        let mut chances = Chances::new(wanted);
        while !chances.run(SLICE).is_done() {}
        host.record(&format!("elections/{nodes} nodes"), host.seconds() - start);
    }
}
