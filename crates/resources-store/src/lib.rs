//! Stores what a service reads from a stream in SQLite, without gaps or duplicates.
//!
//! - [`Database`] opens a file for one process: it checks and locks the file, and migrates it to
//!   the newest schema of its [`Format`]. [`open_shared`] opens a file that several processes use.
//! - [`StreamReader`] reads a stream from the stored position, and passes it to a worker on a
//!   thread of its own, where SQLite may block.
//! - The worker writes a batch and the [position](position_from_columns) of its last message in one
//!   transaction. So a service that is killed continues without a gap and counts nothing twice.
//! - Routine batches are committed every [`COMMIT_INTERVAL`], or on [request](CommitRequests).
//! - [`retry`] repeats a write that failed. Meanwhile the stream is not read, and the broker keeps
//!   the messages.
//! - A [`State`] falls back to memory while its disk is full or failing, or its file is damaged.
//!   [`Disk`] measures free space, and [`repair`] saves the readable rows of a damaged file.
//! - A [`SteadyClock`] decides which data is old enough to be deleted.

mod check;
mod clock;
mod clock_steps;
mod commit;
mod copy;
mod database;
mod disk;
mod error;
mod format;
mod json;
mod location;
mod position;
pub mod repair;
mod retry;
mod salvage;
mod shared;
mod state;
mod stream;
#[cfg(feature = "test-support")]
pub mod test_support;

pub use clock::SteadyClock;
pub use clock_steps::{ClockStep, ClockSteps};
pub use commit::{COMMIT_INTERVAL, CommitRequests};
pub use copy::{copy_database, is_database, open_beside};
pub use database::{Database, begin_write};
pub use disk::{Disk, broker_limit, is_out_of_space};
pub use error::{OpenError, is_damage};
pub use format::Format;
pub use json::Json;
pub use location::Location;
pub use position::{is_new_stream, position_from_columns, position_to_columns};
pub use resources_service::private;
pub use retry::{Stopped, batch_time, retry};
pub use shared::{SharedFormat, open_shared};
pub use state::{FallbackReason, State};
pub use stream::{Chunk, StreamReader, run_worker};
