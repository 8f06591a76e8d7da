//! Lists the values that the observer can put into an alert's field `resource`, which names what
//! the alert is about, such as `cpu` or `disk:/var`.

use super::AlertKind::{Failed, Filling, Flapping, Level, Missing, Unusual};
use super::{AlertKind, AlertMessage};

const METRIC_KINDS: &[AlertKind] = &[Level, Flapping, Unusual];

/// One form of an alert's `resource`. Filters and silences are validated against [`Self::ALL`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct AlertResource {
    /// The whole resource, such as `cpu`, or the part before a name, such as `disk:`.
    pub prefix: &'static str,
    /// The placeholder for the name in messages to users, such as `/MOUNT`; empty if no name
    /// follows.
    pub placeholder: &'static str,
    /// The kinds of alert that this resource can have.
    pub kinds: &'static [AlertKind],
    /// The messages in which this resource occurs.
    pub scope: ResourceScope,
}

/// The messages in which a resource occurs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum ResourceScope {
    /// In analyses, and in alerts of hosts.
    Analysis,
    /// Only in alerts of hosts.
    Host,
    /// Only in alerts of [`Alert::PIPELINE`](super::Alert::PIPELINE).
    Pipeline,
    /// In alerts of [`Alert::CHECKS`](super::Alert::CHECKS).
    Checks,
}

impl AlertResource {
    /// Every built-in form. Any other metric, and any container, drive or other item of a
    /// collector, can be a resource too: see [`Self::kinds_of_metric_or_item`].
    pub const ALL: &[Self] = {
        use ResourceScope::{Analysis, Checks, Host, Pipeline};
        &[
            Self::new("cpu", "", METRIC_KINDS, Analysis),
            Self::new("memory", "", METRIC_KINDS, Analysis),
            Self::new("swap", "", METRIC_KINDS, Analysis),
            Self::new("disk:", "/MOUNT", &[Level, Flapping, Filling, Unusual], Analysis),
            Self::new("load", "", METRIC_KINDS, Host),
            Self::new("iowait", "", METRIC_KINDS, Host),
            Self::new("temperature", "", METRIC_KINDS, Host),
            Self::new("inodes:", "/MOUNT", METRIC_KINDS, Host),
            Self::new("temperature:", "SENSOR", METRIC_KINDS, Host),
            Self::new("network:", "INTERFACE", METRIC_KINDS, Host),
            Self::new("figure:", "NAME", METRIC_KINDS, Host),
            Self::new("service:", "UNIT.service", &[Failed], Host),
            Self::new(AlertMessage::UNKNOWN_LIST, "KIND", &[Failed], Host),
            Self::new("event:", "NAME", &[Missing], Host),
            Self::new(AlertMessage::SHARED_NAME, "", &[Failed], Host),
            Self::new(AlertMessage::CUT_OFF, "", &[Failed], Host),
            Self::new(AlertMessage::CHECK, "NAME", &[Failed], Checks),
            Self::new(AlertMessage::CERTIFICATE, "NAME", &[Failed], Checks),
            Self::new(AlertMessage::DOMAIN, "NAME", &[Failed], Checks),
            Self::new(AlertMessage::FAILING_CHANNEL, "NAME", &[Failed], Pipeline),
            Self::new(AlertMessage::HUB_DISK, "", &[Failed], Pipeline),
            Self::new(AlertMessage::HUB_DATABASE, "", &[Failed], Pipeline),
            Self::new(AlertMessage::HUB_CERTIFICATE, "", &[Failed], Pipeline),
            Self::new(AlertMessage::HUB_PINGS, "", &[Failed], Pipeline),
            Self::new(AlertMessage::HUB_OBSERVERS, "", &[Failed], Pipeline),
            Self::new(AlertMessage::HUB_HEARTBEAT, "", &[Failed], Pipeline),
        ]
    };

    const fn new(
        prefix: &'static str,
        placeholder: &'static str,
        kinds: &'static [AlertKind],
        scope: ResourceScope,
    ) -> Self {
        Self { prefix, placeholder, kinds, scope }
    }

    /// Whether a name follows the prefix.
    #[must_use]
    pub const fn has_name(&self) -> bool {
        !self.placeholder.is_empty()
    }

    /// The form as users read it, such as `disk:/MOUNT`.
    #[must_use]
    pub fn example(&self) -> String {
        format!("{}{}", self.prefix, self.placeholder)
    }
}
