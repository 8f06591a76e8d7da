//! A block of history, and a row of fresh samples, whose checksum is right.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| {
    let _values: usize = resources_history::decode_any(bytes);
});
