//! Names the subject whose uptime is computed, and finds the maintenance that applies to it.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::ops::Range;

use resources_history::alerts::{Maintenance, maintenance};
use resources_model::alert_subject::{AlertOwner, AlertSubject};
use resources_model::contract::{Alert, HostName};
use rusqlite::Connection;

use crate::error::ApiError;

/// A check or a host.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Subject {
    Check(Box<str>),
    Host(HostName),
}

impl Subject {
    pub(crate) const fn kind(&self) -> &'static str {
        if matches!(self, Self::Check(_)) { "check" } else { "host" }
    }

    pub(crate) fn name(&self) -> &str {
        match self {
            Self::Check(name) => name,
            Self::Host(host) => host.as_str(),
        }
    }

    /// The error for a subject that neither history nor the live view has.
    pub(crate) fn unknown(&self) -> ApiError {
        ApiError::not_found(match self {
            Self::Check(name) => format!("there is no check {name}; /api/v1/checks lists them"),
            Self::Host(host) => format!("history has no host {host}"),
        })
    }

    /// Whether maintenance of this `host` and `resource` applies to the subject.
    pub(crate) fn is_covered_by(&self, host: &str, resource: Option<&str>) -> bool {
        match self {
            Self::Host(name) => host == name.as_str() && resource.is_none(),
            Self::Check(name) => {
                AlertOwner::of(host) == AlertOwner::Checks
                    && resource.is_none_or(|it| {
                        AlertSubject::of_silence(host, it) == AlertSubject::Check(name)
                    })
            }
        }
    }

    /// The host name under which the subject's silences are stored. All checks share one reserved
    /// name.
    fn silenced_host(&self) -> &str {
        if let Self::Host(host) = self { host.as_str() } else { Alert::CHECKS }
    }
}

/// The maintenance windows, by host and resource.
#[derive(Debug, Default)]
pub(crate) struct MaintenanceWindows(HashMap<Box<str>, ByResource>);

type ByResource = BTreeMap<Option<Box<str>>, Vec<Maintenance>>;

impl MaintenanceWindows {
    /// Reads the maintenance windows of the subjects' hosts that overlap `time`.
    pub(crate) fn read(
        connection: &Connection,
        time: Range<u64>,
        subjects: &[Subject],
    ) -> rusqlite::Result<Self> {
        let hosts: HashSet<&str> = subjects.iter().map(Subject::silenced_host).collect();
        let mut planned = Self::default();
        for one in maintenance(connection, time, |host| hosts.contains(host))? {
            let by_resource = planned.0.entry(one.host.as_str().into()).or_default();
            by_resource.entry(one.resource.clone()).or_default().push(one);
        }
        Ok(planned)
    }

    /// The windows of `subject` that may run now or later.
    pub(crate) fn open<'a>(
        &'a self,
        subject: &'a Subject,
    ) -> impl Iterator<Item = &'a Maintenance> {
        self.covering(subject).filter(|one| !one.is_over)
    }

    fn covering<'a>(&'a self, subject: &'a Subject) -> impl Iterator<Item = &'a Maintenance> {
        let groups = self.0.get(subject.silenced_host()).into_iter().flat_map(BTreeMap::values);
        let covers =
            |one: &Maintenance| subject.is_covered_by(one.host.as_str(), one.resource.as_deref());
        groups.filter(move |all| all.first().is_some_and(covers)).flatten()
    }

    pub(crate) fn of(&self, subject: &Subject) -> Vec<Range<u64>> {
        self.covering(subject).map(|one| one.from_ms..one.until_ms).collect()
    }
}
