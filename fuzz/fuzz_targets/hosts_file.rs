//! A file of hosts, with their labels and notes.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|text: &str| {
    resources_analyzer::Hosts::parse("hosts.toml", text).ok();
});
