//! Fuzzes parsing a date or a time, as the API and the command line accept it.
#![no_main]

use libfuzzer_sys::fuzz_target;
use resources_model::time_text::{is_date, parse_time};

fuzz_target!(|text: &str| {
    if let Some(time_ms) = parse_time(text) {
        assert!(!is_date(text) || time_ms % 86_400_000 == 0, "a date is the begin of its day");
    }
});
