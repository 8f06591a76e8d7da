//! Fuzzes the checker's parsers for everything that the target of a check can send.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| resources_checker::fuzz::any_response(bytes));
