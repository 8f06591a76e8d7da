//! Decides which lists a sample carries, based on what was last sent for each kind of list, such as
//! `container`. A kind ends when its source no longer reports it, and the hub is then sent a last
//! list that says so. This module uses no threads and reads no clock.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::time::{Duration, Instant};

use resources_model::contract::{List, repair_items};

/// Even an unchanged list is sent again after this time, for hub services that have just started.
const MAX_PAUSE: Duration = Duration::from_secs(60);

/// The kinds of lists that this tracker has sent and not yet ended.
#[derive(Debug, Default)]
pub(super) struct Kinds {
    known: Vec<Kind>,
    /// The lists for the next sample.
    due: Vec<List>,
}

#[derive(Debug)]
struct Kind {
    /// The index of the source that reports this kind.
    source: usize,
    /// The last list, without items.
    outline: List,
    /// When the list was last sent, and the hash of its items then.
    sent: Option<(Instant, u64)>,
    /// The key of the last logged problem, so that it is logged only once.
    problem: Option<String>,
}

impl Kinds {
    /// Takes the current lists of `source`, which is read every `period`. Kinds that are missing
    /// from them have ended.
    pub(super) fn update(
        &mut self,
        source: usize,
        mut lists: Vec<List>,
        period: Duration,
        now: Instant,
    ) {
        self.reject_invalid_kinds(source, &mut lists);
        let is_gone =
            |kind: &mut Kind| kind.source == source && !has_kind(&lists, &kind.outline.kind);
        for mut kind in self.known.extract_if(.., is_gone) {
            kind.outline.error = None;
            kind.outline.ended = true;
            self.due.push(kind.outline);
        }
        for list in lists {
            self.queue_if_due(source, list, period, now);
        }
    }

    /// The last lists of `source`, without items.
    pub(super) fn outlines(&self, source: usize) -> Vec<List> {
        let kinds = self.known.iter().filter(|kind| kind.source == source);
        kinds.map(|kind| kind.outline.clone()).collect()
    }

    /// Ends a kind that an earlier run of the tracker may have sent.
    pub(super) fn end(&mut self, mut outline: List) {
        outline.ended = true;
        self.due.push(outline);
    }

    /// Makes each kind due at its next reading.
    pub(super) fn send_again(&mut self) {
        self.known.iter_mut().for_each(|kind| kind.sent = None);
    }

    /// Takes the lists for a sample. Lists beyond the maximum number per sample wait for the next
    /// one.
    pub(super) fn take_due(&mut self) -> Vec<List> {
        let rest = self.due.split_off(self.due.len().min(List::MAX_LISTS));
        std::mem::replace(&mut self.due, rest)
    }

    /// Removes the lists whose kind is invalid or already taken, and those beyond the maximum
    /// number of kinds. Adds the list `invalid`, whose error names the first removed list.
    fn reject_invalid_kinds(&self, source: usize, lists: &mut Vec<List>) {
        let others = || self.known.iter().filter(|kind| kind.source != source);
        let is_taken = |name: &str| others().any(|kind| &*kind.outline.kind == name);
        // One slot stays free for the list `invalid`.
        let capacity = (List::MAX_LISTS - 1).saturating_sub(others().count());
        let mut error = None;
        for list in std::mem::take(lists) {
            let kind = &*list.kind;
            let reason = match List::validate_kind(kind) {
                Err(reason) => reason.to_string(),
                Ok(()) if is_taken(kind) || has_kind(lists, kind) => {
                    format!("two lists have the kind `{kind}`; give one of them another kind")
                }
                Ok(()) if lists.len() >= capacity => {
                    format!("the list `{kind}` is left out: a host has at most 47 kinds; join some")
                }
                Ok(()) => {
                    lists.push(list);
                    continue;
                }
            };
            error.get_or_insert(reason);
        }
        if let Some(error) = error.filter(|_| !is_taken(List::INVALID)) {
            lists.retain(|list| &*list.kind != List::INVALID);
            lists.push(List::new(List::INVALID, 60_000).with_error(&error));
        }
    }

    fn queue_if_due(&mut self, source: usize, mut list: List, period: Duration, now: Instant) {
        let period_ms = period.as_millis().try_into().unwrap_or(u64::MAX);
        list.every_ms = list.every_ms.max(period_ms).min(List::MAX_PERIOD_MS);
        let error = repair(&mut list);
        let hash = hash_of_items(&list);
        let items = std::mem::take(&mut list.items);
        let at = self.known.iter().position(|kind| kind.outline.kind == list.kind);
        let at = at.unwrap_or_else(|| {
            self.known.push(Kind { source, outline: list.clone(), sent: None, problem: None });
            self.known.len() - 1
        });
        let kind = &mut self.known[at];
        kind.log(list.error.as_deref().map(str::to_owned).or(error));
        let pause = Duration::from_millis(list.every_ms).min(MAX_PAUSE);
        // `pause` is the longest allowed time between two lists of this kind. An unchanged list
        // need not be sent now if the next reading, one `period` from now, is still within that
        // time.
        let can_wait = kind.sent.is_some_and(|(sent, hash_sent)| {
            hash == hash_sent && now.saturating_duration_since(sent) + period <= pause
        });
        if can_wait && kind.outline == list {
            return;
        }
        kind.sent = Some((now, hash));
        kind.outline.clone_from(&list);
        list.items = items;
        self.due.retain(|other| other.kind != list.kind);
        self.due.push(list);
    }
}

impl Kind {
    /// Logs `problem` if it differs from the last one.
    fn log(&mut self, problem: Option<String>) {
        let kind = &*self.outline.kind;
        let key = problem.as_deref().map(resources_service::failure_key);
        match &problem {
            _ if key == self.problem => return,
            Some(problem) => tracing::warn!(kind, "the list {kind} is not complete: {problem}"),
            None => tracing::info!(kind, "the list {kind} is complete again"),
        }
        self.problem = key;
    }
}

/// Makes `list` pass the validation that the hub applies. Its kind and period must already be
/// valid. Returns the first error in an item. If the list's own fields are invalid, it is replaced
/// by a list with that error.
fn repair(list: &mut List) -> Option<String> {
    let error = repair_items(list).unwrap_or_else(|error| {
        *list = List::new(&list.kind, list.every_ms).with_error(&error.to_string());
        None
    });
    error.map(|error| error.to_string())
}

fn has_kind(lists: &[List], kind: &str) -> bool {
    lists.iter().any(|list| &*list.kind == kind)
}

/// A hash that changes when an item is added or removed, or its state, text, problem or values
/// change.
fn hash_of_items(list: &List) -> u64 {
    let mut hasher = DefaultHasher::new();
    for item in &list.items {
        (&item.name, item.state, &item.text, &item.problem, item.severity, item.log_lines.lines())
            .hash(&mut hasher);
        item.values.iter().for_each(|value| value.map(f64::to_bits).hash(&mut hasher));
    }
    hasher.finish()
}
