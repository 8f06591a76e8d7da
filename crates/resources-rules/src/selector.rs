//! A selector is the name or pattern that says to which metrics, items or lists a rule applies.
//!
//! A name has up to three parts, `kind:item:column`, as in `container:db:memory`. The kind names a
//! list that a collector reports, the item is one member of that list, and the column is one of the
//! item's metrics.

use std::sync::OnceLock;

use resources_model::contract::{Column, CustomMetric, List};
use resources_model::glob::{Glob, GlobError};
use resources_model::metric::{Family, MetricName, MetricPattern};
use resources_service::settings_file::is_mount_point;

/// The position of the column among the parts of a name.
const COLUMN: usize = 2;

/// One name, or a pattern of names.
#[derive(Debug, Clone)]
pub(super) struct Selector {
    pub(super) text: Box<str>,
    pattern: Option<MetricPattern>,
    /// Each of its [`parts`](Self::parts) as a pattern, compiled at the first comparison.
    part_patterns: OnceLock<Box<[Option<Glob>; 3]>>,
}

impl Selector {
    /// Selects exactly the name `text`, even if it contains characters such as `*`.
    pub(super) fn name(text: &str) -> Self {
        Self { text: text.into(), pattern: None, part_patterns: OnceLock::new() }
    }

    pub(super) fn new(text: &str) -> Result<Self, GlobError> {
        let pattern = is_pattern(text).then(|| MetricPattern::new(text)).transpose()?;
        Ok(Self { pattern, ..Self::name(text) })
    }

    pub(super) fn built_in(text: &str) -> Self {
        Self::new(text).expect("built-in patterns are valid")
    }

    pub(super) const fn is_name(&self) -> bool {
        self.pattern.is_none()
    }

    /// A sort key. The more specific selector has the greater rank.
    pub(super) fn rank(&self) -> (bool, usize) {
        Self::rank_of(&self.text, self.is_name())
    }

    pub(super) fn rank_of(text: &str, is_name: bool) -> (bool, usize) {
        (is_name, text.chars().filter(|c| !matches!(c, '*' | '?')).count())
    }

    pub(super) fn matches(&self, name: MetricName<'_>) -> bool {
        let Some(pattern) = &self.pattern else { return name.is(&self.text) };
        // A wildcard does not match the column `state`; the pattern must name it. That column is
        // 100 for a healthy item, so a threshold on `container:*:*` would otherwise raise an alert
        // for every healthy container.
        pattern.matches(name)
            && (name.column != Some(Column::STATE) || self.parts()[2] == Some(Column::STATE))
    }

    pub(super) fn matches_kind(&self, kind: &str) -> bool {
        match &self.pattern {
            Some(pattern) => pattern.matches_kind(kind),
            None => self.parts()[0] == Some(kind),
        }
    }

    /// Its kind, item and column, as far as it has them.
    fn parts(&self) -> [Option<&str>; 3] {
        let (kind, rest) = self.text.split_once(':').unzip();
        let (item, column) = rest.and_then(|rest| rest.rsplit_once(':')).unzip();
        [kind.or(Some(&self.text)), item.or(rest), column]
    }

    /// The built-in families of metrics that it can match. A family is one metric of a host, or the
    /// same metric of each of its disks, interfaces or sensors.
    pub(super) fn families(&self) -> Vec<&'static Family> {
        if self.is_name() {
            return MetricName::of_resource(&self.text).family().into_iter().collect();
        }
        let [kind, item, column] = self.parts();
        let same_kind = Family::ALL.iter().filter(|family| {
            self.matches_kind(family.kind) && family.item.is_some() == item.is_some()
        });
        let has_column = |family: &&Family| match (column, family.column) {
            (Some(_), Some(column)) => self.part_matches(COLUMN, column),
            (pattern, column) => pattern.is_none() && column.is_none(),
        };
        let families: Vec<_> = same_kind.clone().filter(has_column).collect();
        // If no family has such a column, the second colon may be part of an item's name, as in
        // `network:eth0:*`. That is unlikely after a `*`, as in `disk:*:free`.
        let is_in_item = families.is_empty() && item != Some("*") && !kind.is_some_and(is_pattern);
        if is_in_item {
            same_kind.filter(|family| family.column.is_none()).collect()
        } else {
            families
        }
    }

    /// Whether the selector's first part can be the kind of a collector's list, such as
    /// `container`.
    pub(super) fn has_kind_of_list(&self) -> bool {
        let kind = self.parts()[0].unwrap_or_default();
        (is_pattern(kind) && !self.is_name()) || List::validate_kind(kind).is_ok()
    }

    /// Whether it can match a metric of a list.
    pub(super) fn can_match_columns(&self) -> bool {
        let is_column = |column: &str| is_pattern(column) || CustomMetric::is_name(column);
        self.has_kind_of_list() && self.parts()[2].is_some_and(is_column)
    }

    /// The unit of its column, if it names one that a collector of the tracker reports.
    pub(super) fn unit_of_column(&self) -> Option<&'static str> {
        let [kind, _, column] = self.parts();
        resources_model::metric::unit_of_column(kind?, column?)
    }

    /// If no metric can ever match, returns what to write instead.
    pub(super) fn why_no_metric_matches(&self) -> Option<String> {
        let ([kind, item, _], families) = (self.parts(), self.families());
        let is_about_disks = families.iter().any(|family| family.item == Some("mount_point"));
        let whole_item = self.text.split_once(':').map_or("", |(_, item)| item);
        if is_about_disks && self.is_name() && !is_mount_point(whole_item) {
            return Some("write the mount point as `df` shows it, such as /var".to_owned());
        }
        if item != Some("") && (!families.is_empty() || self.can_match_columns()) {
            return None;
        }
        let same_kind = Family::ALL.iter().filter(|family| Some(family.kind) == kind);
        let examples: Vec<String> = same_kind.map(Family::example).collect();
        Some(match (examples.is_empty(), item) {
            (false, _) => format!("write {}", examples.join(" or ")),
            (true, None) => "write a metric such as cpu_steal, or KIND:ITEM:COLUMN".to_owned(),
            (true, Some(_)) => "a metric of a list is KIND:ITEM:COLUMN, as in container:*:memory; \
                                the states of items have their rules under `states`"
                .to_owned(),
        })
    }

    /// Whether some name probably matches both selectors.
    pub(super) fn overlaps(&self, other: &Self) -> bool {
        let mut parts = self.parts().into_iter().zip(other.parts()).enumerate();
        parts.all(|(at, parts)| match parts {
            (Some(ours), Some(theirs)) => {
                self.part_matches(at, theirs) || other.part_matches(at, ours)
            }
            (ours, theirs) => ours == theirs,
        })
    }

    /// Whether its part at the position `at` equals `text`, or matches it as a pattern.
    fn part_matches(&self, at: usize, text: &str) -> bool {
        let compile = || Box::new(self.parts().map(|part| Glob::new(part?).ok()));
        match &self.part_patterns.get_or_init(compile)[at] {
            Some(glob) => glob.as_str() == text || glob.matches(text),
            None => self.parts()[at] == Some(text),
        }
    }
}

pub(super) fn is_pattern(text: &str) -> bool {
    text.contains(['*', '?', '[', '{'])
}
