//! Hosts that are removed or renamed.

use resources_core::contract::{Alert, AlertMessage, EndReason, HostName, Labels, Removal};
use resources_rules::alert_slot::Context;

use super::{Engine, host_of, mark_changed, rules_of, without_reasons};
use crate::defaults::RENAMED_RULES_MS;

impl Engine {
    /// Forgets a host that was removed, as received at `now_ms`, and clears its alerts. Those of a
    /// renamed host go on under its new name. A host that sent something since then was added again,
    /// and stays.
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
        if host.is_newer_than(until_ms) || host.was_removed_at(until_ms) {
            return false;
        }
        let rules = rules_of(rules, shared, name, &Labels::default());
        let mut former = host.remove(until_ms, rules, now_ms);
        mark_changed(&mut self.changed, name, host);
        self.dependencies.relabel(name, &Labels::default());
        let (rules, shared) = (&self.rules, &mut self.shared_rules);
        let successor = removal.successor.as_ref().and_then(|successor| {
            Some((successor, host_of(&mut self.hosts, successor, rules, shared)?))
        });
        let Some((successor, host)) = successor else {
            let context = &mut Context { host: name, now_ms, alerts };
            former.end(EndReason::HostRemoved, context);
            self.checks.remove_place(EndReason::HostRemoved, context);
            return true;
        };
        let context = &mut Context { host: successor, now_ms, alerts };
        host.inherit(former, until_ms, context);
        self.checks.rename_location(name, context);
        self.dependencies.relabel(successor, &host.labels());
        self.fleet.former_names.insert(successor.clone(), (name.clone(), now_ms));
        self.renames.push((name.clone(), successor.clone()));
        self.renames.truncate(self.max_hours);
        self.look_up_rules(successor);
        true
    }

    /// Forgets the former name of each host whose table has followed, or whose rename is long ago.
    pub(super) fn drop_former_rules(&mut self, now_ms: u64) {
        let is_done = |(name, (_, renamed_ms)): &(&HostName, &(HostName, u64))| {
            self.fleet.name_in_rules(name, &self.rules) == *name
                || now_ms.abs_diff(*renamed_ms) >= RENAMED_RULES_MS
        };
        let done: Vec<HostName> =
            self.fleet.former_names.iter().filter(is_done).map(|(name, _)| name.clone()).collect();
        for name in done {
            self.fleet.former_names.remove(&name);
            self.look_up_rules(&name);
        }
    }

    fn look_up_rules(&mut self, name: &HostName) {
        let Some(host) = self.hosts.get_mut(name) else { return };
        let table = self.fleet.name_in_rules(name, &self.rules);
        host.set_rules(rules_of(&self.rules, &mut self.shared_rules, table, &host.labels()));
        (host.due_ms, host.events_due_ms) = (0, 0);
        (host.is_reported, self.has_unreported) = (false, true);
        mark_changed(&mut self.changed, name, host);
    }
}
