//! Fuzzes the field `earlier` of an analysis, which holds its earlier samples. Invalid content
//! there must never cause the newest sample to be rejected.
#![no_main]

use libfuzzer_sys::fuzz_target;
use resources_model::contract::{Analysis, AnalysisMessage, Earlier};

const KEY: &str = "web.analysis";
const NEWEST: &[u8] =
    br#"{"host":"web","timestamp_ms":1,"cpu_percentage":1,"cpu_result":"LOW","level":"LOW"}"#;

fuzz_target!(|entries: &[u8]| {
    let body = Earlier::join(&[entries, NEWEST]);
    let message = AnalysisMessage::decode(KEY, &body);
    assert_eq!(message.is_ok(), Analysis::decode(KEY, &body).is_ok());
    let Ok(message) = message else { return };
    assert!(message.earlier.len() <= Earlier::MAX_SAMPLES);
    for sample in message.samples() {
        sample.analysis.validate().expect("it is valid");
        assert_eq!(sample.analysis.host.as_str(), "web");
    }
    Analysis::decode(KEY, &message.newest_body(&body.into())).expect("it is valid");
});
