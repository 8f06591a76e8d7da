//! Tests the warnings that the notifier logs when it drops silences or alerts.

use std::fmt::Debug;
use std::sync::Mutex;

use resources_model::contract::Silence;
use serde_json::json;
use tracing::field::Field;
use tracing::span::{Attributes, Id, Record};
use tracing::{Dispatch, Event, Level, Metadata, Subscriber};

use super::resend::{MINUTE_MS, NONE, Stage};
use super::*;

#[derive(Default)]
struct Warnings(Mutex<Vec<String>>);

impl Subscriber for Warnings {
    fn enabled(&self, metadata: &Metadata<'_>) -> bool {
        *metadata.level() == Level::WARN
    }

    fn event(&self, event: &Event<'_>) {
        event.record(&mut |field: &Field, value: &dyn Debug| {
            if field.name() == "message" {
                self.0.lock().unwrap().push(format!("{value:?}"));
            }
        });
    }

    fn new_span(&self, _: &Attributes<'_>) -> Id {
        Id::from_u64(1)
    }

    fn record(&self, _: &Id, _: &Record<'_>) {}
    fn record_follows_from(&self, _: &Id, _: &Id) {}
    fn enter(&self, _: &Id) {}
    fn exit(&self, _: &Id) {}
}

fn warnings_of(action: impl FnOnce()) -> Vec<String> {
    // While only one subscriber exists, `tracing` disables a log statement for all threads if
    // another test's thread reaches the statement first.
    let _second = Dispatch::new(Warnings::default());
    let warnings = Arc::new(Warnings::default());
    tracing::subscriber::with_default(Arc::clone(&warnings), action);
    std::mem::take(&mut *warnings.0.lock().unwrap())
}

#[test]
fn only_the_first_silence_beyond_the_limit_logs_a_warning() {
    let mut notifier = Notifier::open(config(""), &Location::Memory, 0).unwrap();
    let silence = json!({
        "id": "s", "host": "db", "by": "ada", "timestamp_ms": 1, "from_ms": 1,
        "until_ms": MINUTE_MS,
    });
    let silence: Silence = serde_json::from_value(silence).unwrap();
    let mut ids = (0_u32..).map(|number| number.to_string().into());
    let [within, first, second] = [MAX_SILENCES, 1, 1].map(|count| {
        for id in ids.by_ref().take(count) {
            notifier.triage.silences.receive(Silence { id, ..silence.clone() }, 1);
        }
        warnings_of(|| notifier.log_summary())
    });
    assert!(matches!(&*first, [text] if text.contains("silences is reached")), "{first:?}");
    assert_eq!([within, second], [NONE; 2]);
}

#[test]
fn removing_a_channel_with_unsent_alerts_logs_a_warning() {
    let mut stage = Stage::new(RULES);
    stage.raise("a");
    let one = config("reaction.one.type = 'log'\n[[route]]\nto = ['one']");
    let warnings = warnings_of(|| stage.notifier.reconfigure(one, 1));
    assert!(matches!(&*warnings, [text] if text.contains("channel other ")), "{warnings:?}");
}
