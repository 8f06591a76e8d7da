//! Fuzzes parsing a value of `--scrape` and that exporter's response, which a newline separates. No
//! exporter is contacted.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| {
    let mut parts = bytes.splitn(2, |byte| *byte == b'\n');
    let setting = String::from_utf8_lossy(parts.next().unwrap_or_default());
    if let Some(list) = resources_tracker::fuzz::scrape(&setting, parts.next().unwrap_or_default())
    {
        list.validate().expect("it is valid");
    }
});
