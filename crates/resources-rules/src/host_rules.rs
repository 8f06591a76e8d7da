//! The effective rules of one host, merged from all tables of the rules file that apply to it.
//!
//! A *list* is what one collector reports, such as all containers, and its *items* are the single
//! containers, services or drives.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use resources_model::contract::{DisplayName, List};
use resources_model::metric::MetricName;

use super::entries::{Entries, MetricRules};
use super::entry::Entry;
use super::event::EventRule;
use super::file::Table;
use super::kinds::{
    ClockRule, CutOffRule, FillingRule, Flapping, OfflineRule, RestartedRule, SharedNameRule,
    StoppedRule, UnusualRule, set,
};
use super::parents::Parents;
use super::quiet::QuietHours;
use super::selector::Selector;
use super::threshold::{Keys, Threshold, ThresholdRule};
use super::values::{EventName, Repeat, ServicePatterns};

/// The kind of the list of systemd units. It is also the first part of the `resource` of their
/// alerts.
pub const SERVICE: &str = "service";

/// The effective rules of one host.
#[derive(Debug, Clone)]
pub struct HostRules {
    pub metrics: MetricRules,
    /// The rules for the states of items, by `<kind>:<item>`.
    pub(super) states: Entries,
    pub(super) ignored_services: ServicePatterns,
    /// The rules for lists that are stale or cannot be read, by kind.
    pub(super) lists: Entries,
    /// Whether any rule has a pattern, so that the observer must record what it matches on the
    /// host. See [`Findings`](crate::Findings).
    pub needs_survey: bool,
    pub filling: FillingRule,
    pub unusual: UnusualRule,
    /// The user's own events that the host must send regularly, such as `backup.done`, by name.
    pub events: BTreeMap<Box<str>, EventRule>,
    pub flapping: Flapping,
    pub offline: OfflineRule,
    pub stopped: StoppedRule,
    pub restarted: RestartedRule,
    pub clock: ClockRule,
    pub shared_name: SharedNameRule,
    pub cut_off: CutOffRule,
    pub depends_on: Parents,
    pub quiet: Vec<QuietHours>,
    /// Whether the host may be offline at any time without an alert.
    pub expected_offline: bool,
    /// Whether all rules of the host are disabled.
    pub paused: bool,
    pub display_name: Option<DisplayName>,
    /// Items that raise no alert while they are missing, by `<kind>:<item>`.
    pub dismissed: BTreeMap<Box<str>, bool>,
    /// The reminder interval that the tables have set so far. An event rule that a later table adds
    /// starts with it.
    repeat_ms: Option<u64>,
}

impl Default for HostRules {
    fn default() -> Self {
        // Build the defaults only once, as they are needed for every host that the observer
        // restores from its stored state.
        static RULES: LazyLock<HostRules> = LazyLock::new(|| HostRules {
            metrics: MetricRules::new(Entries::built_in_metrics()),
            states: Entries::built_in_states(),
            ignored_services: ServicePatterns::default(),
            lists: Entries::built_in_lists(),
            needs_survey: false,
            filling: FillingRule::default(),
            unusual: UnusualRule::default(),
            events: BTreeMap::new(),
            flapping: Flapping::default(),
            offline: OfflineRule::default(),
            stopped: StoppedRule::default(),
            restarted: RestartedRule::default(),
            clock: ClockRule::default(),
            shared_name: SharedNameRule::default(),
            cut_off: CutOffRule::default(),
            depends_on: Parents::default(),
            quiet: Vec::new(),
            expected_offline: false,
            paused: false,
            display_name: None,
            dismissed: BTreeMap::new(),
            repeat_ms: None,
        });
        RULES.clone()
    }
}

