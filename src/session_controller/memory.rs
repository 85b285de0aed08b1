//! Keeps the program from running out of memory.

use lab_core::session::Session;

/// Bytes of memory from which on the session keeps fewer checkpoints.
pub(super) const MEMORY_SCARCE: u64 = 1 << 30;
/// Growth in bytes after which it thins them out again.
const MEMORY_STEP: u64 = 1 << 28;
/// Bytes of memory at which time stops for good. A WebAssembly program can have 4 GiB.
pub(super) const MEMORY_FULL: u64 = 3 << 30;

/// Watches the program's memory.
pub(super) struct MemoryGuard {
    /// Bytes of memory at which the session next thins out its checkpoints.
    scarce_at: u64,
    /// Whether there is no memory left for more events.
    pub(super) is_full: bool,
}

impl MemoryGuard {
    pub(super) fn new() -> MemoryGuard {
        MemoryGuard { scarce_at: MEMORY_SCARCE, is_full: false }
    }

    /// Makes room if the program has taken too much. Returns whether memory has just become full.
    pub(super) fn check(&mut self, bytes: u64, session: &mut Session) -> bool {
        if bytes >= self.scarce_at {
            session.keep_fewer_moments();
            self.scarce_at = bytes + MEMORY_STEP;
        }
        bytes >= MEMORY_FULL && !std::mem::replace(&mut self.is_full, true)
    }
}
