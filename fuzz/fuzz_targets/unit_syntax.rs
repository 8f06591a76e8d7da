//! An environment file, a unit file, or a property that systemd shows.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|text: &str| resources_core::service::fuzz_unit_syntax(text));
