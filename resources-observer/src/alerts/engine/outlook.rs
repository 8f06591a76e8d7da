//! What the engine contributes to a summary.

use super::Engine;
use crate::engine_event::Outlook;

impl Engine {
    pub(in crate::alerts) fn outlook(&self) -> Outlook {
        let disks = self.hosts.iter().flat_map(|(name, host)| {
            host.disks().map(move |(disk, used)| (name.clone(), disk.into(), used))
        });
        let certificates = self
            .checks
            .all()
            .filter_map(|(name, check)| Some((check.title(name).into(), check.days_to_renew()?)));
        Outlook {
            hosts: self
                .hosts
                .values()
                .filter(|host| host.has_tracker() && host.may_be_called_silent())
                .count(),
            checks: self.checks.all().filter(|(_, check)| check.rule.enabled).count(),
            disks: disks.collect(),
            rules: self.rules.clone(),
            certificates: certificates.collect(),
        }
    }
}
