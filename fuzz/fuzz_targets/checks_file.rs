//! A file of checks, and the URL of one check. Nothing is called.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|text: &str| resources_checker::fuzz::file(text));
