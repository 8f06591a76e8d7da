//! Fuzzes parsing the hosts file, which has the labels and notes of hosts.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|text: &str| {
    resources_analyzer::Hosts::parse("hosts.toml", text).ok();
});
