//! Fuzzes decoding the body of an acknowledgement.
#![no_main]

use libfuzzer_sys::fuzz_target;
use resources_model::contract::Acknowledgement;

fuzz_target!(|body: &[u8]| {
    _ = resources_model::contract::AcknowledgementMessage::decode("web.acknowledgement", body);
    let Ok(message) = Acknowledgement::decode("web.acknowledgement", body) else { return };
    // A decoded message must be unchanged after it is encoded and decoded again.
    let written = serde_json::to_vec(&message).expect("it is JSON");
    let body = &written[..];
    assert_eq!(Acknowledgement::decode("web.acknowledgement", body), Ok(message));
});
