//! What a provider and a browser send while somebody signs in.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|text: &str| {
    let (keys, text) = text.split_once('\n').unwrap_or(("", text));
    assert!(!resources_accounts::read_any(keys, text), "random bytes have no valid signature");
});
