//! Hosts that are removed or renamed.

use resources_core::contract::{Alert, AlertMessage, EndReason, Labels, Removal};
use resources_rules::alert_slot::Context;

use super::{Engine, host_of, mark_changed, rules_of, without_reasons};

impl Engine {
    /// Forgets a host that was removed, as received at `now_ms`, and clears its alerts. A host that
    /// sent something since then was added again, and stays.
    pub fn remove(&mut self, removal: &Removal, now_ms: u64, alerts: &mut Vec<Alert>) {
        without_reasons(alerts, |messages| {
            self.judge_removal(removal, now_ms, messages);
        });
    }

    /// Like [`remove`](Self::remove), with the reasons of the alerts. Returns whether the host is gone.
    pub(in crate::alerts) fn judge_removal(
        &mut self,
        removal: &Removal,
        now_ms: u64,
        alerts: &mut Vec<AlertMessage>,
    ) -> bool {
        let (name, until_ms) = (&removal.host, removal.until_ms(now_ms));
        let (rules, shared) = (&self.rules, &mut self.shared_rules);
        let Some(host) = host_of(&mut self.hosts, name, rules, shared) else { return false };
        if host.is_newer_than(until_ms) {
            return false;
        }
        let rules = rules_of(rules, shared, name, &Labels::default());
        let context = &mut Context { host: name, now_ms, alerts };
        let inheritance = host.inheritance();
        host.remove(until_ms, rules, context);
        self.renames.extend(removal.successor.clone().map(|successor| (name.clone(), successor)));
        self.renames.truncate(self.max_hours);
        self.checks.remove_place(EndReason::HostRemoved, context);
        self.dependencies.relabel(name, &Labels::default());
        mark_changed(&mut self.changed, name, host);
        if let Some((name, inheritance)) = removal.successor.as_ref().zip(inheritance)
            && let Some(host) = host_of(&mut self.hosts, name, &self.rules, &mut self.shared_rules)
        {
            host.inherit(inheritance, until_ms);
            mark_changed(&mut self.changed, name, host);
        }
        true
    }
}
