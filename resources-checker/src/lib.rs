//! Checks whether services answer, and writes the results for the tracker of this machine.
//!
//! The checker has no link to a broker. Its targets come only from its file, so no message can make it
//! call an address.

mod check;
mod file;
mod outcome;
mod probe;

pub use self::check::Check;
pub use self::file::ChecksFile;
pub use self::outcome::{Certificate, Outcome, Phases, Status};
