//! Fuzzes parsing the output of `nvidia-smi`.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| {
    let list = resources_inspector::fuzz::nvidia_smi(&String::from_utf8_lossy(bytes));
    list.validate().expect("it is valid");
});
