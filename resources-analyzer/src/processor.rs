//! Turns one received measure into its analysis, or into a rejection. The module `pump` does the
//! I/O around it.

use std::panic::{AssertUnwindSafe, catch_unwind};

use bytes::Bytes;
use resources_core::bus::{Delivery, Message};
use resources_core::service::{RejectionLog, now_ms};
use resources_core::telemetry::{Span, metrics};
use resources_model::contract::{Kind, Levels, ReceivedMeasure, Rejection, RoutingKey, Topic};
use resources_rules::levels::{HostLevelRules, LevelRules};
use tokio::sync::watch;
use tokio::time::Instant;

use crate::classify::classify_message;
use crate::config::Settings;
use crate::hosts::Hosts;
use crate::labelling::Labeller;
use crate::urgency::UrgencyDetector;

/// What to publish for one measure.
pub(crate) enum Outcome {
    Analysis {
        message: Message,
        /// Whether it is published without waiting for a batch.
        is_urgent: bool,
    },
    /// This variant is boxed because it is rare and large.
    Rejected(Box<(Delivery, Rejection)>),
}

impl Outcome {
    /// The topic of an analysis, and whether it is urgent.
    pub(crate) fn topic_and_urgency(&self) -> (Option<Topic>, bool) {
        match self {
            Self::Analysis { message, is_urgent } => (Some(message.topic.clone()), *is_urgent),
            Self::Rejected(_) => (None, false),
        }
    }
}

/// The active settings, and the little that the analyzer remembers about hosts.
pub(crate) struct Processor {
    rules: LevelRules,
    reloaded_rules: watch::Receiver<LevelRules>,
    reloaded_hosts: Option<watch::Receiver<Hosts>>,
    labeller: Labeller,
    urgency: UrgencyDetector,
    /// The age of samples on arrival.
    lag: metrics::Histogram,
}

impl Processor {
    pub(crate) fn new(settings: &Settings, reloaded_rules: watch::Receiver<LevelRules>) -> Self {
        let mut reloaded_hosts = settings.hosts.clone();
        let hosts = reloaded_hosts.as_mut().map(|hosts| hosts.borrow_and_update().clone());
        // `has_changed` fails if the channel has no sender, in which case no reload can come.
        let can_change = reloaded_hosts.is_some() || reloaded_rules.has_changed().is_ok();
        Self {
            rules: settings.rules.clone(),
            reloaded_rules,
            reloaded_hosts,
            labeller: Labeller::new(hosts.unwrap_or_default(), can_change),
            urgency: UrgencyDetector::new(),
            lag: metrics::lag(),
        }
    }

    /// Activates the thresholds and labels that were reloaded since the last call.
    pub(crate) fn apply_reloads(&mut self) {
        if self.reloaded_rules.has_changed().unwrap_or(false) {
            self.rules = self.reloaded_rules.borrow_and_update().clone();
            self.labeller.repeat_all();
        }
        if let Some(hosts) = &mut self.reloaded_hosts
            && hosts.has_changed().unwrap_or(false)
        {
            self.labeller.set_hosts(hosts.borrow_and_update().clone());
        }
    }

    /// Analyses one measure, or logs why it must be rejected.
    pub(crate) fn process(
        &mut self,
        mut delivery: Delivery,
        rejections: &mut RejectionLog,
    ) -> Outcome {
        let span = Span::after(delivery.trace);
        match reject_on_panic(|| self.analyse(&delivery, &span)) {
            Ok(analysis) => {
                span.end_process(&delivery, None);
                analysis
            }
            Err(rejection) => {
                span.end_process(&delivery, Some(rejection.kind().into()));
                delivery.trace = Some(span.trace());
                rejections.record(&mut delivery, &rejection, Instant::now());
                Outcome::Rejected(Box::new((delivery, rejection)))
            }
        }
    }

    /// Decodes, labels, classifies and encodes one measure.
    fn analyse(&mut self, delivery: &Delivery, span: &Span) -> Result<Outcome, Rejection> {
        let now_ms = now_ms();
        let received = ReceivedMeasure::decode(&delivery.topic, &delivery.body, now_ms)?;
        let measure = received.measure();
        self.lag.observe(metrics::seconds_between(measure.timestamp_ms, now_ms));
        let has_label =
            |name: &str, value: &str| self.labeller.label_of(measure, name) == Some(value);
        let thresholds = self.rules.for_labelled(&measure.host, has_label);
        // Add the labels that are set on the hub. If they make the sample invalid, for example too
        // large, publish it without them.
        let labelled = self.labeller.label(&received, &delivery.body).and_then(|body| {
            analysis(&ReceivedMeasure::decode(&delivery.topic, &body, now_ms).ok()?, &thresholds)
                .ok()
        });
        let (levels, body) = labelled.map_or_else(|| analysis(&received, &thresholds), Ok)?;
        let is_urgent = self.urgency.record(&measure.host, &levels, &body);
        let message = Message {
            topic: Topic::from(RoutingKey::new(measure.host.clone(), Kind::Analysis)),
            body: Bytes::from(body),
            timestamp_ms: measure.timestamp_ms,
            trace: span.next(),
        };
        Ok(Outcome::Analysis { message, is_urgent })
    }
}

/// Turns a panic into a rejection. A classic queue has no delivery limit, so a measure that ended
/// the analyzer would come first again at each start, and stop the measures of all hosts.
fn reject_on_panic<T>(analyse: impl FnOnce() -> Result<T, Rejection>) -> Result<T, Rejection> {
    catch_unwind(AssertUnwindSafe(analyse)).unwrap_or_else(|_| {
        Err(Rejection::Unhandled("it hit a bug in the analyzer; report it with the log".to_owned()))
    })
}

/// The levels of a measure, and the body of its analysis.
fn analysis(
    received: &ReceivedMeasure<'_>,
    thresholds: &HostLevelRules<'_>,
) -> Result<(Levels, Vec<u8>), Rejection> {
    let levels = classify_message(received, thresholds);
    received.analysis(&levels).map(|body| (levels, body))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_panic_becomes_a_rejection() {
        let outcome = reject_on_panic::<()>(|| panic!("as a bug would"));
        assert_eq!(outcome.unwrap_err().kind(), "unhandled");
    }
}
