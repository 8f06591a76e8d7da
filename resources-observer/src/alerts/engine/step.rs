//! The context that the engine passes to its parts while it processes one input.

use std::sync::LazyLock;

use resources_model::alert_subject::{checks_host, hub_host};
use resources_model::contract::{AlertMessage, HostName};
use resources_rules::Rules;
use resources_rules::alert_slot::AlertContext;

use super::fleet::Fleet;

/// The reserved host name of alerts about the hub itself.
pub(super) static HUB_HOST: LazyLock<HostName> = LazyLock::new(hub_host);

/// The reserved host name of alerts about checks and jobs.
pub(super) static CHECKS_HOST: LazyLock<HostName> = LazyLock::new(checks_host);

/// One step of the engine: a sample, a tick, an event, a ping or a removal.
#[derive(Debug)]
pub(super) struct Step<'a> {
    pub(super) rules: &'a Rules,
    pub(super) fleet: &'a mut Fleet,
    /// The current time by the observer's clock.
    pub(super) now_ms: u64,
    /// The output. Parts append the alerts that they raise, update or clear.
    pub(super) alerts: &'a mut Vec<AlertMessage>,
}

impl Step<'_> {
    /// The context in which conditions publish the alerts of `host`.
    pub(super) fn context<'b>(&'b mut self, host: &'b HostName) -> AlertContext<'b> {
        self.fleet_and_context(host).1
    }

    /// Like [`context`](Self::context), for callers that need the fleet at the same time.
    pub(super) fn fleet_and_context<'b>(
        &'b mut self,
        host: &'b HostName,
    ) -> (&'b mut Fleet, AlertContext<'b>) {
        (self.fleet, AlertContext::new(host, self.now_ms, self.alerts))
    }
}
