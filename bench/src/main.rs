//! Benchmarks of the simulator and the session, for `cargo xtask bench`. The same code runs
//! natively and in WebAssembly, where it is built with the page's profile and flags.
//!
//! A [`Host`] provides the clock and the memory usage, and receives the figures. `load` has the
//! shared workloads, and every other module is a benchmark. Tables, floors and targets are in
//! `xtask/src/bench/tables.rs`.
//!
//! Natively: `cargo run --profile bench -p bench -- simulator` prints lines `name TAB value`.

mod elections;
mod load;
mod memory;
mod puts;
mod seek;
mod simulator;

/// Environment that a benchmark runs in.
trait Host {
    /// Monotonic time in seconds.
    fn seconds(&self) -> f64;

    /// Memory usage in bytes, if the platform reports it.
    fn bytes(&self) -> Option<f64>;

    /// Records a measured figure.
    fn record(&self, name: &str, value: f64);
}

/// Runs the benchmark with this name. Returns false if the name is unknown.
fn measure(what: &str, host: &dyn Host) -> bool {
    match what {
        "simulator" => simulator::measure(host),
        "seek" => seek::measure(host),
        "elections" => elections::measure(host),
        "puts" => puts::measure(host),
        "hour" => memory::hour(host),
        "checkpoint" => memory::checkpoints(host),
        "hashes" => hashes(host),
        _ => return false,
    }
    true
}

/// Reports the trace hashes of 1,000 seeds as `lab hash` prints them. Each is the name of a figure,
/// since its value couldn't hold 64 bits.
fn hashes(host: &dyn Host) {
    for seed in 1..=1_000 {
        let hash = lab_core::fingerprint::fingerprint(seed);
        host.record(&hash.map_or_else(|error| error, |hash| format!("{seed} {hash:016x}")), 0.0);
    }
}

#[cfg(not(target_arch = "wasm32"))]
fn main() -> std::process::ExitCode {
    let host = native::Native::default();
    let mut words = std::env::args().skip(1).peekable();
    if words.peek().is_none() || !words.all(|what| measure(&what, &host)) {
        eprintln!("usage: bench simulator|seek|elections|puts|hour|checkpoint|hashes …");
        return std::process::ExitCode::from(2);
    }
    std::process::ExitCode::SUCCESS
}

/// JavaScript calls [`in_javascript::measure`] instead.
#[cfg(target_arch = "wasm32")]
fn main() {}

#[cfg(not(target_arch = "wasm32"))]
mod native {
    use std::time::Instant;

    use crate::Host;

    /// The native process as a host.
    pub(crate) struct Native {
        start: Instant,
    }

    impl Default for Native {
        fn default() -> Native {
            Native { start: Instant::now() }
        }
    }

    impl Host for Native {
        fn seconds(&self) -> f64 {
            self.start.elapsed().as_secs_f64()
        }

        /// Resident set size, on Linux only.
        fn bytes(&self) -> Option<f64> {
            let status = std::fs::read_to_string("/proc/self/status").ok()?;
            let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"))?;
            let kilobytes: f64 = line.trim().strip_suffix(" kB")?.parse().ok()?;
            Some(kilobytes * 1024.0)
        }

        fn record(&self, name: &str, value: f64) {
            println!("{name}\t{value}");
        }
    }
}

#[cfg(target_arch = "wasm32")]
mod in_javascript {
    use wasm_bindgen::prelude::wasm_bindgen;

    #[wasm_bindgen]
    extern "C" {
        /// An object with these three methods: see `bench/host.mjs`.
        pub(crate) type JavaScript;

        #[wasm_bindgen(method)]
        fn seconds(this: &JavaScript) -> f64;

        #[wasm_bindgen(method)]
        fn bytes(this: &JavaScript) -> f64;

        #[wasm_bindgen(method)]
        fn record(this: &JavaScript, name: &str, value: f64);
    }

    impl crate::Host for JavaScript {
        fn seconds(&self) -> f64 {
            self.seconds()
        }

        fn bytes(&self) -> Option<f64> {
            Some(self.bytes())
        }

        fn record(&self, name: &str, value: f64) {
            self.record(name, value);
        }
    }

    /// Entry point for JavaScript. Returns false if the benchmark's name is unknown.
    #[allow(unreachable_pub, reason = "JavaScript calls it")]
    #[wasm_bindgen]
    pub fn measure(what: &str, host: &JavaScript) -> bool {
        crate::measure(what, host)
    }
}
