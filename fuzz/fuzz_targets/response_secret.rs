//! Fuzzes hiding secrets in the response to a notification, which may repeat the channel's token.
#![no_main]

use libfuzzer_sys::fuzz_target;
use resources_observer::fuzz::mask_response;

const TOKEN: &str = "Zq7swordfish41";

fuzz_target!(|text: &str| {
    let (first, second) = text.split_once('\n').unwrap_or((text, text));
    let _shown = mask_response(first, second);
    let shown = mask_response(TOKEN, &format!("{first}{TOKEN}{second}"));
    assert!(!shown.contains(TOKEN), "a token is hidden wherever it stands");
});
