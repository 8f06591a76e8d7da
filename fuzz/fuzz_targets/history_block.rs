//! Fuzzes decoding a block of history, and a row of fresh samples. The checksum is ignored, so that
//! random bytes reach the decoder.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| {
    let _values: usize = resources_history::decode_any(bytes);
});
