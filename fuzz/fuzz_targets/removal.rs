//! Fuzzes decoding the body of a removal.
#![no_main]

use libfuzzer_sys::fuzz_target;
use resources_model::contract::Removal;

fuzz_target!(|body: &[u8]| {
    let Ok(message) = Removal::decode("web.removal", body) else { return };
    // A decoded message must be unchanged after it is encoded and decoded again.
    let written = serde_json::to_vec(&message).expect("it is JSON");
    let body = &written[..];
    assert_eq!(Removal::decode("web.removal", body), Ok(message));
});
