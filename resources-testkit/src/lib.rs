//! Instruments of tests and benches. No program that users run depends on this crate.

pub mod client;
pub mod generated;
mod programs;

pub use programs::installed;
pub use resources_web::protocol;
