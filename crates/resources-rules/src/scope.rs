//! A scope is the set of hosts to which a table of rules or levels applies.

use std::collections::BTreeMap;

use resources_model::contract::{HostName, Labels};
use resources_model::glob::Glob;
use resources_service::settings_file::HostPatterns;
use serde::{Deserialize, Serialize};

/// The known hosts, with their labels.
pub type Hosts = BTreeMap<HostName, Labels>;

/// The hosts that a setting is for.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "lowercase")]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema))]
pub enum Scope {
    /// Every host.
    #[default]
    All,
    /// A group of hosts, selected by name patterns and labels, as in a `[[group]]` table.
    Group(HostGroup),
    /// One host.
    Host {
        /// The host's name.
        host: HostName,
    },
}

/// A group of hosts. A host belongs to it if it has all the `labels`, and its name matches one of
/// the patterns in `hosts`. Without patterns, any name matches.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema))]
pub struct HostGroup {
    /// Patterns of host names, such as `db-*`.
    pub(crate) hosts: Vec<String>,
    /// The labels that a host must have, as a map from name to value.
    pub(crate) labels: Labels,
    #[serde(skip)]
    globs: std::sync::OnceLock<Vec<Glob>>,
}

impl PartialEq for HostGroup {
    fn eq(&self, other: &Self) -> bool {
        self.hosts == other.hosts && self.labels == other.labels
    }
}

impl HostGroup {
    pub(crate) fn new(patterns: Option<&HostPatterns>, labels: &Labels) -> Self {
        let hosts = patterns.iter().flat_map(|all| &all.0).map(|one| one.glob().to_owned());
        Self { hosts: hosts.collect(), labels: labels.clone(), globs: Default::default() }
    }

    /// Whether `host` is in the group. `has_label` is called with a label's name and value.
    pub(crate) fn has(&self, host: &HostName, has_label: impl Fn(&str, &str) -> bool) -> bool {
        let globs =
            self.globs.get_or_init(|| self.hosts.iter().flat_map(|text| Glob::new(text)).collect());
        (self.hosts.is_empty() || globs.iter().any(|glob| glob.matches(host.as_str())))
            && self.labels.iter().all(|(name, value)| has_label(name, value))
    }
}

impl Scope {
    /// Whether `name` is one of its hosts.
    pub fn has(&self, name: &HostName, known: &Hosts) -> bool {
        match self {
            Self::All => true,
            Self::Group(group) => group.has(name, |label, value| {
                known.get(name).and_then(|labels| labels.get(label)) == Some(value)
            }),
            Self::Host { host } => host == name,
        }
    }

    /// Whether this scope includes every host of `inner`, including hosts that are added later.
    pub(crate) fn includes(&self, inner: &Self, known: &Hosts) -> bool {
        match (self, inner) {
            (_, Self::Host { host }) => self.has(host, known),
            (Self::Group(outer), Self::Group(inner)) => {
                (outer.hosts.is_empty() || outer.hosts == inner.hosts)
                    && outer
                        .labels
                        .iter()
                        .all(|(name, value)| inner.labels.get(name) == Some(value))
            }
            _ => *self == Self::All,
        }
    }
}
