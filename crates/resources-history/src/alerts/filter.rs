//! Selects alerts by host, resource, kind and time, and reads them from the database.

use resources_core::contract::{AlertKind, HostName};

use crate::alerts::AlertEntry;

/// The conditions that an alert must meet. The default matches every alert.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Filter {
    pub host: Option<HostName>,
    pub resource: Option<Box<str>>,
    pub kind: Option<AlertKind>,
    /// The alert was active at this time or later.
    pub from_ms: Option<u64>,
    /// The alert was raised before this time.
    pub to_ms: Option<u64>,
}

impl Filter {
    pub fn matches(&self, entry: &AlertEntry) -> bool {
        self.host.as_ref().is_none_or(|host| *host == entry.host)
            && self.resource.as_ref().is_none_or(|wanted| Some(wanted) == entry.resource.as_ref())
            && self.kind.is_none_or(|kind| kind == entry.kind)
            && self.to_ms.is_none_or(|to_ms| entry.since_ms < to_ms)
            && self.from_ms.is_none_or(|from_ms| {
                entry.cleared_ms.is_none_or(|cleared_ms| cleared_ms >= from_ms)
            })
    }
}
