//! Fuzzes hiding the secrets of a setting in an error message that quotes the setting.
#![no_main]

use libfuzzer_sys::fuzz_target;
use resources_core::fuzz::hide_secrets;

fuzz_target!(|text: &str| {
    let (first, second) = text.split_once('\n').unwrap_or((text, text));
    let _shown = hide_secrets(first, second);
    let url = format!("amqp://hub:{first}swordfish{second}@broker/%2f");
    let shown = hide_secrets(&url, &format!("{url} or {url:?}"));
    assert!(!shown.contains("swordfish"), "the password of a URL is hidden");
});
