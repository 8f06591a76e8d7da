//! Checks whether services answer, and writes the results for the tracker of this machine.
//!
//! The checker has no link to a broker. Its targets come only from the operator's file and the page's, so
//! no message can make it call an address.

mod check;
mod command_line;
mod file;
mod folder;
mod list;
mod open_files;
mod outcome;
mod probe;
mod schedule;
mod service;

pub use self::check::Check;
pub use self::command_line::{CommandLine, DEFAULT_FILE};
pub use self::file::ChecksFile;
pub use self::open_files::allow_open_files;
pub use self::outcome::{Certificate, Outcome, Phases, Status};
#[doc(hidden)]
pub use self::probe::fuzz;
pub use self::service::Checker;
