//! Fuzzes parsing the values of settings, such as durations, sizes and broker URLs.
#![no_main]

use libfuzzer_sys::fuzz_target;
use resources_core::bus::BrokerUrl;
use resources_model::text;

fuzz_target!(|value: &str| {
    drop((text::parse_duration(value), text::parse_size(value), text::parse_switch(value)));
    drop((text::parse_listen_address(value, 1), BrokerUrl::parse(value)));
    if let Ok(bytes) = text::parse_traffic(value) {
        assert!(bytes.is_finite() && bytes >= 0.0);
    }
    if let Ok(percentage) = text::parse_percentage(value) {
        assert!((0.0..=100.0).contains(&percentage));
    }
});
