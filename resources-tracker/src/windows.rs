//! Runs the tracker as a Windows service.
//!
//! Windows gives a service neither an environment file nor a standard error stream, and safe Rust
//! cannot set them for its own process. So the service starts this program again as a child
//! process, with the environment variables set and standard error redirected. It stops that child
//! process by closing its standard input.

mod log_file;
#[cfg(windows)]
pub(crate) mod service;
mod settings;
