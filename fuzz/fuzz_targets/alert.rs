//! Fuzzes decoding the body of an alert.
#![no_main]

use libfuzzer_sys::fuzz_target;
use resources_model::contract::Alert;

fuzz_target!(|body: &[u8]| {
    let Ok(message) = Alert::decode("web.alert", body) else { return };
    // A decoded message must be unchanged after it is encoded and decoded again.
    let written = serde_json::to_vec(&message).expect("it is JSON");
    let body = &written[..];
    assert_eq!(Alert::decode("web.alert", body), Ok(message));
});
