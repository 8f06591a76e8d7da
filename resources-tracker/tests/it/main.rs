//! Tests the tracker as a library over a bus, and as a program.
#![expect(clippy::unwrap_used, reason = "a failed step ends the test")]

mod linker_script;
mod over_the_bus;
mod program;
mod scripts;
mod spool;
mod telemetry;
mod traffic;
