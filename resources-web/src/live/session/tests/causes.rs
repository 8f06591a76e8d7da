//! Tests that the causes of failures reach only the visitors who may see them.

use resources_model::contract::ConfigError;

use super::*;
use crate::protocol::{Alerting, StorageProblem, StorageProblemKind};

const SETTINGS_CAUSE: &str = "/etc/rules.toml, line 2";
const STORAGE_CAUSE: &str = "/var/lib/history.sqlite";

impl Browser {
    /// Whether the next message about alerts has each of the two causes.
    async fn causes(&mut self) -> [bool; 2] {
        loop {
            if let Message::Text(text) = self.from_server.recv().await.unwrap()
                && serde_json::from_str::<Value>(&text).unwrap()["type"] == "alerts"
            {
                return [SETTINGS_CAUSE, STORAGE_CAUSE].map(|cause| text.contains(cause));
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn causes_are_hidden_in_updates_in_snapshots_and_after_resuming() {
    for (audience, expected) in [
        (Audience::new(true, false), [true, true]),
        (Audience::new(false, false), [false, true]),
        (Audience::new(false, true), [false, false]),
    ] {
        let live = Arc::new(crate::live::tests::live(Duration::ZERO));
        let mut early = connect_as(audience, Arc::clone(&live), None);
        let snapshot = early.snapshot().await;
        live.change_alerts(|board| {
            let mistakes = Some(vec![ConfigError::new("rules", SETTINGS_CAUSE, "They stay")]);
            board.set_alerting(Alerting { mistakes, ..Alerting::default() });
            let kind = StorageProblemKind::Damaged;
            board.set_storage(vec![StorageProblem { kind, text: STORAGE_CAUSE.into() }]);
        });
        live.push_alerts(1);
        assert_eq!(early.causes().await, expected, "an update for {audience:?}");

        let last = format!("{}.0", snapshot["session"].as_str().unwrap()).parse().unwrap();
        let mut resumed = connect_as(audience, Arc::clone(&live), Some(last));
        assert_eq!(resumed.causes().await, expected, "a missed update for {audience:?}");

        live.state().snapshot = None;
        let mut late = connect_as(audience, live, None);
        assert_eq!(late.causes().await, expected, "a snapshot for {audience:?}");
    }
}