impl HostRules {
    /// Merges `tables`. A later one overrides the earlier ones.
    pub(super) fn of<'a>(tables: impl Iterator<Item = &'a Table>) -> Self {
        let mut rules = Self::default();
        let usual_raise = rules.raise_of_swap();
        for table in tables {
            rules.metrics.rules.extend(&table.entries.metrics);
            rules.states.extend(&table.entries.states);
            rules.lists.extend(&table.entries.lists);
            rules.apply(table);
        }
        if rules.paused {
            return rules.turned_off();
        }
        let is_written = |entry: &Entry| entry.keys.memory_above.is_some() && !entry.key.is_empty();
        // By default, full swap raises an alert only while memory is short too (`memory_above`).
        // Drop that condition if the file sets its own swap threshold and no `memory_above`, as its
        // author then expects an alert at that threshold.
        if rules.raise_of_swap() != usual_raise && !rules.metrics.rules.entries().any(is_written) {
            let keys = Keys { memory_above: Some(0), ..Keys::default() };
            let entry = Entry { keys, ..Entry::new(Selector::name("swap")) };
            rules.metrics.rules.push(entry);
        }
        let all = [&rules.metrics.rules, &rules.states, &rules.lists];
        let needs_survey = all.into_iter().flat_map(Entries::entries).any(|it| it.is_surveyed);
        Self { metrics: MetricRules::new(rules.metrics.rules), needs_survey, ..rules }
    }

    /// Like [`of`](Self::of), but without the tables' entries for metrics, states and lists, of
    /// which there may be thousands.
    pub(super) fn without_entries(tables: [&Table; 2]) -> Self {
        let rules = Self::unpaused(tables);
        if rules.paused { rules.turned_off() } else { rules }
    }

    /// Like [`without_entries`](Self::without_entries), as they would be if the host were not paused.
    pub(super) fn unpaused<'a>(tables: impl IntoIterator<Item = &'a Table>) -> Self {
        let mut rules = Self::default();
        tables.into_iter().for_each(|table| rules.apply(table));
        rules
    }

    /// Pauses a host ("Pause alerts") by disabling every rule, so that open alerts end as they do
    /// when their rule is removed.
    fn turned_off(mut self) -> Self {
        self.metrics = MetricRules::new(Entries::default());
        (self.states, self.lists) = Default::default();
        self.events.clear();
        for enabled in [
            &mut self.filling.enabled,
            &mut self.unusual.enabled,
            &mut self.restarted.enabled,
            &mut self.clock.enabled,
            &mut self.shared_name.enabled,
            &mut self.cut_off.enabled,
        ] {
            *enabled = false;
        }
        // With `expected_offline` the host raises no `silent` or `stopped` alert. It also does not
        // count for the pipeline alert, which says that no host sends anything.
        Self { expected_offline: true, ..self }
    }

    fn raise_of_swap(&self) -> Option<f64> {
        match self
            .metrics
            .rules
            .resolve(MetricName::new("swap", None, None), Some("%"))?
            .threshold?
        {
            Threshold::Values { upper, lower: None } => Some(upper?.raise),
            _ => None,
        }
    }

    fn apply(&mut self, table: &Table) {
        if let Some(repeat) = table.repeat {
            self.repeat_all(repeat);
        }
        let ignored = table.services.as_ref().and_then(|services| services.ignore.clone());
        set(&mut self.ignored_services, ignored);
        self.filling.apply(&table.filling);
        self.unusual.apply(&table.unusual);
        let new = EventRule::new(self.repeat_ms);
        for (EventName(name), event) in &table.events {
            self.events.entry(name.clone()).or_insert_with(|| new.clone()).apply(event);
        }
        self.events.retain(|_, rule| rule.enabled);

        self.flapping.apply(&table.flapping);
        if table.flapping.replaces_memory() {
            self.flapping.memory_ms = 0;
        }
        self.dismissed.extend(table.dismissed.clone());
        self.dismissed.retain(|_, is_dismissed| *is_dismissed);
        self.offline.apply(&table.offline);
        self.stopped.apply(&table.stopped);
        self.restarted.apply(&table.restarted);
        self.clock.apply(&table.clock);
        self.shared_name.apply(&table.shared_name);
        self.cut_off.apply(&table.cut_off);
        set(&mut self.depends_on, table.depends_on.clone());
        set(&mut self.quiet, table.quiet.clone());
        set(&mut self.expected_offline, table.expected_offline);
        set(&mut self.paused, table.paused);
        set(&mut self.display_name, table.display_name.clone().map(|it| Some(it.into_inner())));
    }

    /// Sets the reminder interval of every rule.
    fn repeat_all(&mut self, Repeat(repeat): Repeat) {
        for rules in [&mut self.metrics.rules, &mut self.states, &mut self.lists] {
            let keys = Keys { repeat_ms: Some(repeat), ..Keys::default() };
            rules.push(Entry { keys, ..Entry::for_all() });
        }
        self.events.values_mut().for_each(|rule| rule.repeat_ms = repeat);
        self.filling.repeat_ms = repeat;
        self.unusual.repeat_ms = repeat;
        self.repeat_ms = repeat;
        self.offline.repeat_ms = repeat;
        self.stopped.repeat_ms = repeat;
        self.clock.repeat_ms = repeat;
        self.shared_name.repeat_ms = repeat;
        self.cut_off.repeat_ms = repeat;
    }

    /// The rule for the state of an item, if it can raise an alert.
    pub fn item_rule(&self, kind: &str, item: &str) -> Option<ThresholdRule> {
        let name = MetricName::new(kind, Some(item), None);
        let names_kind =
            |entry: &Entry| entry.text().split_once(':').is_some_and(|it| it.0 == kind);
        let is_ignored = match kind {
            SERVICE => self.ignored_services.match_name(item),
            // Checks normally raise their alerts only when enough locations agree. A failure at a
            // single location raises an alert only if a rule under `states` names `check`.
            List::CHECKS => !self.states.entries().any(|it| names_kind(it) && it.matches(name)),
            _ => false,
        };
        self.states.enabled_rule(name, None).filter(|_| !is_ignored)
    }

    /// The rule for a list that is stale or cannot be read, if that can raise an alert.
    pub fn list_rule(&self, kind: &str) -> Option<ThresholdRule> {
        self.lists.enabled_rule(MetricName::new(kind, None, None), None)
    }

    /// Like [`list_rule`](Self::list_rule), for a list that has worked before. Such a list raises
    /// an alert even if no rule names it.
    pub fn watched_list_rule(&self, kind: &str) -> Option<ThresholdRule> {
        let inherited = || {
            let mut rule =
                ThresholdRule { hold_ms: crate::defaults::UNKNOWN_HOLD_MS, ..ThresholdRule::BASE };
            self.lists
                .entries()
                .filter(|it| it.is_inherited)
                .for_each(|it| it.apply(&mut rule, None));
            rule
        };
        let specific = self.lists.resolve(MetricName::new(kind, None, None), None);
        Some(specific.unwrap_or_else(inherited)).filter(ThresholdRule::is_on)
    }

    /// Whether an alert is wanted when this item becomes unknown.
    pub fn watches_item(&self, kind: &str, item: &str) -> bool {
        match kind {
            List::CHECKS => {
                self.states.enabled_rule(MetricName::new(kind, Some(item), None), None).is_some()
            }
            _ => self.item_rule(kind, item).is_some(),
        }
    }

    /// Whether the host may be offline now without raising an alert.
    pub fn may_be_off(&self, now_ms: u64) -> bool {
        self.expected_offline || self.is_quiet(now_ms)
    }

    /// Whether quiet hours currently prevent new alerts.
    pub fn is_quiet(&self, now_ms: u64) -> bool {
        self.quiet.iter().any(|quiet| quiet.contains(now_ms))
    }
}
