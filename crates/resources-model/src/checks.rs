//! Describes the list of check results that a location sends, and how the votes of several
//! locations become a verdict. This module does no I/O and reads no clock.
//!
//! A location is a host that runs a checker. It reports its results as a [`List`], in which each
//! check is one [`Item`]. An item has numbers, one for each column of the list, and named texts,
//! which are called *facts*. A location's *vote* is its result for one check. The observer's alerts
//! and the web server's uptime both come from [`agree`], so they cannot contradict each other.

use std::collections::BTreeMap;
use std::num::NonZeroU16;

use serde::{Deserialize, Serialize};

use crate::contract::{CheckRule, Column, Item, ItemState, Labels, List};
use crate::glob::Glob;
use crate::millis::DAY_MS;

/// The default directory in which the checker leaves its list for the tracker.
pub const DEFAULT_DIR: &str = "/run/resources-checker";
/// The former name of [`DEFAULT_DIR`].
pub const DEFAULT_FOLDER: &str = DEFAULT_DIR;

/// The name of the list's file in that directory.
pub const FILE: &str = "check.json";

/// The name of the fact with a check's scheme, host and port, such as `https://shop.example.com`.
pub const TARGET: &str = "target";

/// The name of the fact with a check's display name.
pub const DISPLAY_NAME: &str = "display_name";

/// The name of the fact with a check's group.
pub const GROUP: &str = "group";

/// The name of the fact that counts failures while they are too few for an alert, such as `2 of 3`.
pub const FAILURES: &str = "failures";

/// The name of the fact that says how many days before expiry a check's certificate needs renewal.
pub const RENEW_DAYS: &str = "renew_days";

/// The name of the fact with a check's hold time in milliseconds. Shorter outages raise no alert.
pub const HOLD_MS: &str = "hold_ms";

/// The fact with the time at which a running check's settings last changed, in milliseconds since
/// 1970.
pub const EDITED_MS: &str = "edited_ms";

/// The fact with the time between two attempts, in milliseconds.
pub const EVERY_MS: &str = "every_ms";

/// The fact that marks a domain check. It says how many days before expiry its alert is raised.
pub const DOMAIN_DAYS: &str = "domain_days";

/// The fact with the time at which a domain expires, in milliseconds since 1970.
pub const EXPIRES_MS: &str = "expires_ms";

/// The registration that a domain check watches. Its results repeat a stored date, so such a check
/// has no uptime, and says nothing about its location's network.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Registration {
    /// `None` until a lookup has succeeded.
    pub expires_ms: Option<u64>,
    /// The domain needs renewal when fewer days are left.
    pub renew_days: u16,
}

impl Registration {
    /// `None` unless `item` is a domain check.
    #[must_use]
    pub fn of(item: &Item) -> Option<Self> {
        let renew_days = item.facts.get(DOMAIN_DAYS)?.parse().ok()?;
        Some(Self {
            expires_ms: item.facts.get(EXPIRES_MS).and_then(|it| it.parse().ok()),
            renew_days,
        })
    }

    /// The one that counts among those of several locations, each with whether its location has a
    /// vote. That is the latest, as some locations may not have seen a renewal yet.
    pub fn agreed(seen: impl IntoIterator<Item = (Self, bool)>) -> Option<Self> {
        seen.into_iter().max_by_key(|(it, has_vote)| (*has_vote, it.expires_ms)).map(|(it, _)| it)
    }

    /// The remaining days; negative after expiry.
    #[must_use]
    pub fn days_left(&self, now_ms: u64) -> Option<f64> {
        Some((self.expires_ms? as f64 - now_ms as f64) / DAY_MS as f64)
    }

    /// Whether the domain is known to expire too soon.
    #[must_use]
    pub fn needs_renewal(&self, now_ms: u64) -> bool {
        self.days_left(now_ms).is_some_and(|days| days < self.renew_days.into())
    }
}

/// The labels of the alerts about a check or a job in `group`, by which routes select the group.
#[must_use]
pub fn group_labels(group: Option<&str>) -> Labels {
    let label = group.map(|group| (GROUP.into(), group.into()));
    Labels::try_from(label.into_iter().collect::<BTreeMap<_, _>>()).unwrap_or_default()
}

