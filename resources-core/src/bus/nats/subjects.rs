//! Translates routing keys to NATS subjects and back, and names the streams and consumers.
//!
//! The key `<host>.<kind>` becomes `<exchange>.<kind>.<host>`, because a stream cannot select
//! subjects by their last word. Any other event (a *plain event*) uses its key as its subject, so
//! that every NATS client can send and read it.

use crate::bus::topology::Queue;
use crate::bus::{ListenerName, Names};
use resources_model::contract::{Kind, Report};

/// The words that follow the exchange in our subjects, apart from the message kinds.
const REPORT: &str = "report";
const REJECTED: &str = "rejected";
const COPY: &str = "on";

/// The prefixes of the server's own subjects and of reply subjects.
const SYSTEM_PREFIXES: [&str; 4] = ["$", "_INBOX", "_R_", "_GR_"];

impl Names {
    /// The subject of the routing key `key` over NATS; `None` for a key that is reserved there.
    #[must_use]
    pub fn subject(&self, key: &str) -> Option<String> {
        subject_of(self, key)
    }
}

/// The subject of `key`; `None` when NATS would read it as a wildcard, as a request to the server,
/// or as another key.
pub(super) fn subject_of(names: &Names, key: &str) -> Option<String> {
    if key.split('.').any(|word| word == ">") {
        return None;
    }
    match (Kind::of_key(key), key.rsplit_once('.')) {
        (Some(kind), Some((host, _))) => Some(kind_subject(names, kind, host)),
        _ if key == Report::KEY => Some(report_subject(names)),
        _ => (!is_reserved(names, key)).then(|| key.to_owned()),
    }
}

/// Whether `key` belongs to a plain event. Unlike our own messages, a plain event need not be
/// stored in any stream.
pub(super) fn is_plain(key: &str) -> bool {
    Kind::of_key(key).is_none() && key != Report::KEY
}

/// Whether `subject` begins with a prefix that the server or our own messages use.
pub(super) fn is_reserved(names: &Names, subject: &str) -> bool {
    let is_ours = |word| kind_named(word).is_some() || [REPORT, REJECTED, COPY].contains(&word);
    SYSTEM_PREFIXES.iter().any(|prefix| subject.starts_with(prefix))
        || split(names, subject).is_some_and(|(word, _)| is_ours(word))
}

/// The key that was published as `subject`; `None` when no key has this subject.
pub(super) fn published_key(names: &Names, subject: &str) -> Option<Box<str>> {
    match split(names, subject) {
        Some((REPORT, "")) => Some(Report::KEY.into()),
        Some((word, host)) if !host.is_empty() && kind_named(word).is_some() => {
            Some([host, ".", word].concat().into())
        }
        _ => (is_plain(subject) && !is_reserved(names, subject)).then(|| subject.into()),
    }
}

/// The key of a message that a stream has under `subject`.
pub(super) fn stored_key(names: &Names, subject: &str) -> Box<str> {
    match split(names, subject) {
        Some((REJECTED, key)) => key.into(),
        Some((COPY, rest)) => rest.split_once('.').map_or(rest, |(_, key)| key).into(),
        _ => published_key(names, subject).unwrap_or_else(|| subject.into()),
    }
}

/// Splits a subject of ours into the word after the exchange, and the rest.
fn split<'a>(names: &Names, subject: &'a str) -> Option<(&'a str, &'a str)> {
    let rest = subject.strip_prefix(names.exchange())?.strip_prefix('.')?;
    Some(rest.split_once('.').unwrap_or((rest, "")))
}

fn kind_named(word: &str) -> Option<Kind> {
    Kind::ALL.into_iter().find(|kind| kind.as_str() == word)
}

pub(super) fn kind_subject(names: &Names, kind: Kind, host: &str) -> String {
    [names.exchange(), ".", kind.as_str(), ".", host].concat()
}

pub(super) fn report_subject(names: &Names) -> String {
    format!("{}.{REPORT}", names.exchange())
}

/// Whether this character makes a subject unreadable for the client library, which splits at all
/// white space and needs UTF-8.
pub(super) fn breaks_subject(character: char) -> bool {
    character.is_whitespace() || character == char::REPLACEMENT_CHARACTER
}

