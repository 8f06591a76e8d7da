//! Reads the alert rules and the thresholds of levels, and resolves which rule applies to a host or
//! a metric. It also tracks hold times, flapping and recurring problems.
//!
//! Start with [`Rules`], which is a parsed rules file, and [`HostRules`], which is the result for
//! one host. The observer evaluates them with a [`condition::Condition`] for each possible problem.
//!
//! This crate is internal to Resources: its interface may change in any release.

#![expect(missing_docs, reason = "an internal crate documents only what a name does not say")]

pub mod alert_slot;
pub mod bounded;
mod checks;
pub mod condition;
pub mod defaults;
mod entries;
mod entry;
mod event;
mod explain;
mod file;
pub mod filter;
mod findings;
mod host_rules;
mod job;
pub mod join;
mod kinds;
pub mod levels;
mod parents;
mod quiet;
pub mod replay;
pub mod resolver;
pub mod routes;
pub mod scope;
mod selector;
pub mod severity;
mod threshold;
mod threshold_table;
mod time_text;
mod values;
mod warnings;
mod week;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use resources_model::contract::{self, DisplayName, HostName, Labels, RuleText};
use resources_model::glob::Glob;
use resources_model::zone::Zone;
pub use resources_service::settings_file::SettingsFileError as RulesError;
use resources_service::settings_file::{self, SpannedError};

pub use checks::CheckRule;
pub use entries::usage_metric;
pub use event::{Cron, EventRule, Window};
use file::{Group, RulesFile};
pub use findings::Findings;
pub use host_rules::{HostRules, SERVICE};
pub use job::JobRule;
pub use kinds::{Flapping, PipelineRule};
pub use parents::{Parent, ParentKind};
use scope::HostGroup;
pub use threshold::{ThresholdRule, fingerprint_of};
pub use week::TimeOfDay;

/// A parsed rules file, with the rules for all hosts, for groups and for single hosts.
///
/// Tables apply in this order, and a later key replaces an earlier one: `[default]`, each of the
/// host's `[[group]]` tables in the order of the file, and `[host.NAME]`. Within one table the more
/// specific metric pattern wins: an exact name, then the pattern with the most characters other
/// than `*` and `?`.
#[derive(Debug, Clone, Default)]
pub struct Rules {
    file: Arc<RulesFile>,
    /// The hosts of each `[[group]]`.
    groups: Vec<HostGroup>,
}

impl Rules {
    /// Parses the text of a rules file. `path` is only used in error messages.
    ///
    /// # Errors
    ///
    /// The error names the file, the line and what is allowed there.
    pub fn parse(path: &str, text: &str) -> Result<Self, RulesError> {
        settings_file::parse(path, text, Self::read)
    }

    fn read(text: &str) -> Result<Self, SpannedError> {
        checks::CheckTables::check_keys(text)?;
        let mut file: RulesFile = toml::from_str(text)?;
        file.complete()?;
        let mut groups = Vec::new();
        for group in &file.group {
            let Group { hosts, labels, .. } = group.get_ref();
            if hosts.is_none() && labels.is_empty() {
                let needs = "a [[group]] needs hosts, such as \"db-*\", or labels";
                return Err(SpannedError::of(group, needs));
            }
            groups.push(HostGroup::new(hosts.as_ref(), labels));
        }
        Ok(Self { file: Arc::new(file), groups })
    }

    /// The hub's time zone.
    #[doc(hidden)]
    pub fn zone(&self) -> Zone {
        self.file.time_zone.clone().unwrap_or_default()
    }

    /// Describes the rules that apply without a file. The name of each line is the rule's key in
    /// the file.
    #[must_use]
    pub fn defaults() -> Vec<RuleText> {
        explain::default_rules()
    }

    /// Describes the rules of a host that is in no group and has no table of its own, and how each
    /// group and host differs from that.
    #[must_use]
    pub fn explain(&self) -> String {
        explain::whole_file(self)
    }

    /// Describes the rules of one host with these labels, and names the tables they come from.
    #[must_use]
    pub fn explain_host(&self, host: &HostName, labels: &Labels) -> String {
        explain::one_host(self, host, labels)
    }

    /// The rules of one host with these labels.
    #[doc(hidden)]
    pub fn for_host(&self, host: &HostName, labels: &Labels) -> HostRules {
        HostRules::of(self.tables_of(host, labels))
    }

    fn tables_of(&self, host: &HostName, labels: &Labels) -> impl Iterator<Item = &file::Table> {
        let groups = self.membership(host, labels).groups.into_iter();
        std::iter::once(&self.file.default)
            .chain(groups.map(|number| &self.file.group[number].get_ref().rules))
            .chain(self.file.host.get(host.as_str()))
    }

