//! Fuzzes extracting the last lines from a container's log, and from the output of `journalctl`.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| {
    for log in resources_inspector::fuzz::failure_logs(bytes) {
        assert!(log.lines().len() <= 10 && !log.lines().concat().contains(char::is_control));
    }
});
