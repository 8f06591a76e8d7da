//! The tracker as a Windows service.
//!
//! Windows gives a service neither an environment file nor a standard error, and safe Rust cannot set
//! them for its own process. So the service starts this program again with both, and stops that process
//! by closing its input.

mod log_file;
#[cfg(windows)]
pub(crate) mod service;
mod settings;
