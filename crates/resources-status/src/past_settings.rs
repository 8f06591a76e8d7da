//! Remembers the earlier settings of the status pages, so that an edit applies only from its time on.
//! It does no I/O, and the web server stores it between runs.
//!
//! The record follows from comparing the settings with what was last recorded. So it makes no
//! difference whether they were edited in the dashboard or in a file, or an edit was undone.

mod page;

use std::collections::{BTreeMap, BTreeSet};

use resources_model::contract::HostName;
use resources_model::dated::Dated;
use serde::{Deserialize, Serialize};

pub use self::page::{Members, PastPage, ReportMonth};
use crate::defaults::{MAIN_PAGE, MAX_FORMER_DOMAINS, MAX_REMOVED_PAGES};
use crate::file::EntrySource;
use crate::pages::Pages;

/// What a check's settings are now, as far as they decide what a page shows.
#[derive(Debug, Clone, Copy, Default)]
pub struct CheckSettings {
    /// How long an outage must last to be an incident; `None` if no location reports the check.
    pub hold_ms: Option<u64>,
    /// `None` if the check is unknown.
    pub is_paused: Option<bool>,
}

/// The settings of all pages and their checks over time.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PastSettings {
    /// By name, also those that were removed.
    pages: BTreeMap<String, PastPage>,
    /// The checks that any of them shows or has shown.
    checks: BTreeMap<Box<str>, PastCheck>,
    /// Each domain that a further page has or had, with the time at which it was first seen.
    domains: BTreeMap<String, u64>,
}

/// A check keeps its last known settings while its checker is down.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
struct PastCheck {
    holds_ms: Dated<u64>,
    is_paused: bool,
}

impl PastSettings {
    /// Records the settings at `now_ms`, and returns whether that has changed anything.
    /// `may_be_edited` is false if `pages` are those of the last call.
    pub fn record(
        &mut self,
        pages: &Pages,
        may_be_edited: bool,
        settings_of: impl Fn(&str) -> CheckSettings,
        now_ms: u64,
    ) -> bool {
        if may_be_edited {
            let shown = pages.all().iter().flat_map(|page| page.shown()).flat_map(|it| it.0);
            for name in shown.filter_map(EntrySource::check) {
                self.checks.entry(name.into()).or_default();
            }
        }
        let (mut has_new_hold, mut has_new_pause) = (false, false);
        for (name, check) in &mut self.checks {
            let CheckSettings { hold_ms, is_paused } = settings_of(name);
            has_new_hold |= hold_ms.is_some_and(|hold_ms| check.holds_ms.set(hold_ms, now_ms));
            has_new_pause |=
                is_paused.is_some_and(|it| std::mem::replace(&mut check.is_paused, it) != it);
        }
        if !may_be_edited && !has_new_pause {
            return has_new_hold;
        }
        let before = self.clone();
        self.record_pages(pages, now_ms);
        self.record_domains(pages, now_ms);
        has_new_hold || has_new_pause || *self != before
    }

    fn record_pages(&mut self, pages: &Pages, now_ms: u64) {
        for file in pages.all() {
            // A page that is renamed keeps its past. Its former name then counts as removed.
            let is_renamed = |(name, page): &(&String, &PastPage)| {
                page.removed_ms.is_none() && !pages.has(name) && page.is_same(file)
            };
            if self.pages.get(&file.name).is_none_or(|page| page.removed_ms.is_some())
                && let Some((_, former)) = self.pages.iter().find(is_renamed)
            {
                let mut page = former.clone();
                page.replaced_ms =
                    self.pages.get(&file.name).and_then(|it| it.removed_ms).unwrap_or(0);
                self.pages.insert(file.name.clone(), page);
            }
            let is_paused = |source: &EntrySource| is_paused(&self.checks, source);
            self.pages.entry(file.name.clone()).or_default().record(file, is_paused, now_ms);
        }
        for (name, page) in &mut self.pages {
            if pages.all().iter().all(|file| file.name != *name) {
                page.turn_off((!pages.has(name)).then_some(now_ms));
            }
            page.forget_unedited(|source| {
                let check = source.check().and_then(|name| self.checks.get(name));
                check.is_some_and(|it| it.holds_ms.all().len() > 1)
            });
        }
        let mut removed: Vec<u64> = self.pages.values().filter_map(|it| it.removed_ms).collect();
        removed.sort_unstable();
        let oldest_ms = removed.iter().nth_back(MAX_REMOVED_PAGES).map_or(0, |ms| ms + 1);
        self.pages.retain(|_, page| page.removed_ms.is_none_or(|ms| ms >= oldest_ms));
        let sources = self.pages.values().flat_map(PastPage::all_sources);
        let needed: BTreeSet<&str> = sources.filter_map(EntrySource::check).collect();
        self.checks.retain(|name, _| needed.contains(&**name));
    }

    fn record_domains(&mut self, pages: &Pages, now_ms: u64) {
        for (domain, page) in pages.domains() {
            if page == MAIN_PAGE {
                self.domains.remove(domain);
            } else {
                self.domains.entry(domain.clone()).or_insert(now_ms);
            }
        }
        let former = self.domains.iter().filter(|it| !pages.domains().contains_key(it.0));
        let mut former: Vec<_> = former.map(|(domain, ms)| (*ms, domain.clone())).collect();
        former.sort_unstable();
        for (_, domain) in former.iter().rev().skip(MAX_FORMER_DOMAINS) {
            self.domains.remove(domain);
        }
    }

    /// The record of the page `name`; `None` until the page was recorded.
    pub fn page(&self, name: &str) -> Option<&PastPage> {
        self.pages.get(name)
    }

    /// The hold times of `check`; `None` if no location has reported it since a page shows it.
    pub fn holds_ms(&self, check: &str) -> Option<&Dated<u64>> {
        self.checks.get(check).map(|it| &it.holds_ms).filter(|it| it.last().is_some())
    }

    pub fn is_paused(&self, source: &EntrySource) -> bool {
        is_paused(&self.checks, source)
    }

    /// The domains that belong or belonged to a further page.
    pub fn domains(&self) -> BTreeSet<String> {
        self.domains.keys().cloned().collect()
    }

    /// The hosts that entries showed earlier, each with a time at which it had that name.
    pub fn former_hosts(&self) -> Vec<(HostName, u64)> {
        self.pages.values().flat_map(PastPage::former_hosts).collect()
    }

    /// Follows renames and removals. `moved` has those of [`former_hosts`](Self::former_hosts) that
    /// now have another name, or none.
    pub fn move_hosts(&mut self, moved: &BTreeMap<(HostName, u64), Option<HostName>>, now_ms: u64) {
        self.pages.values_mut().for_each(|page| page.move_hosts(moved, now_ms));
    }
}

fn is_paused(checks: &BTreeMap<Box<str>, PastCheck>, source: &EntrySource) -> bool {
    source.check().and_then(|name| checks.get(name)).is_some_and(|check| check.is_paused)
}

#[cfg(test)]
mod tests;
