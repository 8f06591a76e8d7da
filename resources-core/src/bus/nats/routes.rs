//! Translates a binding pattern into NATS subjects. In a pattern, `#` matches any number of words,
//! at any position. Its NATS counterpart `>` is allowed only at the end. So the subjects may match
//! more than the pattern does, and readers check each routing key against the pattern.

use std::collections::BTreeSet;

use super::subjects::{is_reserved, kind_subject, report_subject};
use crate::bus::topology::Queue;
use crate::bus::{Names, Pattern};
use resources_model::contract::{Kind, Report};

/// A leading `#` is expanded into one subject for each number of words, up to this limit: `#.done`
/// becomes `done`, `*.done`, `*.*.done` and so on. Using the single subject `>` instead would send
/// all of the server's traffic to the listener.
const SPELLED_OUT_WORDS: usize = 16;

/// The subjects in `queue` that `patterns` may match. They stand for the routing keys
/// `<host>.<kind>`, and for the key of the observer's reports.
pub(super) fn queue_subjects(
    names: &Names,
    patterns: &[Pattern],
    queue: Queue,
) -> BTreeSet<String> {
    let mut subjects = BTreeSet::new();
    for words in patterns.iter().filter_map(words) {
        for kind in Kind::ALL.into_iter().filter(|kind| Queue::of(*kind) == queue) {
            let hosts = hosts(&words, kind).into_iter().flat_map(widen);
            subjects.extend(hosts.map(|host| kind_subject(names, kind, &host)));
        }
    }
    if queue == Queue::Alerts && patterns.iter().any(|pattern| pattern.matches(Report::KEY)) {
        subjects.insert(report_subject(names));
    }
    subjects
}

/// The subjects of plain events that `pattern` may match. A plain event is a message with any other
/// routing key, which is also its subject.
pub(super) fn event_subjects(names: &Names, pattern: &Pattern) -> Vec<String> {
    let Some(words) = words(pattern) else { return Vec::new() };
    if Kind::of_key(pattern.as_str()).is_some() || pattern.as_str() == Report::KEY {
        return Vec::new();
    }
    let mut subjects =
        if matches!(words[0], "*" | "#") { spell_out(&words) } else { widen(&words) };
    subjects.retain(|subject| !is_reserved(names, subject));
    subjects
}

/// The words of a pattern; `None` when it matches no subject.
fn words(pattern: &Pattern) -> Option<Vec<&str>> {
    let words: Vec<_> = pattern.as_str().split('.').collect();
    (!words.iter().any(|word| matches!(*word, "" | ">"))).then_some(words)
}

/// The patterns that the host must match so that `words` match the routing key `<host>.<kind>`.
fn hosts<'a>(words: &'a [&'a str], kind: Kind) -> Vec<&'a [&'a str]> {
    match words {
        // A final `#` matches either the end of the host plus the kind, or nothing.
        [before @ .., "#"] => [vec![words], hosts(before, kind)].concat(),
        [before @ .., last] if *last == "*" || *last == kind.as_str() => vec![before],
        _ => Vec::new(),
    }
}

/// Subjects that match at least what `words` match. Everything from the first `#` on becomes `>`.
fn widen(words: &[&str]) -> Vec<String> {
    let (before, rest) = split_at_hash(words);
    let mut subjects = Vec::new();
    if !rest.is_empty() {
        subjects.push([before, &[">"]].concat().join("."));
    }
    if !before.is_empty() && rest.iter().all(|word| *word == "#") {
        subjects.push(before.join("."));
    }
    subjects
}

/// Like [`widen`], but keeps the words after the first `#`, by replacing that `#` with each number
/// of `*` up to [`SPELLED_OUT_WORDS`].
fn spell_out(words: &[&str]) -> Vec<String> {
    let (before, rest) = split_at_hash(words);
    let Some(at) = rest.iter().position(|word| *word != "#") else { return widen(words) };
    let stars = ["*"; SPELLED_OUT_WORDS];
    let mut subjects: Vec<_> = (0..SPELLED_OUT_WORDS)
        .flat_map(|count| widen(&[before, &stars[..count], &rest[at..]].concat()))
        .collect();
    subjects.push([before, &stars, &[">"]].concat().join("."));
    subjects
}

fn split_at_hash<'a>(words: &'a [&'a str]) -> (&'a [&'a str], &'a [&'a str]) {
    words.split_at(words.iter().position(|word| *word == "#").unwrap_or(words.len()))
}

#[cfg(test)]
mod tests;
