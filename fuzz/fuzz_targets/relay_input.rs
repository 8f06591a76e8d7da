//! Fuzzes parsing what a relay or a proxy sends to a tracker, and the tracker's settings for both.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| resources_core::fuzz::relay_input(bytes));
