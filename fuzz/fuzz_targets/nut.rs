//! Fuzzes parsing the responses of a Network UPS Tools (NUT) server. No server is contacted.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| {
    if let Some(list) = resources_tracker::fuzz::nut(bytes) {
        list.validate().expect("it is valid");
    }
});
