//! Tests of a whole simulated cluster, as one program: each program costs seconds to link.

mod clients_and_leaders;
mod common;
mod determinism;
mod elections;
mod faults;
mod faults_one_by_one;
mod leases_and_watches;
mod rules;
mod trace_file;
