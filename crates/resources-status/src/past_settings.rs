//! Remembers the earlier settings of the status pages, so that an edit applies only from its time on.
//! It does no I/O, and the web server stores it between runs.
//!
//! The record follows from comparing the settings with what was last recorded. So it makes no
//! difference whether they were edited in the dashboard or in a file, or an edit was undone.

mod page;

use std::collections::{BTreeMap, BTreeSet};

use resources_model::dated::Dated;
use serde::{Deserialize, Serialize};

pub use self::page::{HostMove, HostMoves, Members, PastPage, ReportMonth, ShownHost};
use crate::defaults::{MAIN_PAGE, MAX_FORMER_DOMAINS, MAX_REMOVED_PAGES};
use crate::file::{EntrySource, StatusFile};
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
    pages: BTreeMap<String, PastPage>,
    /// The pages that an undo may bring back, latest first.
    removed: Vec<RemovedPage>,
    /// The checks that any of them shows or has shown.
    checks: BTreeMap<Box<str>, PastCheck>,
    /// Each domain that a further page has or had, with the time at which it was first seen.
    domains: BTreeMap<String, u64>,
    /// Whether it was stored by a version without a record of closed pages, which omits this field.
    #[serde(default = "is_omitted")]
    pub(crate) is_from_before_upgrade: bool,
    /// Whether this process has recorded any settings.
    #[serde(skip)]
    has_recorded: bool,
}

const fn is_omitted() -> bool {
    true
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
struct RemovedPage {
    name: String,
    at_ms: u64,
    /// `None` once it has returned, perhaps under another name.
    page: Option<PastPage>,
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
        let is_start = !std::mem::replace(&mut self.has_recorded, true);
        let before = self.clone();
        self.is_from_before_upgrade = false;
        self.record_removals(pages, is_start, now_ms);
        self.record_pages(pages, is_start, now_ms);
        self.record_domains(pages, now_ms);
        has_new_hold || has_new_pause || *self != before
    }

    fn record_removals(&mut self, pages: &Pages, is_start: bool, now_ms: u64) {
        let is_gone = |name: &String, page: &mut PastPage| {
            !pages.has(name) || pages.get(name).is_some_and(|file| page.is_given_away(file))
        };
        for (name, mut page) in self.pages.extract_if(.., is_gone) {
            // At the start, a page may be missing only because an edit has broken its file.
            page.identity.title.take_if(|_| is_start && !pages.has(&name));
            page.turn_off();
            self.removed.insert(0, RemovedPage { name, at_ms: now_ms, page: Some(page) });
        }
        self.removed.truncate(MAX_REMOVED_PAGES);
    }

    /// The record for `file`, which was not among the pages: that of the same page if it was removed,
    /// or has just lost another name, and otherwise a new one.
    fn find_past(&mut self, file: &StatusFile, now_ms: u64) -> PastPage {
        let candidates =
            self.removed.iter_mut().filter(|it| it.name == file.name || it.at_ms == now_ms);
        let found =
            candidates.map(|it| &mut it.page).find_map(|it| it.take_if(|it| it.is_same(file)));
        let replaced = self.removed.iter().find(|it| it.name == file.name);
        found.unwrap_or_else(|| PastPage::new(&file.name, replaced.map_or(0, |it| it.at_ms)))
    }

    fn all_pages(&self) -> impl Iterator<Item = &PastPage> {
        self.pages.values().chain(self.removed.iter().flat_map(|it| &it.page))
    }

    fn record_pages(&mut self, pages: &Pages, is_start: bool, now_ms: u64) {
        for file in pages.all() {
            let mut page =
                self.pages.remove(&file.name).unwrap_or_else(|| self.find_past(file, now_ms));
            page.record(file, |source| self.is_paused(source), now_ms);
            self.pages.insert(file.name.clone(), page);
        }
        // A page that is added without entries is new, as an undo would bring those back too. One
        // that was missing at a start may still get them back from a broken file.
        let latest: BTreeMap<_, _> = self.removed.iter().rev().map(|it| (&it.name, it)).collect();
        for (name, RemovedPage { at_ms, page, .. }) in latest {
            if pages.has(name) && page.as_ref().is_none_or(|it| it.identity.title.is_some()) {
                self.pages.entry(name.clone()).or_insert_with(|| PastPage::new(name, *at_ms));
            }
        }
        self.pages.iter_mut().filter(|it| pages.get(it.0).is_none()).for_each(|it| it.1.turn_off());
        // At the start, an entry may be missing only because an edit has broken its file.
        let removed = self.removed.iter_mut().flat_map(|it| &mut it.page);
        for page in self.pages.values_mut().chain(removed).filter(|_| !is_start) {
            page.forget_unedited(|source| {
                let check = source.check().and_then(|name| self.checks.get(name));
                check.is_some_and(|it| it.holds_ms.all().len() > 1)
            });
        }
        let sources = self.all_pages().flat_map(PastPage::all_sources);
        let needed: BTreeSet<Box<str>> =
            sources.filter_map(EntrySource::check).map(Into::into).collect();
        self.checks.retain(|name, _| needed.contains(name));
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

    /// The names of the pages that last had a secret link, also of those that were missing at a start.
    pub(crate) fn linked_pages(&self) -> BTreeSet<String> {
        let removed = self.removed.iter().filter_map(|it| Some((&it.name, it.page.as_ref()?)));
        let missing = removed.filter(|(_, page)| page.identity.title.is_none());
        let latest: BTreeMap<_, _> = missing.rev().chain(&self.pages).collect();
        let linked = latest.into_iter().filter(|(_, page)| page.identity.secret.is_some());
        linked.map(|(name, _)| name.clone()).collect()
    }

    /// The hold times of `check`; `None` if no location has reported it since a page shows it.
    pub fn holds_ms(&self, check: &str) -> Option<&Dated<u64>> {
        self.checks.get(check).map(|it| &it.holds_ms).filter(|it| it.last().is_some())
    }

    pub fn is_paused(&self, source: &EntrySource) -> bool {
        source.check().and_then(|name| self.checks.get(name)).is_some_and(|check| check.is_paused)
    }

    /// The domains that belong or belonged to a further page.
    pub fn domains(&self) -> BTreeSet<String> {
        self.domains.keys().cloned().collect()
    }

    /// The hosts that entries show or have shown.
    pub fn hosts(&self) -> BTreeSet<ShownHost> {
        self.all_pages().flat_map(PastPage::hosts).collect()
    }

    /// Follows the renames and removals of [`hosts`](Self::hosts).
    pub fn move_hosts(&mut self, moves: &HostMoves) {
        let removed = self.removed.iter_mut().flat_map(|it| &mut it.page);
        self.pages.values_mut().chain(removed).for_each(|page| page.move_hosts(moves));
    }
}

#[cfg(test)]
mod tests;
