//! Fuzzes parsing what an OpenID Connect provider and a browser send during a sign-in.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|text: &str| {
    let (keys, text) = text.split_once('\n').unwrap_or(("", text));
    assert!(!resources_accounts::read_any(keys, text), "random bytes have no valid signature");
});
