//! The files of other monitors. Nothing is requested, and no other file is read.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|text: &str| resources_import::fuzz(text));
