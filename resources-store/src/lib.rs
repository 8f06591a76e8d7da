//! Streams into SQLite, for every service that stores what it receives.
//!
//! - [`Database`] opens a file for one process: checked, locked, with the tables of its [`Format`].
//!   [`open_shared`] opens one that several processes use.
//! - [`StreamReader`] reads a stream from the stored position and hands it to a worker on a thread
//!   of its own, where SQLite may block.
//! - The worker writes a batch and the [position](position_from_columns) of its last message in one
//!   transaction. So a service that is killed continues without a gap and counts nothing twice.
//! - [`retry`] repeats a write that failed. Meanwhile the stream is not read, and the broker keeps
//!   the messages.

mod check;
mod copy;
mod database;
mod error;
mod json;
mod location;
mod position;
mod retry;
mod shared;
mod stream;

pub use copy::{copy_database, is_database, open_beside};
pub use database::{Database, Format, begin_write};
pub use error::OpenError;
pub use json::Json;
pub use location::Location;
pub use position::{position_from_columns, position_to_columns};
pub use retry::{Stopped, batch_time, retry};
pub use shared::{SharedFormat, open_shared};
pub use stream::{Chunk, StreamReader};
