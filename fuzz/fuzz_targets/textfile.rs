//! Fuzzes parsing a script's file of custom metrics, in each supported format.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| {
    for list in resources_tracker::fuzz::textfile(bytes) {
        list.validate().expect("it is valid");
    }
});
