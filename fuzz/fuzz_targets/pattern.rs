//! Fuzzes matching a routing key against a subscription's pattern.
#![no_main]

use libfuzzer_sys::fuzz_target;
use resources_core::bus::Pattern;

fuzz_target!(|text: &str| {
    let (pattern, key) = text.split_once('\n').unwrap_or((text, text));
    let Ok(compiled) = Pattern::new(pattern) else { return };
    let matches = compiled.matches(key);
    if pattern == "#" {
        assert!(matches, "# matches every key");
    }
    if !pattern.contains(['*', '#']) {
        assert_eq!(matches, pattern == key, "without * and # it is the key itself");
    }
});
