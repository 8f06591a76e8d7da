//! Fuzzes parsing `/proc/mdstat`, and the output of `smartctl`, `zpool` and `zfs`.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|text: &str| {
    let arrays = resources_tracker::fuzz::mdstat(text).items;
    for item in arrays.iter().chain(&resources_inspector::fuzz::disk_tools(text)) {
        assert!(item.state.is_some() && !item.name.is_empty());
    }
});
