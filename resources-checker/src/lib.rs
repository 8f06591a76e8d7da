//! The checker runs uptime checks, and writes the results for the tracker on the same host.
//!
//! It has no connection to a broker. Its targets come only from two local files: the operator's
//! checks file, and the file in which the dashboard saves its checks. So no message can make it
//! connect to an address.

mod check;
mod command_line;
mod file;
#[doc(hidden)]
pub mod fuzz;
mod keys;
mod list;
mod outcome;
mod output_dir;
mod probe;
mod protocol;
mod schedule;
mod service;

pub use self::check::Check;
pub use self::command_line::{CommandLine, DEFAULT_FILE};
pub use self::file::{Checks, ChecksFile};
pub use self::outcome::{Cause, Certificate, Outcome, Phases, Status};
pub use self::protocol::url_forms;
pub use self::service::{Checker, allow_open_files};
