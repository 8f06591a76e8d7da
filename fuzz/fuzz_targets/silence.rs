//! Fuzzes decoding the body of a silence, and computing when a repeating silence occurs.
#![no_main]

use libfuzzer_sys::fuzz_target;
use resources_model::calendar::TimeZone;
use resources_model::contract::SilenceMessage;

/// A time zone that accepts any name, and whose offset changes every few months.
struct Zone;

impl TimeZone for Zone {
    fn named(_: &str) -> Option<Self> {
        Some(Self)
    }

    fn offset_s(&self, time_ms: u64) -> i32 {
        if time_ms & (1 << 33) == 0 { 3_600 } else { 7_200 }
    }
}

fuzz_target!(|body: &[u8]| {
    let Ok(message) = SilenceMessage::decode::<Zone>("web.silence", body) else { return };
    let occurrences: Vec<_> = message.occurrences::<Zone>(0).take(5).collect();
    assert!(occurrences.is_sorted_by(|one, next| one.start < next.start));
    // A decoded message must be unchanged after it is encoded and decoded again.
    let written = serde_json::to_vec(&message).expect("it is JSON");
    let body = &written[..];
    assert_eq!(SilenceMessage::decode::<Zone>("web.silence", body), Ok(message));
});
