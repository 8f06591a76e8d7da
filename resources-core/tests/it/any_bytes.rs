//! Tests that a decoder returns a valid message or a rejection, whatever bytes arrive. The targets
//! in `fuzz/` test the same with far more cases.

use proptest::prelude::*;
use resources_core::bus::Pattern;
use resources_core::contract::{
    Acknowledgement, Alert, Analysis, Measure, Removal, RoutingKey, Silence, Topic,
};
use serde::Serialize;

/// Nearly valid bodies: the golden files with a few bytes changed.
fn nearly_valid() -> impl Strategy<Value = Vec<u8>> {
    let golden = prop::sample::select(vec![
        include_str!("../golden/measure_full.json"),
        include_str!("../golden/measure_smallest.json"),
        include_str!("../golden/analysis_full.json"),
        include_str!("../golden/alert_raised.json"),
        include_str!("../golden/acknowledgement_full.json"),
        include_str!("../golden/silence_full.json"),
        include_str!("../golden/removal_renamed.json"),
    ]);
    let pieces = prop::sample::select(vec![
        "",
        "0",
        "-",
        "e999",
        "null",
        "\"",
        "{",
        "}",
        "[",
        "]",
        ",",
        "\\u0000",
        "1e-400",
        "true",
        "18446744073709551616",
        "\u{fffd}",
    ]);
    let changes = prop::collection::vec((any::<prop::sample::Index>(), 0..4_usize, pieces), 0..4);
    (golden, changes).prop_map(|(golden, changes)| {
        let mut body = golden.as_bytes().to_vec();
        for (position, removed, piece) in changes {
            let start = position.index(body.len());
            let end = (start + removed).min(body.len());
            body.splice(start..end, piece.bytes());
            if body.is_empty() {
                body.push(b' ');
            }
        }
        body
    })
}

fn bodies() -> impl Strategy<Value = Vec<u8>> {
    prop_oneof![nearly_valid(), prop::collection::vec(any::<u8>(), 0..200)]
}

/// Checks that a decoded message survives encoding and decoding. It is compared as text, because an
/// unknown value is NaN and does not equal itself.
fn reads_back<T: Serialize + std::fmt::Debug>(message: T, decode: impl Fn(&[u8]) -> Option<T>) {
    let written = serde_json::to_vec(&message).unwrap();
    assert_eq!(format!("{:?}", decode(&written)), format!("{:?}", Some(message)));
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(2_000))]

    #[test]
    fn a_measure_is_valid_or_rejected(body in bodies()) {
        let decode = |body: &[u8]| Measure::decode("web.measure", body, 7).ok();
        if let Some(measure) = decode(&body) {
            prop_assert_eq!(measure.validate(), Ok(()));
            reads_back(measure, decode);
        }
    }

    #[test]
    fn an_analysis_is_valid_or_rejected(body in bodies()) {
        let decode = |body: &[u8]| Analysis::decode("web.analysis", body).ok();
        if let Some(analysis) = decode(&body) {
            reads_back(analysis, decode);
        }
    }

    #[test]
    fn all_samples_are_read_from_what_the_newest_alone_is_read_from(entry in bodies()) {
        use resources_core::contract::{AnalysisMessage, Earlier};

        let key = "web-1.eu.example.com.analysis";
        let newest = include_bytes!("../golden/analysis_full.json");
        for body in [Earlier::join(&[&entry[..], newest]), entry] {
            let message = AnalysisMessage::decode(key, &body);
            for sample in message.iter().flat_map(AnalysisMessage::samples) {
                prop_assert_eq!(sample.analysis.validate(), Ok(()));
            }
            let newest = message.map(|message| message.newest.analysis);
            prop_assert_eq!(format!("{newest:?}"), format!("{:?}", Analysis::decode(key, &body)));
        }
    }

    #[test]
    fn an_alert_is_valid_or_rejected(body in bodies()) {
        let decode = |body: &[u8]| Alert::decode("web.alert", body).ok();
        if let Some(alert) = decode(&body) {
            reads_back(alert, decode);
        }
    }

    #[test]
    fn an_acknowledgement_or_silence_is_valid_or_rejected(body in bodies()) {
        let decode = |body: &[u8]| Acknowledgement::decode("web.acknowledgement", body).ok();
        if let Some(acknowledgement) = decode(&body) {
            reads_back(acknowledgement, decode);
        }
        let decode = |body: &[u8]| Silence::decode("web.silence", body).ok();
        if let Some(silence) = decode(&body) {
            reads_back(silence, decode);
        }
    }

    #[test]
    fn a_removal_is_valid_or_rejected(body in bodies()) {
        let decode = |body: &[u8]| Removal::decode("shop-01.removal", body).ok();
        if let Some(removal) = decode(&body) {
            reads_back(removal, decode);
        }
    }

    #[test]
    fn a_routing_key_writes_the_text_it_was_read_from(text in "([a-z0-9_.*#-]{0,20}|.{0,20})(\\.measure)?") {
        if let Ok(key) = text.parse::<RoutingKey>() {
            prop_assert_eq!(key.to_string(), text.clone());
            let topic = Topic::from(key);
            prop_assert_eq!(topic.as_str(), &*text);
        }
    }

    #[test]
    fn a_pattern_without_wildcards_matches_only_itself(
        pattern in "([a-b*#.]{0,12}|.{0,12})", key in "([a-b.]{0,12}|.{0,12})",
    ) {
        if let Ok(compiled) = Pattern::new(&pattern) {
            let matches = compiled.matches(&key);
            if !pattern.contains(['*', '#']) {
                prop_assert_eq!(matches, pattern == key);
            }
        }
    }
}
