//! Fuzzes parsing a checks file, and the URL of a single check. No check is run.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|text: &str| resources_checker::fuzz::file(text));
