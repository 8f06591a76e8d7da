//! Fuzzes parsing the filter of a notification route.
#![no_main]

use libfuzzer_sys::fuzz_target;
use resources_observer::filter::Filter;

fuzz_target!(|text: &str| {
    if let Ok(filter) = Filter::for_alerts(text) {
        assert!(!filter.takes_everything(), "no term is dropped");
    }
});
