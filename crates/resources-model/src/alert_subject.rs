//! Decodes what an alert is about: a host, a metric, a service, a check or a part of the hub.
//!
//! Messages encode the subject in `host`, `kind` and `resource`, and the encoding is not obvious:
//! two reserved host names stand for the checks and for the hub, and the kind `failed` is used for
//! many different subjects. Only this module decodes those fields.

use crate::contract::{Alert, AlertKind, AlertMessage, HostName, Level};

/// The `resource` prefix of the silence of a group of checks. The web server copies such a silence for
/// each check in the group.
pub const GROUP_RESOURCE: &str = "group:";

/// The group of checks that the silence of `host` and `resource` is about, if any.
pub fn silenced_group<'a>(host: &HostName, resource: Option<&'a str>) -> Option<&'a str> {
    resource?.strip_prefix(GROUP_RESOURCE).filter(|_| host.as_str() == Alert::CHECKS)
}

/// The owner of an alert or a silence, as encoded in its `host` field.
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
    pub fn of(host: &str) -> Self {
        match host {
            Alert::CHECKS => Self::Checks,
            Alert::PIPELINE => Self::Hub,
            _ => Self::Host,
        }
    }
}

/// Whether alerts of this kind report an *outage*: something has stopped working or did not arrive,
/// as opposed to a value that is too high or too low. An offline host, an overdue event and every
/// `failed` alert, such as that of a service or a drive, are outages.
///
/// To ask only whether a whole host or a check is down, use [`AlertSubject::is_down`].
pub const fn is_outage(kind: AlertKind) -> bool {
    matches!(kind.slot(), AlertKind::Silent | AlertKind::Failed | AlertKind::Missing)
}

/// Whether alerts of this `kind` and `resource` are about a *workload*: CPU or memory usage, which
/// scheduled jobs raise again and again.
pub fn is_workload(kind: AlertKind, resource: &str) -> bool {
    matches!(kind, AlertKind::Level | AlertKind::Flapping) && matches!(resource, "cpu" | "memory")
}

/// Whether `alert` is the early warning that a disk will be full in some days. It is sent once,
/// without alarm priority.
pub fn is_forecast(alert: &Alert) -> bool {
    (alert.kind, alert.level) == (AlertKind::Filling, Some(Level::Medium))
}

/// The `host` of messages about checks.
pub fn checks_host() -> HostName {
    reserved(Alert::CHECKS)
}

/// The `host` of messages about the hub.
pub fn hub_host() -> HostName {
    reserved(Alert::PIPELINE)
}

fn reserved(name: &str) -> HostName {
    HostName::new(name).unwrap_or_else(|_| unreachable!("it is a host name"))
}

/// What an alert is about. The variants from `Host` to `CutOff` belong to the alert's host.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AlertSubject<'a> {
    /// The host as a whole.
    Host,
    /// A metric such as `cpu`, or a user's event that the rules expect regularly, such as
    /// `event:backup`. Contains the alert's `resource`.
    Metric(&'a str),
    /// A systemd unit.
    Service(&'a str),
    /// Anything else that a collector lists, such as a container or a drive, by its kind and name.
    /// The item may still work, as a degraded RAID does.
    Item(&'a str, &'a str),
    /// All items of one collector, such as all containers. Such an alert says that the collector's
    /// data is stale or unreadable. Contains the items' kind, such as `container`.
    List(&'a str),
    /// Two hosts use the same name.
    SharedName,
    /// All checks that run on the host fail, so the host itself has probably lost its network.
    CutOff,
    /// A check, by its name.
    Check(&'a str),
    /// The certificate of a check.
    Certificate(&'a str),
    /// The registration that a domain check watches.
    Domain(&'a str),
    /// The path of samples from the trackers to the observer: the broker and the analyzers.
    Pipeline,
    /// A notification channel that keeps failing.
    Channel(&'a str),
    /// The disk of the hub.
    HubDisk,
    /// A database of the hub.
    HubDatabase,
    /// A certificate of the hub.
    HubCertificate,
    /// The web server, which passes the pings of jobs on to the observer.
    HubPings,
    /// The observers, of which only one may run.
    HubObservers,
    /// The calls of the heartbeat URL.
    HubHeartbeat,
}

impl<'a> AlertSubject<'a> {
    /// Decodes the fields of a message.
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
            (AlertOwner::Checks, (AlertMessage::DOMAIN, check)) => Self::Domain(check),
            (AlertOwner::Checks, (prefix, check)) if prefix != GROUP_RESOURCE => Self::Check(check),
            (AlertOwner::Hub, (AlertMessage::FAILING_CHANNEL, name)) => Self::Channel(name),
            (_, ("", AlertMessage::HUB_DISK)) => Self::HubDisk,
            (_, ("", AlertMessage::HUB_DATABASE)) => Self::HubDatabase,
            (_, ("", AlertMessage::HUB_CERTIFICATE)) => Self::HubCertificate,
            (_, ("", AlertMessage::HUB_PINGS)) => Self::HubPings,
            (_, ("", AlertMessage::HUB_OBSERVERS)) => Self::HubObservers,
            (_, ("", AlertMessage::HUB_HEARTBEAT)) => Self::HubHeartbeat,
            (_, ("", AlertMessage::SHARED_NAME)) => Self::SharedName,
            (_, ("", AlertMessage::CUT_OFF)) => Self::CutOff,
            (_, (AlertMessage::UNKNOWN_LIST, kind)) => Self::List(kind),
            (_, ("" | "service:", unit)) => Self::Service(unit),
            (_, (kind, name)) => Self::Item(kind.trim_end_matches(':'), name),
        }
    }

    /// The subject of `alert`.
    pub fn of(alert: &'a Alert) -> Self {
        Self::new(alert.host.as_str(), alert.kind, alert.resource.as_deref())
    }

    /// The subject of the `failed` alerts that a silence of `resource` covers.
    pub fn of_silence(host: &str, resource: &'a str) -> Self {
        Self::new(host, AlertKind::Failed, Some(resource))
    }

    /// Whether an alert of `kind` about this subject means that a host or a check is down. A
    /// pipeline alert counts too: while no samples arrive, any host may be down unnoticed.
    ///
    /// The filter `kind=down` selects these alerts. Unlike [`is_outage`], this is false for a
    /// failed service, container or drive.
    pub fn is_down(self, kind: AlertKind) -> bool {
        kind.slot() == AlertKind::Silent
            || matches!(self, Self::Check(_) | Self::CutOff | Self::Pipeline)
    }

    /// The name of the check, if the subject is a check, its certificate or its domain.
    pub const fn check(self) -> Option<&'a str> {
        if let Self::Check(name) | Self::Certificate(name) | Self::Domain(name) = self {
            Some(name)
        } else {
            None
        }
    }

    /// Whether the subject is a part of the hub.
    pub const fn is_of_hub(self) -> bool {
        matches!(
            self,
            Self::Pipeline
                | Self::Channel(_)
                | Self::HubDisk
                | Self::HubDatabase
                | Self::HubCertificate
                | Self::HubPings
                | Self::HubObservers
                | Self::HubHeartbeat
        )
    }

    /// Whether the alert's `host` is a real host rather than a reserved name.
    pub const fn is_of_host(self) -> bool {
        !self.is_of_hub() && self.check().is_none()
    }
}
