//! The hosts about which the observer raises no alert, as its reports say.

use std::collections::BTreeSet;

use resources_core::contract::{HostName, Report};
use resources_history::alerts::is_paused;

use super::Board;

/// Most paused hosts that pages are told of; further ones are shown with their levels.
const MAX_PAUSED: usize = 10_000;

#[derive(Debug, Default)]
pub(super) struct Paused {
    hosts: BTreeSet<HostName>,
    is_unsent: bool,
}

impl Paused {
    /// All of them, if there are any.
    pub(super) fn all(&self) -> Option<Vec<HostName>> {
        (!self.hosts.is_empty()).then(|| self.hosts.iter().cloned().collect())
    }

    /// All of them, if they changed since the last call.
    pub(super) fn take_update(&mut self) -> Option<Vec<HostName>> {
        std::mem::take(&mut self.is_unsent).then(|| self.all().unwrap_or_default())
    }
}

impl Board {
    /// Takes the paused hosts that the database has.
    pub(crate) fn restore_paused(&mut self, hosts: &[HostName]) {
        self.set_paused(hosts, true);
    }

    pub(super) fn note_paused(&mut self, report: &Report) {
        self.set_paused(&report.hosts, is_paused(&report.rules));
    }

    fn set_paused(&mut self, hosts: &[HostName], is_paused: bool) {
        let paused = &mut self.paused;
        for host in hosts {
            paused.is_unsent |= match is_paused {
                true => paused.hosts.len() < MAX_PAUSED && paused.hosts.insert(host.clone()),
                false => paused.hosts.remove(host),
            };
        }
        self.has_update |= paused.is_unsent;
    }
}

#[cfg(test)]
mod tests {
    use resources_core::contract::RuleText;

    use super::*;
    use crate::alerts::Event;

    #[test]
    fn pages_get_the_paused_hosts_in_a_snapshot_and_when_they_change() {
        let (mut board, hosts) = (Board::default(), vec![HostName::new("web-1").unwrap()]);
        let report = |rule| {
            Event::Report(Report {
                hosts: hosts.clone(),
                rules: vec![RuleText::new(rule, "")],
                notifications: Vec::new(),
                known_since_ms: 0,
                timestamp_ms: 1,
            })
        };
        board.apply(report("paused"), 1);
        assert!(board.has_update());
        assert_eq!(board.take_update(1, 1).paused.as_ref(), Some(&hosts));
        assert_eq!(board.take_update(2, 1).paused, None);
        assert_eq!(board.snapshot(1).paused.as_ref(), Some(&hosts));
        board.apply(report("cpu"), 1);
        assert_eq!(board.take_update(3, 1).paused, Some(Vec::new()));
        assert_eq!(board.snapshot(1).paused, None);
    }
}
