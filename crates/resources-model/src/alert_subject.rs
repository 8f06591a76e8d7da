//! What an alert is about.
//!
//! Messages encode that in `host`, `kind` and `resource`, with two reserved hosts and many uses of the kind
//! `failed`. This module is the one place that decodes them.

use crate::contract::{Alert, AlertKind, AlertMessage, HostName};

/// Whom an alert or a silence belongs to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AlertOwner {
    /// A real host.
    Host,
    /// The checks, wherever they run.
    Checks,
    /// The hub itself.
    Hub,
}

impl AlertOwner {
    /// Decodes the `host` of a message.
    #[must_use]
    pub fn of(host: &str) -> Self {
        match host {
            Alert::CHECKS => Self::Checks,
            Alert::PIPELINE => Self::Hub,
            _ => Self::Host,
        }
    }
}

/// Whether an alert of this kind says that something is down, rather than a value being off.
#[must_use]
pub const fn is_outage(kind: AlertKind) -> bool {
    matches!(kind.slot(), AlertKind::Silent | AlertKind::Failed | AlertKind::Missing)
}

/// The `host` of messages about checks.
#[must_use]
pub fn checks_host() -> HostName {
    reserved(Alert::CHECKS)
}

/// The `host` of messages about the hub.
#[must_use]
pub fn hub_host() -> HostName {
    reserved(Alert::PIPELINE)
}

fn reserved(name: &str) -> HostName {
    HostName::new(name).unwrap_or_else(|_| unreachable!("it is a host name"))
}

/// What an alert is about. The variants up to `CutOff` belong to the alert's host.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AlertSubject<'a> {
    /// The host as a whole.
    Host,
    /// A metric or an awaited event, by its resource.
    Metric(&'a str),
    /// A systemd unit.
    Service(&'a str),
    /// Another item of a list, by kind and name. It may still work, as a degraded RAID does.
    Item(&'a str, &'a str),
    /// A list that is unknown, by its kind.
    List(&'a str),
    /// Two machines use the host's name.
    SharedName,
    /// All checks from the host fail.
    CutOff,
    /// A check, by its name.
    Check(&'a str),
    /// The certificate of a check.
    Certificate(&'a str),
    /// The way of all samples to the observer.
    Pipeline,
    /// A notification channel that keeps failing.
    Channel(&'a str),
    /// The disk of the hub.
    HubDisk,
    /// A database of the hub.
    HubDatabase,
    /// A certificate of the hub.
    HubCertificate,
    /// The way of pings to the observer.
    HubPings,
}

impl<'a> AlertSubject<'a> {
    /// Decodes the fields of a message.
    #[must_use]
    pub fn new(host: &str, kind: AlertKind, resource: Option<&'a str>) -> Self {
        let resource = match resource {
            _ if kind == AlertKind::Pipeline => return Self::Pipeline,
            None => return Self::Host,
            Some(resource) if kind != AlertKind::Failed => return Self::Metric(resource),
            Some(resource) => resource,
        };
        let parts = resource.split_at(resource.find(':').map_or(0, |colon| colon + 1));
        match (AlertOwner::of(host), parts) {
            (AlertOwner::Checks, (AlertMessage::CERTIFICATE, check)) => Self::Certificate(check),
            (AlertOwner::Checks, (_, check)) => Self::Check(check),
            (AlertOwner::Hub, (AlertMessage::FAILING_REACTION, name)) => Self::Channel(name),
            (_, ("", AlertMessage::HUB_DISK)) => Self::HubDisk,
            (_, ("", AlertMessage::HUB_DATABASE)) => Self::HubDatabase,
            (_, ("", AlertMessage::HUB_CERTIFICATE)) => Self::HubCertificate,
            (_, ("", AlertMessage::HUB_PINGS)) => Self::HubPings,
            (_, ("", AlertMessage::SHARED_NAME)) => Self::SharedName,
            (_, ("", AlertMessage::CUT_OFF)) => Self::CutOff,
            (_, (AlertMessage::UNKNOWN_LIST, kind)) => Self::List(kind),
            (_, ("" | "service:", unit)) => Self::Service(unit),
            (_, (kind, name)) => Self::Item(kind.trim_end_matches(':'), name),
        }
    }

    /// That of `alert`.
    #[must_use]
    pub fn of(alert: &'a Alert) -> Self {
        Self::new(alert.host.as_str(), alert.kind, alert.resource.as_deref())
    }

    /// That of the failures which a silence of one `resource` covers.
    #[must_use]
    pub fn of_silence(host: &str, resource: &'a str) -> Self {
        Self::new(host, AlertKind::Failed, Some(resource))
    }

    /// Whether an alert of `kind` about it means that a host or a check is down, or that all may be.
    #[must_use]
    pub fn is_down(self, kind: AlertKind) -> bool {
        kind.slot() == AlertKind::Silent
            || matches!(self, Self::Check(_) | Self::CutOff | Self::Pipeline)
    }

    /// The check that it belongs to.
    #[must_use]
    pub const fn check(self) -> Option<&'a str> {
        if let Self::Check(name) | Self::Certificate(name) = self { Some(name) } else { None }
    }

    /// Whether it is a part of the hub.
    #[must_use]
    pub const fn is_of_hub(self) -> bool {
        matches!(
            self,
            Self::Pipeline
                | Self::Channel(_)
                | Self::HubDisk
                | Self::HubDatabase
                | Self::HubCertificate
                | Self::HubPings
        )
    }

    /// Whether the alert's host is a real one.
    #[must_use]
    pub const fn is_of_host(self) -> bool {
        !self.is_of_hub() && self.check().is_none()
    }
}
