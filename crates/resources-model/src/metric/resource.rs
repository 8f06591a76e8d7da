//! Converts between the name of a metric and the `resource` of its alerts.

use super::families::Family;
use super::name::MetricName;
use crate::contract::{AlertKind, AlertResource, Figure, List};

/// The only metric whose alerts have a different `resource`, because they were released before it.
const IOWAIT: (&str, &str) = ("cpu_iowait", "iowait");

impl<'a> MetricName<'a> {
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
        let is_of_list =
            List::validate_kind(self.kind).is_ok() && self.column.is_some_and(Figure::is_name);
        self.item != Some("") && (is_of_list || self.family().is_some())
    }
}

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
        // The name of an item may have colons.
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