/// The checks in `list` that connect to their target, which domain checks do not.
pub fn with_uptime(list: &List) -> impl Iterator<Item = &Item> {
    list.items.iter().filter(|item| Registration::of(item).is_none())
}

/// A certificate needs renewal when less than this percentage of its lifetime is left. Certificates
/// are usually renewed when a third is left.
pub const CERTIFICATE_LEFT_PERCENT: f64 = 10.0;

/// The remaining lifetime of a certificate.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Expiry {
    /// The remaining percentage of the lifetime; negative after expiry.
    pub percent_left: f64,
    /// The remaining days; negative after expiry.
    pub days_left: Option<f64>,
    /// The check's own threshold in days. If set, it replaces the threshold in percent.
    pub renew_days: Option<f64>,
}

impl Expiry {
    /// The expiry of the certificate that `item` of `list` reports, if it reports one.
    #[must_use]
    pub fn of(list: &List, item: &Item) -> Option<Self> {
        let days = item.facts.get(RENEW_DAYS).and_then(|days| days.parse::<NonZeroU16>().ok());
        Some(Self {
            percent_left: Number::CertificateLeft.of(list, item)?,
            days_left: Number::CertificateDays.of(list, item),
            renew_days: days.map(|days| days.get().into()),
        })
    }

    /// The remaining lifetime divided by its threshold. Below 1 the certificate needs renewal.
    #[must_use]
    pub fn margin(&self, threshold_percent: f64) -> f64 {
        match self.days_left.zip(self.renew_days) {
            Some((left, threshold)) => left / threshold,
            None => self.percent_left / threshold_percent.max(f64::EPSILON),
        }
    }
}

/// A metric of a check. Each is one column of the list of checks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Number {
    /// The duration of the attempt without the DNS lookup; for ping, the mean round-trip time.
    Duration,
    /// The duration of the DNS lookup.
    Lookup,
    /// The time to connect. Absent if no connection was made.
    Connect,
    /// The duration of the TLS handshake.
    Tls,
    /// The time from the request to the start of the response. Absent if there was no response.
    Answer,
    /// The time to read the body.
    Transfer,
    /// The share of its lifetime that the certificate has left; negative once it has expired.
    CertificateLeft,
    /// The days until the certificate expires; negative afterwards.
    CertificateDays,
    /// The share of pings without a reply.
    Loss,
}

impl Number {
    /// All metrics, in column order.
    pub const ALL: [Self; 9] = [
        Self::Duration,
        Self::Lookup,
        Self::Connect,
        Self::Tls,
        Self::Answer,
        Self::Transfer,
        Self::CertificateLeft,
        Self::CertificateDays,
        Self::Loss,
    ];

    /// The name of its column.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Duration => "duration",
            Self::Lookup => "lookup",
            Self::Connect => "connect",
            Self::Tls => "tls",
            Self::Answer => "answer",
            Self::Transfer => "transfer",
            Self::CertificateLeft => "certificate_left",
            Self::CertificateDays => "certificate_days",
            Self::Loss => "loss",
        }
    }

    /// The unit of its column.
    #[must_use]
    pub const fn unit(self) -> &'static str {
        match self {
            Self::CertificateLeft | Self::Loss => "%",
            Self::CertificateDays => "d",
            _ => "ms",
        }
    }

    /// The value of this metric for `item` of `list`.
    #[must_use]
    pub fn of(self, list: &List, item: &Item) -> Option<f64> {
        list.value(item, self.name())
    }
}

/// An empty list of checks, with its title and columns.
#[must_use]
pub fn outline(every_ms: u64) -> List {
    let mut list = List::new(List::CHECKS, every_ms);
    list.title = Some("Checks".into());
    list.columns = Number::ALL.map(|number| Column::new(number.name(), number.unit())).into();
    list
}

