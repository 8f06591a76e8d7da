//! Fuzzes parsing an event of Docker or Podman, and the engine's response about a container.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| {
    if let Some(item) = resources_inspector::fuzz::engine_response(bytes) {
        assert!(!item.name.is_empty() && !item.name.contains(char::is_control));
    }
});
