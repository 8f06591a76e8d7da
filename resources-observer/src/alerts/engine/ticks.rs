//! Gives the time to the hosts that have something to do.

use resources_core::contract::{AlertMessage, HostName};
use resources_rules::alert_slot::Context;

use super::host::Held;
use super::{Engine, doubt_removed_rules, mark_changed};

impl Engine {
    pub(super) fn tick_hosts(&mut self, now_ms: u64, alerts: &mut Vec<AlertMessage>) {
        let due = self.hosts.iter().filter(|(_, host)| now_ms >= host.due_ms);
        let due = due.map(|(name, host)| (!host.rules.depends_on.is_empty(), name.clone()));
        let mut due: Vec<(bool, HostName)> = due.collect();
        // Dependents come last and in order, as each may be held back by the alert of one before it.
        due.sort_unstable_by(|one, other| match (one.0, other.0) {
            (true, true) => one.1.cmp(&other.1),
            (one, other) => one.cmp(&other),
        });
        for (is_dependent, name) in due {
            let held = if is_dependent { self.held(&name, now_ms) } else { Held::default() };
            let Some(host) = self.hosts.get_mut(&name) else { continue };
            let before = alerts.len();
            let has_changed = if held.absence || !host.is_forgotten(&self.fleet, now_ms) {
                host.tick(held, &self.fleet, &mut Context { host: &name, now_ms, alerts })
            } else if !host.rules.paused
                && self.rules.hosts_with_events().any(|named| *named == name)
            {
                host.forget_tracker();
                true
            } else {
                self.hosts.remove(&name);
                self.changed.push(name);
                continue;
            };
            doubt_removed_rules(host, &mut alerts[before..]);
            if has_changed || alerts.len() > before {
                mark_changed(&mut self.changed, &name, host);
            }
        }
    }
}