/// The host in a [`TARGET`].
#[must_use]
pub fn host_of_target(target: &str) -> &str {
    let rest = target.split_once("://").map_or(target, |(_, rest)| rest);
    let authority = rest.split_once('/').map_or(rest, |(authority, _)| authority);
    match authority.rsplit_once(':') {
        Some((host, port)) if !port.ends_with(']') => host,
        _ => authority,
    }
}

/// A machine-readable cause of a check's state. Only the causes that affect the hub's decisions
/// have a code.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub enum CauseCode {
    /// The target refused the connection, which counts as a response.
    Refused,
    /// The check cannot run, because the location has lost its own network link or routes.
    Disconnected,
    /// The check passes, but its response time is above its threshold `slow`.
    Slow,
}

/// The text that older checkers, which send no cause codes, use for [`CauseCode::Refused`].
pub const REFUSED: &str = "refused";

/// The text that older checkers use for [`CauseCode::Disconnected`].
pub const DISCONNECTED: &str = "this host has no network connection";

/// The start of the text that older checkers use for [`CauseCode::Slow`].
const SLOW_PREFIX: &str = "slower than ";

impl CauseCode {
    /// The code as the value of the fact [`Item::CAUSE_CODE`].
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Refused => "refused",
            Self::Disconnected => "disconnected",
            Self::Slow => "slow",
        }
    }

    /// The cause of the state of `item`; `None` for any other cause, and for a code that only a
    /// newer version knows.
    #[must_use]
    pub fn of(item: &Item) -> Option<Self> {
        let Some(code) = item.cause_code() else {
            return Self::from_released_text(item.text.as_deref()?);
        };
        [Self::Refused, Self::Disconnected, Self::Slow].into_iter().find(|it| it.as_str() == code)
    }

    /// Recognises the texts of checkers that send no code. These texts must never change. The
    /// current checker defines its texts separately, so those may be reworded.
    fn from_released_text(text: &str) -> Option<Self> {
        match text {
            REFUSED => Some(Self::Refused),
            DISCONNECTED => Some(Self::Disconnected),
            _ => text.starts_with(SLOW_PREFIX).then_some(Self::Slow),
        }
    }
}

/// Whether the check of `item` could not run because its location has no network connection.
#[must_use]
pub fn is_disconnected(item: &Item) -> bool {
    item.state == Some(ItemState::Unknown) && CauseCode::of(item) == Some(CauseCode::Disconnected)
}

/// What the check results of one location say about that location's connectivity.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Reach {
    /// A check passes, or fewer than two have a result.
    Works,
    /// All checks fail, but the targets may be the cause: either they are all on one host, or at
    /// least one of them responded.
    AllFail,
    /// All checks fail, their targets are on several hosts, and none of them responded. The targets
    /// may still have failed for a common reason. The location is proven to be cut off only if
    /// another location reaches them.
    CutOff,
    /// A check says that the location has no network connection.
    Disconnected,
}

impl Reach {
    /// The connectivity of the location that sent `list`. Checks that could not run are ignored.
    #[must_use]
    pub fn of(list: &List) -> Self {
        if list.items.iter().any(is_disconnected) {
            return Self::Disconnected;
        }
        let passes = |item: &Item| matches!(item.state, Some(ItemState::Ok | ItemState::Warning));
        let failed = || with_uptime(list).filter(|item| item.state == Some(ItemState::Failed));
        if !list.is_whole() || with_uptime(list).any(passes) || failed().count() < 2 {
            return Self::Works;
        }
        let has_responded = |item: &Item| {
            [Number::Connect, Number::Answer].iter().any(|number| number.of(list, item).is_some())
                || CauseCode::of(item) == Some(CauseCode::Refused)
        };
        let mut hosts = failed().map(|item| item.facts.get(TARGET).map(|it| host_of_target(it)));
        let is_one_host =
            hosts.next().flatten().is_some_and(|first| hosts.all(|host| host == Some(first)));
        if is_one_host || failed().any(has_responded) { Self::AllFail } else { Self::CutOff }
    }
}

/// What one location reports about one check.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub enum Vote {
    /// The check passes at this location.
    Up,
    /// The check fails at this location.
    Down,
    /// The location has no connectivity.
    CutOff,
    /// The location is offline, or cannot run the check.
    Unknown,
}

