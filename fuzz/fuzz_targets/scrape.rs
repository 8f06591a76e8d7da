//! A value of `--scrape` and the answer of that exporter, divided by a line end. Nothing is requested.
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
