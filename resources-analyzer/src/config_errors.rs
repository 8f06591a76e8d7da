//! Publishes the errors in the analyzer's settings files, so that the dashboard shows them.

use std::time::Duration;

use resources_core::bus::{Message, Publisher};
use resources_core::service::now_ms;
use resources_core::telemetry::begin_trace;
use resources_model::contract::{ConfigError, Heartbeat, Report, ReportMessage, Topic};
use tokio::sync::watch;
use tokio::time::timeout;

const EVERY: Duration = Duration::from_millis(Heartbeat::EVERY_MS);

/// Publishes `errors` regularly while there are any, and an empty list once they are fixed. This
/// future never completes.
///
/// `publisher` must create publishers that have their own connection (`Bus::isolated_publisher`).
/// The analyzer's credentials may lack the permission to publish these messages, and a refusal must
/// not break the connection that publishes analyses.
pub async fn report_config_errors(
    mut errors: watch::Receiver<Vec<ConfigError>>,
    publisher: impl Fn() -> Publisher,
) {
    // Open the extra connection only while there is an error to report.
    let mut open = None;
    loop {
        let now = errors.borrow_and_update().clone();
        let has_any = !now.is_empty();
        if has_any || open.is_some() {
            let publisher = open.take().unwrap_or_else(&publisher);
            if let Some(message) = message(now) {
                // Ignore a failure to publish: the settings error is in the log too, and the next
                // report follows soon.
                timeout(EVERY, publisher.publish_until_confirmed(&message)).await.ok();
            }
            open = has_any.then_some(publisher);
        }
        tokio::select! {
            Ok(()) = errors.changed() => {}
            () = tokio::time::sleep(EVERY), if has_any => {}
            else => return std::future::pending().await,
        }
    }
}

fn message(errors: Vec<ConfigError>) -> Option<Message> {
    let ((hosts, rules, notifications), timestamp_ms) = (Default::default(), now_ms());
    let report = Report { hosts, rules, notifications, known_since_ms: 0, timestamp_ms };
    let mut body = ReportMessage::new(report, None);
    body.analyzer_mistakes = Some(errors);
    Message::json(Topic::new(Report::KEY).ok()?, &body, timestamp_ms, begin_trace()).ok()
}

#[cfg(test)]
mod tests {
    use std::num::NonZeroU16;

    use resources_core::bus::{Bus, BusConfig, Source, Start};

    use super::*;

    #[tokio::test]
    async fn a_config_error_and_its_correction_are_published() {
        let bus = Bus::open(BusConfig::in_memory("test"));
        let mut reports = bus.subscribe(Source::Alerts(Start::First), NonZeroU16::MAX);
        let error = vec![ConfigError::new("thresholds", "line 3", "The old ones stay")];
        let (sender, errors) = watch::channel(error.clone());
        let mut next = async || {
            let report = ReportMessage::decode(&reports.next().await.unwrap().body).unwrap();
            assert_eq!(report.sign_of_life, None, "only the observer says that alerting is on");
            report.analyzer_mistakes.unwrap()
        };
        let checks = async {
            assert_eq!(next().await, error);
            sender.send_replace(Vec::new());
            while !next().await.is_empty() {}
        };
        tokio::select! {
            () = checks => {}
            () = report_config_errors(errors, || bus.isolated_publisher()) => panic!("it ended"),
        }
    }
}
