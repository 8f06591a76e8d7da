//! Defines the names of metrics, the patterns that match them, and how a name maps to the
//! `resource` of an alert.
//!
//! A metric belongs either to a built-in *family*, such as the usage of each disk, or to a *list*,
//! which is a collector's report of all things of one kind, such as containers.

use std::fmt;

use super::families::Family;
use crate::contract::{AlertKind, AlertResource, CustomMetric, List};
use crate::glob::{Glob, GlobError};

/// The name of the I/O wait metric, and the `resource` of its alerts. For every other metric the
/// two are equal. These differ because the alerts were released before the metric got its name.
const IOWAIT: (&str, &str) = ("cpu_iowait", "iowait");

/// The name of a metric, such as `cpu`, `disk:/var` or `container:db:memory`. It is stored in
/// parts, so that iterating over a sample allocates no strings.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct MetricName<'a> {
    /// The first part.
    pub kind: &'a str,
    /// The measured thing, if a host may have several. It may contain colons.
    pub item: Option<&'a str>,
    /// Which of the item's metrics this is, if an item has several.
    pub column: Option<&'a str>,
}

impl<'a> MetricName<'a> {
    /// The name with these parts.
    #[must_use]
    pub const fn new(kind: &'a str, item: Option<&'a str>, column: Option<&'a str>) -> Self {
        Self { kind, item, column }
    }

    /// Whether the name, written out, equals `text`.
    #[must_use]
    pub fn is(&self, text: &str) -> bool {
        let mut parts = self.item.into_iter().chain(self.column);
        let rest = text.strip_prefix(self.kind).and_then(|rest| {
            parts.try_fold(rest, |rest, part| rest.strip_prefix(':')?.strip_prefix(part))
        });
        rest == Some("")
    }

    /// The metric that alerts with this `resource` are about. The metric's own name is accepted
    /// too.
    #[must_use]
    pub fn of_resource(resource: &'a str) -> Self {
        let Some((kind, rest)) = resource.split_once(':') else {
            return Self::new(if resource == IOWAIT.1 { IOWAIT.0 } else { resource }, None, None);
        };
        match (Family::of(resource), rest.rsplit_once(':')) {
            (Some((family, item)), _) => Self::new(kind, item, family.column),
            (None, Some((item, column))) => Self::new(kind, Some(item), Some(column)),
            (None, None) => Self::new(kind, Some(rest), None),
        }
    }

    /// The `resource` of this metric's alerts.
    #[must_use]
    pub fn resource(&self) -> String {
        if self.is(IOWAIT.0) { IOWAIT.1.to_owned() } else { self.to_string() }
    }

    /// Whether this metric's alerts have `resource`.
    #[must_use]
    pub fn has_resource(&self, resource: &str) -> bool {
        if self.is(IOWAIT.0) { resource == IOWAIT.1 } else { self.is(resource) }
    }

    /// The metric's family; `None` for a metric of a list.
    #[must_use]
    pub fn family(&self) -> Option<&'static Family> {
        Family::ALL.iter().find(|family| {
            (family.kind, family.item.is_some(), family.column)
                == (self.kind, self.item.is_some(), self.column)
        })
    }

    /// Whether a family or a list can have a metric of this name.
    #[must_use]
    pub fn can_exist(&self) -> bool {
        let is_of_list = List::validate_kind(self.kind).is_ok()
            && self.column.is_some_and(CustomMetric::is_name);
        self.item != Some("") && (is_of_list || self.family().is_some())
    }
}

impl fmt::Display for MetricName<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.kind)?;
        self.item.into_iter().chain(self.column).try_for_each(|part| write!(f, ":{part}"))
    }
}

/// A pattern of names such as `container:*:memory`. Each part matches one part of a name, so
/// `network:*` does not match `network:eth0:received`.
#[derive(Debug, Clone)]
pub struct MetricPattern {
    text: Box<str>,
    kind: Glob,
    /// The pattern after the first colon, for names without a column.
    item: Option<Glob>,
    /// The pattern after the first colon, split at its last colon, for names with a column.
    item_and_column: Option<(Glob, Glob)>,
}

impl MetricPattern {
    /// Reads a pattern.
    ///
    /// # Errors
    /// Names the part that is not a valid pattern.
    pub fn new(text: &str) -> Result<Self, GlobError> {
        let (kind, rest) = text.split_once(':').map_or((text, None), |(a, b)| (a, Some(b)));
        // The last colon may be inside braces, as in `{a:b,c}`. The halves are then invalid, which
        // is no error: the pattern only has no column.
        let split = |(item, column)| Glob::new(item).ok().zip(Glob::new(column).ok());
        Ok(Self {
            text: text.into(),
            kind: Glob::new(kind)?,
            item: rest.map(Glob::new).transpose()?,
            item_and_column: rest.and_then(|rest| rest.rsplit_once(':')).and_then(split),
        })
    }

    /// Whether the pattern matches `name`. A name also matches a pattern that equals it literally,
    /// so that brackets and braces in names need no escaping.
    #[must_use]
    pub fn matches(&self, name: MetricName<'_>) -> bool {
        let matches_rest = || match (name.item, name.column) {
            (None, _) => self.item.is_none(),
            (Some(item), None) => self.item.as_ref().is_some_and(|glob| glob.matches(item)),
            (Some(item), Some(column)) => (self.item_and_column.as_ref())
                .is_some_and(|(items, columns)| columns.matches(column) && items.matches(item)),
        };
        self.matches_kind(name.kind) && (matches_rest() || name.is(&self.text))
    }

    /// Whether the pattern can match names of this kind.
    #[must_use]
    pub fn matches_kind(&self, kind: &str) -> bool {
        self.kind.matches(kind)
    }

    /// The pattern as it was written.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.text
    }
}

// This is not in `contract`, which must not depend on metrics.
impl AlertResource {
    /// Describes the resources that are not in [`Self::ALL`], for messages to users.
    pub const OTHERS: &str = "a metric such as cpu_steal or container:db:memory, or an item of a \
                              list such as container:db";

    /// The kinds of the alerts that `resource` can have as a metric or as an item of a list.
    #[must_use]
    pub fn kinds_of_metric_or_item(resource: &str) -> &'static [AlertKind] {
        use AlertKind::{Failed, Flapping, Level, Unusual};
        let name = MetricName::of_resource(resource);
        let is_metric = name.can_exist() && name.has_resource(resource);
        // An item's name may contain colons, so `resource` can be a metric and an item at the same
        // time.
        let is_item = resource
            .split_once(':')
            .is_some_and(|(kind, item)| List::validate_kind(kind).is_ok() && !item.is_empty());
        match (is_metric, is_item) {
            (true, true) => &[Level, Flapping, Unusual, Failed],
            (true, false) => &[Level, Flapping, Unusual],
            (false, true) => &[Failed],
            (false, false) => &[],
        }
    }
}