/// The subject for a rejected message with `key`. The key is not validated, so it may contain
/// wildcards, empty words or white space. These are replaced with `_`.
pub(super) fn rejected_subject(names: &Names, key: &str) -> String {
    let key = key.replace(breaks_subject, "_");
    let words = key.split('.').map(|word| if matches!(word, "" | "*" | ">") { "_" } else { word });
    format!("{}.{REJECTED}.{}", names.exchange(), words.collect::<Vec<_>>().join("."))
}

/// The subject under which an event is stored for one named listener, if no stream can store the
/// event under its own subject (see the module `listener`).
pub(super) fn copy_subject(names: &Names, listener: &str, key: &str) -> String {
    format!("{}.{COPY}.{}.{key}", names.exchange(), one_word(listener))
}

/// The name of a named listener's consumers.
pub(super) fn consumer_name(listener: &ListenerName) -> String {
    format!("on_{}", one_word(listener.as_str()))
}

/// Makes `name` one word of a subject, as stream and consumer names must be. The result is
/// unambiguous, because exchange and listener names cannot contain `~`.
fn one_word(name: &str) -> String {
    name.replace('.', "~")
}

/// One of our streams.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Stream {
    Common(Queue),
    /// Plain events, for named listeners.
    Events,
}

impl Stream {
    pub(super) const MEASURES: Self = Self::Common(Queue::Measures);
    pub(super) const ANALYSES: Self = Self::Common(Queue::Analyses);
    pub(super) const ALERTS: Self = Self::Common(Queue::Alerts);
    pub(super) const REJECTED: Self = Self::Common(Queue::Rejected);

    /// All streams, in the order in which they are created. The stream of measures is last, so that
    /// the server accepts measures only if it had space for all other streams.
    pub(super) const ALL: [Self; 5] =
        [Self::REJECTED, Self::Events, Self::ALERTS, Self::ANALYSES, Self::MEASURES];

    pub(super) fn name(self, names: &Names) -> String {
        let word = match self {
            Self::MEASURES => "measures",
            Self::ANALYSES => "analyses",
            Self::ALERTS => "alerts",
            Self::REJECTED => "rejected",
            Self::Events => "events",
        };
        format!("{}_{word}", one_word(names.exchange()))
    }

    /// The subjects with which the stream is created.
    pub(super) fn subjects(self, names: &Names) -> Vec<String> {
        let all_behind = |word| vec![format!("{}.{word}.>", names.exchange())];
        match self {
            Self::REJECTED => all_behind(REJECTED),
            Self::Events => all_behind(COPY),
            Self::Common(queue) => {
                let kinds = Kind::ALL.into_iter().filter(|kind| Queue::of(*kind) == queue);
                let report = (queue == Queue::Alerts).then(|| report_subject(names));
                kinds.map(|kind| kind_subject(names, kind, ">")).chain(report).collect()
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_comes_back_from_its_subject() {
        let names = Names::default();
        for (key, subject) in [
            ("web-1.example.com.measure", "resources.measure.web-1.example.com"),
            ("measure.analysis", "resources.analysis.measure"),
            ("resources.observer.report", "resources.report"),
            ("terminator_detected", "terminator_detected"),
            ("resources.backup.done", "resources.backup.done"),
        ] {
            assert_eq!(subject_of(&names, key).as_deref(), Some(subject));
            assert_eq!(published_key(&names, subject).as_deref(), Some(key));
            for stored in
                [subject, &rejected_subject(&names, key), &copy_subject(&names, "a.b", key)]
            {
                assert_eq!(&*stored_key(&names, stored), key);
            }
        }
    }

    #[test]
    fn no_key_becomes_a_server_request_or_the_subject_of_another_key() {
        let names = Names::default();
        for key in [
            "$JS.API.STREAM.DELETE.resources_measures",
            "_INBOX_tracker.x.1",
            "resources.measure.web",
            "resources.rejected.x",
            "resources.on.pager.x",
            "resources.report",
            "a.>",
            ">.measure",
        ] {
            assert_eq!(subject_of(&names, key), None, "{key}");
        }
        for subject in ["$JS.ACK.x", "_R_.a.b", "resources.on.pager.x", "web.measure"] {
            assert_eq!(published_key(&names, subject), None, "{subject}");
        }
    }
}