    /// The display name of `host`, if it has one.
    #[doc(hidden)]
    pub fn display_name(&self, host: &HostName) -> Option<&DisplayName> {
        Some(self.file.host.get(host)?.display_name.as_ref()?.get_ref())
    }

    /// The display name of `host`, or else its name.
    #[doc(hidden)]
    pub fn title<'a>(&'a self, host: &'a HostName) -> &'a str {
        self.display_name(host).map_or(host.as_str(), DisplayName::as_str)
    }

    /// The names of all events that the rules wait for. An event is a user's own message, such as
    /// `backup.done`.
    #[doc(hidden)]
    pub fn event_names(&self) -> BTreeSet<&str> {
        self.file.tables().flat_map(|table| table.events.keys()).map(|name| &*name.0).collect()
    }

    /// The hosts whose `[host.NAME]` table expects an event. The observer monitors such a host even
    /// if it has no tracker.
    #[doc(hidden)]
    pub fn hosts_with_events(&self) -> impl Iterator<Item = &HostName> {
        self.file.host.iter().filter(|(_, table)| !table.events.is_empty()).map(|(host, _)| host)
    }

    /// Whether any group selects hosts by their labels.
    #[doc(hidden)]
    pub fn depend_on_labels(&self) -> bool {
        self.file.group.iter().any(|group| !group.get_ref().labels.is_empty())
    }

    /// The rule for the alert that nothing is received from any host.
    #[doc(hidden)]
    pub fn pipeline(&self) -> PipelineRule {
        PipelineRule::of(&self.file.pipeline)
    }

    /// Finds the tables that apply to a host with these labels.
    #[doc(hidden)]
    pub fn membership(&self, host: &HostName, labels: &Labels) -> Membership {
        let groups =
            self.groups.iter().enumerate().filter(|(_, group)| {
                group.has(host, |name, value| labels.get(name) == Some(value))
            });
        Membership {
            groups: groups.map(|(number, _)| number).collect(),
            has_host_table: self.file.host.contains_key(host.as_str()),
        }
    }

    /// The rule of the check `name`.
    #[doc(hidden)]
    pub fn for_check(&self, name: &str) -> CheckRule {
        self.check_rule(|pattern| pattern.matches(name))
    }

    /// The rule of a check, from the tables whose pattern is `chosen`.
    fn check_rule(&self, chosen: impl Fn(&Glob) -> bool) -> CheckRule {
        let repeat_ms = self.file.default.repeat.and_then(|repeat| repeat.0);
        self.file.checks.rule(chosen, repeat_ms)
    }

    /// The rules of checks that the web server needs to reach the same verdicts as the observer:
    /// how many locations must agree (the quorum), the hold time, and the certificate threshold.
    #[doc(hidden)]
    pub fn quorums(&self) -> Vec<contract::CheckRule> {
        self.file.checks.quorums()
    }

    /// The rules of all jobs, by name.
    #[doc(hidden)]
    pub fn jobs(&self) -> &BTreeMap<Box<str>, JobRule> {
        &self.file.jobs
    }

    /// Every *parent*, without duplicates: each host, check or set of labels that a `depends_on`
    /// names.
    #[doc(hidden)]
    pub fn parents(&self) -> Vec<Parent> {
        let from_hosts = self.file.tables().map(|table| &table.depends_on);
        let from_checks = self.file.checks.0.iter().map(|(_, table)| &table.depends_on);
        let named = from_hosts.chain(from_checks).flatten();
        let mut parents: Vec<Parent> = named.flat_map(|it| it.0.iter().cloned()).collect();
        parents.sort_by(|one, other| one.key.cmp(&other.key));
        parents.dedup();
        parents
    }

    /// A warning, with its remedy, for each rule that cannot work as it is written.
    #[doc(hidden)]
    pub fn warnings(&self) -> Vec<String> {
        warnings::all(self)
    }

    /// Additional warnings for an observer that runs without a broker, and so cannot receive events
    /// or the metrics of scripts.
    #[doc(hidden)]
    pub fn warnings_without_broker(&self) -> Vec<String> {
        warnings::without_broker(self)
    }
}

/// The tables that apply to a host. Hosts with equal memberships have equal rules, unless they have
/// a `[host.NAME]` table.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Membership {
    /// The positions of its `[[group]]` tables in the file.
    groups: Vec<usize>,
    /// Whether the file has a `[host.NAME]` table for it.
    pub has_host_table: bool,
}

#[cfg(test)]
mod tests;
