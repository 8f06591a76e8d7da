//! File systems and sensors that have stopped responding, as lists with an error.
//!
//! So they raise the alert of any unknown list. Such a list has recovered once it is no longer renewed.

use resources_core::contract::{AnalysedSample, List, UnreadableCode};

/// No real list may have these kinds.
const SOURCES: [(&str, &[UnreadableCode]); 2] = [
    ("disk", &[UnreadableCode::DiskFailed, UnreadableCode::DiskHangs]),
    ("temperature", &[UnreadableCode::SensorHangs]),
];

pub(super) fn is_kind(kind: &str) -> bool {
    SOURCES.iter().any(|(own, _)| *own == kind)
}

pub(super) fn add_lists(sample: &mut AnalysedSample) {
    for (kind, codes) in SOURCES {
        let sources =
            sample.coverage.unreadable.iter().filter(|source| codes.contains(&source.code));
        let names: Vec<&str> = sources.filter_map(|source| source.name.as_deref()).collect();
        if !names.is_empty() {
            sample
                .lists
                .push(List::new(kind, 1).with_error(&format!("cannot read {}", names.join(", "))));
        }
    }
}
