//! Alerts that a host takes over from an earlier engine.

use resources_core::contract::{Alert, AlertKind, AlertMessage};
use resources_rules::alert_slot::RaisedAlert;
use resources_rules::name_of_usage;

use super::{Host, non_zero, resource_index};

impl Host {
    /// Takes over `alert`, which an earlier engine raised, as its own.
    pub(in super::super) fn adopt(&mut self, alert: &Alert, raised: RaisedAlert, now_ms: u64) {
        // Also for an alert of long ago the host has all its time to send from now on.
        self.received_ms = now_ms;
        self.due_ms = 0;
        match (alert.kind, &alert.resource) {
            (AlertKind::Failed, Some(name)) if **name == *AlertMessage::SHARED_NAME => {
                self.twins.get_or_insert_default().adopt(raised);
            }
            (AlertKind::Level | AlertKind::Flapping, Some(name))
                if name_of_usage(name).is_some() =>
            {
                let at = resource_index(&mut self.resources, name);
                self.resources[at].too_high.adopt(raised);
            }
            (AlertKind::Level | AlertKind::Flapping | AlertKind::Failed, Some(name)) => {
                self.problems.adopt(name, alert, raised, now_ms);
            }
            (AlertKind::Filling, Some(name)) => {
                let at = resource_index(&mut self.resources, name);
                self.resources[at].filling.get_or_insert_default().condition.adopt(raised);
            }
            (AlertKind::Unusual, Some(name)) => self.unusual.condition_of(name).adopt(raised),
            (AlertKind::Missing, Some(name)) if raised.is_dormant() => {
                self.events.adopt(name, raised.message_ms, raised);
            }
            (AlertKind::Missing, Some(name)) => self.events.adopt(name, alert.since_ms, raised),
            (AlertKind::Silent, None) => self.silent.adopt(raised),
            (AlertKind::Stopped, None) => {
                self.stopped_ms = (!raised.is_dormant()).then(|| non_zero(alert.since_ms));
                self.stopped.adopt(raised);
            }
            (AlertKind::Restarted, None) if raised.is_dormant() => self.restarted.adopt(raised),
            (AlertKind::Restarted, None) => {
                self.restarted_until_ms =
                    raised.message_ms.saturating_add(self.rules.restarted.clear_after_ms);
                self.restarted.adopt(raised);
            }
            (AlertKind::Clock, None) => self.clock.adopt(raised),
            // No engine raises any other.
            _ => {}
        }
    }
}
