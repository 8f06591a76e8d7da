//! Fuzzes decoding the body of a measure.
#![no_main]

use libfuzzer_sys::fuzz_target;
use resources_model::contract::Measure;

fuzz_target!(|body: &[u8]| {
    let Ok(message) = Measure::decode("web.measure", body, 0) else { return };
    // A decoded message must be unchanged after it is encoded and decoded again. Compare the
    // `Debug` output, because an unknown value is NaN, which does not equal itself.
    let written = serde_json::to_vec(&message).expect("it is JSON");
    let body = &written[..];
    let read_back = Measure::decode("web.measure", body, 0).expect("it is valid");
    assert_eq!(format!("{read_back:?}"), format!("{message:?}"));
});
