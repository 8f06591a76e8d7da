//! Fuzzes parsing systemd's formats: environment files, unit files and the properties of a unit.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|text: &str| resources_core::service::fuzz_unit_syntax(text));
