//! Converts the thresholds in the alerts of a Gatus endpoint.

use std::time::Duration;

use serde_json::Value;

use crate::draft::Draft;
use crate::entry::Kind;
use crate::fields::Fields;

/// The default failure and success thresholds of Gatus.
const FAILURES: u64 = 3;
const SUCCESSES: u64 = 2;

/// The maximum length of a number, boolean or duration.
const MAX_VALUE_BYTES: usize = 100;

/// Copies an alert's threshold settings, except for overlong values. All alerts of a provider share
/// one `default-alert`, so an overlong value there would be copied once for each alert, which could
/// exhaust memory.
fn thresholds(alert: &Value) -> Fields {
    let keys = ["enabled", "failure-threshold", "success-threshold", "minimum-reminder-interval"];
    let value = |key: &str| match &alert[key] {
        Value::Null => Value::Null,
        Value::String(text) if text.len() <= MAX_VALUE_BYTES => text.as_str().into(),
        _ => "unreadable".into(),
    };
    Fields::new(keys.into_iter().map(|key| (key, value(key))).collect()).unwrap_or_default()
}

/// Applies `alerts` to `draft`. `providers` is the table `alerting`, whose `default-alert` supplies
/// what an alert leaves out. `heartbeat` is the interval at which an external endpoint must report.
pub(super) fn add(
    draft: &mut Draft,
    alerts: &[Value],
    providers: &Value,
    heartbeat: Option<Duration>,
) {
    let mut failures = Vec::new();
    for alert in alerts {
        let default = &providers[alert["type"].as_str().unwrap_or_default()]["default-alert"];
        let mut tables = [alert, default].map(thresholds);
        if tables.iter_mut().find_map(|table| table.switch("enabled")) == Some(false) {
            continue;
        }
        let mut number = |key| tables.iter_mut().find_map(|it| it.number(key).filter(|it| *it > 0));
        failures.push(number("failure-threshold").unwrap_or(FAILURES));
        if number("success-threshold").unwrap_or(SUCCESSES) > 1 && draft.kind == Kind::Check {
            draft.differs(
                "`success-threshold`: an alert ends at the first success, unless you set the rule \
                 `clear_hold`",
            );
        }
        let is_no_number = |text: String| text.parse::<u64>().is_err();
        if tables.iter_mut().any(|it| it.text("failure-threshold").is_some_and(is_no_number)) {
            draft.note("its failure-threshold is not a number; set `failures` by hand");
        }
        if tables.iter_mut().any(|table| table.remove("minimum-reminder-interval")) {
            draft.differs("`minimum-reminder-interval`: set the rule `repeat` for reminders");
        }
    }
    let Some(&first) = failures.iter().min() else {
        return draft.differs(
            "no `alerts`: Gatus sent none for these, and Resources alerts on every check and job \
             unless a rule or a silence says otherwise",
        );
    };
    if draft.kind == Kind::Job {
        if first > 1 {
            draft.note(format!(
                "a reported failure alerts immediately, where Gatus waited for {first}"
            ));
            // In Gatus, each interval without a report counted as one failure. So the failures
            // after the first become a grace time of one interval each.
            if let Some(every) = heartbeat {
                draft
                    .set("grace", every.saturating_mul((first - 1).try_into().unwrap_or(u32::MAX)));
            }
        }
        return;
    }
    draft.failures(first);
    if failures.iter().any(|count| *count != first) {
        draft.note(format!(
            "its alerts have several failure thresholds, and the lowest, {first}, counts"
        ));
    }
}