impl Vote {
    /// The vote that `item` represents, from a location that is online.
    #[must_use]
    pub const fn of(item: &Item, reach: Reach) -> Self {
        match (item.state, reach) {
            (Some(ItemState::Ok | ItemState::Warning), _) => Self::Up,
            (Some(ItemState::Failed), Reach::CutOff) => Self::CutOff,
            (Some(ItemState::Failed), _) => Self::Down,
            (Some(ItemState::Unknown) | None, _) => Self::Unknown,
        }
    }
}

/// The state of a check that its locations agree on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub enum Verdict {
    /// At least one location reaches the target, and too few report a failure.
    Up,
    /// Enough locations report a failure.
    Down,
    /// No location reaches the target, but too few report a failure to call it down.
    Unknown,
}

/// Combines the votes on one check. The check is down if at least `needed` locations report a
/// failure; by default, more than half of the locations that vote up or down.
///
/// [`Vote::CutOff`] is ignored if another location reaches the target. Otherwise it counts as a
/// failure, because missing responses alone do not prove that the location is at fault.
#[must_use]
pub fn agree(votes: impl IntoIterator<Item = Vote>, needed: Option<NonZeroU16>) -> Verdict {
    let (mut up, mut down, mut cut_off) = (0, 0, 0);
    for vote in votes {
        match vote {
            Vote::Up => up += 1,
            Vote::Down => down += 1,
            Vote::CutOff => cut_off += 1,
            Vote::Unknown => {}
        }
    }
    if up == 0 {
        down += cut_off;
    }
    let needed = needed.map_or((up + down) / 2 + 1, |needed| usize::from(needed.get()));
    match (up, down >= needed) {
        (_, true) => Verdict::Down,
        (0, false) => Verdict::Unknown,
        (_, false) => Verdict::Up,
    }
}

/// The web server's copy of the observer's rules for checks, which arrive in the observer's
/// heartbeat. They set how many locations must agree on a failure (the *quorum*), the hold time,
/// and the certificate threshold.
#[derive(Debug, Clone, Default)]
pub struct Quorums(Vec<(Glob, CheckRule)>);

impl Quorums {
    /// Compiles the patterns of `rules`. A rule with an invalid pattern matches nothing.
    #[must_use]
    pub fn new(rules: &[CheckRule]) -> Self {
        let read = |rule: &CheckRule| Some((Glob::new(&rule.checks).ok()?, rule.clone()));
        Self(rules.iter().filter_map(read).collect())
    }

    /// How many locations must report a failure of `check`: the argument `needed` of [`agree`]. The
    /// last matching rule wins.
    #[must_use]
    pub fn needed(&self, check: &str) -> Option<NonZeroU16> {
        self.matching(check).find(|rule| !rule.only_hold)?.places
    }

    /// How long `check` must be down before its alert is raised.
    #[must_use]
    pub fn hold_ms(&self, check: &str) -> u64 {
        self.matching(check).find_map(|rule| rule.hold_ms).unwrap_or(0)
    }

    /// Whether the certificate of `check` needs renewal: its remaining lifetime, `left`, is below
    /// the certificate threshold.
    ///
    /// The web server uses this for the status of a check. The observer raises the alert by the
    /// same test, `CheckRule::needs_renewal` in `checks.rs` of `resources-rules`.
    #[must_use]
    pub fn needs_renewal(&self, check: &str, left: &Expiry) -> bool {
        let rule = self
            .matching(check)
            .find(|rule| rule.certificate_off || rule.certificate_percent.is_some());
        let percent = rule.map_or(Some(CERTIFICATE_LEFT_PERCENT), |rule| rule.certificate_percent);
        percent.is_some_and(|percent| left.margin(percent) < 1.0)
    }

    fn matching(&self, check: &str) -> impl Iterator<Item = &CheckRule> {
        self.0.iter().rev().filter(|(pattern, _)| pattern.matches(check)).map(|(_, rule)| rule)
    }
}

#[cfg(test)]
mod tests;
