//! The answers of a server of NUT. Nothing is requested.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| {
    if let Some(list) = resources_tracker::fuzz::nut(bytes) {
        list.validate().expect("it is valid");
    }
});
