//! Fuzzes decoding the body of an analysis.
#![no_main]

use libfuzzer_sys::fuzz_target;
use resources_model::contract::{Analysis, Coverage};

fuzz_target!(|body: &[u8]| {
    assert!(Coverage::of_body(body).unreadable.len() <= Coverage::MAX_UNREADABLE);
    let Ok(message) = Analysis::decode("web.analysis", body) else { return };
    // A decoded message must be unchanged after it is encoded and decoded again. Compare the
    // `Debug` output, because an unknown value is NaN, which does not equal itself.
    let written = serde_json::to_vec(&message).expect("it is JSON");
    let body = &written[..];
    let read_back = Analysis::decode("web.analysis", body).expect("it is valid");
    assert_eq!(format!("{read_back:?}"), format!("{message:?}"));
});
