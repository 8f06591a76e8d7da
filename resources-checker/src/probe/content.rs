//! Checks a response body against the keys `contains`, `lacks`, `matches` and `json`.

use std::sync::Arc;

use resources_model::quantity::size;

use super::budget::Lease;
use super::expectation::{Mismatch, Pattern, quoted};
use super::json::{Field, document};
use super::trace::unknown;
use crate::outcome::Status;

/// A longer body is searched on another thread, so that it delays no other check.
const SHORT_BYTES: usize = 8 * 1024;

/// One byte of a body becomes at most this many in UTF-8.
pub(crate) const DECODED_FACTOR: usize = 3;

#[derive(Default, PartialEq)]
pub(crate) struct Content {
    pub(crate) contains: Box<[Box<str>]>,
    pub(crate) lacks: Box<[Box<str>]>,
    pub(crate) matches: Box<[Pattern]>,
    pub(crate) fields: Box<[Field]>,
    /// The maximum number of bytes that are read.
    pub(crate) max_bytes: usize,
}

impl Content {
    pub(crate) fn is_examined(&self) -> bool {
        self.awaits_text() || !self.lacks.is_empty() || !self.fields.is_empty()
    }

    pub(crate) fn awaits_text(&self) -> bool {
        !self.contains.is_empty() || !self.matches.is_empty()
    }

    pub(crate) fn describe(&self) -> impl Iterator<Item = String> {
        let contains = self.contains.iter().map(|text| format!("the text {text:?}"));
        let lacks = self.lacks.iter().map(|text| format!("not the text {text:?}"));
        let matches = self.matches.iter().map(|it| format!("a match of {:?}", it.0));
        let fields = self.fields.iter().map(|field| format!("JSON with {field}"));
        contains.chain(lacks).chain(matches).chain(fields)
    }

    /// Whether `body` is examined so quickly that this needs no other thread.
    pub(crate) fn is_quick(&self, body: &[u8]) -> bool {
        body.len() <= SHORT_BYTES && self.matches.is_empty() && self.fields.is_empty()
    }

    /// Returns the first expectation that `body` does not meet. `is_cut` means that the body was
    /// truncated at the size limit.
    pub(crate) fn mismatch(
        &self,
        body: &[u8],
        is_cut: bool,
        lease: &Lease,
    ) -> Result<Option<Mismatch>, Status> {
        match str::from_utf8(body) {
            Ok(text) => self.mismatch_in(text, is_cut, lease),
            Err(_) => lease.during(DECODED_FACTOR * body.len(), || {
                self.mismatch_in(&String::from_utf8_lossy(body), is_cut, lease)
            })?,
        }
    }

    /// Tests `text` for expected and forbidden keywords, then for patterns and JSON conditions.
    fn mismatch_in(
        &self,
        text: &str,
        is_cut: bool,
        lease: &Lease,
    ) -> Result<Option<Mismatch>, Status> {
        let mismatch = |cause: &str, step, is_final| {
            Ok(Some(Mismatch { cause: cause.into(), step, is_final }))
        };
        if let Some(found) = self.lacks.iter().find(|it| text.contains(&***it)) {
            return mismatch(
                &format!("the forbidden text {} was found", quoted(found)),
                format!("the response contains the text {found:?}"),
                true,
            );
        }
        let absent = self.contains.iter().find(|it| !text.contains(&***it));
        let mut absent = absent.map(|it| ("the text", it));
        for pattern in &self.matches {
            if absent.is_none() && !pattern.is_match(text, lease)? {
                absent = Some(("a match of", &pattern.0));
            }
        }
        match (absent, is_cut) {
            (Some((kind, wanted)), _) => {
                let part =
                    if is_cut { format!(" in the first {}", self.limit()) } else { String::new() };
                let cause = format!("{kind} {} is missing{part}", quoted(wanted));
                return mismatch(&cause, format!("the response lacks {kind} {wanted:?}"), is_cut);
            }
            (None, true) if !self.lacks.is_empty() || !self.fields.is_empty() => {
                let step = "`lacks` and `json` need the whole body; raise `max_body`".to_owned();
                return mismatch(&format!("the body is larger than {}", self.limit()), step, true);
            }
            (None, _) if self.fields.is_empty() => return Ok(None),
            (None, _) => {}
        }
        let json = text.strip_prefix('\u{feff}').unwrap_or(text);
        lease.during(document::MEMORY_FACTOR * json.len(), || {
            if let Err(error) = document::validate(json) {
                let step = format!("the JSON is invalid at line {} of the body", error.line());
                return mismatch("the body is not JSON", step, true);
            }
            let mut results = self.fields.iter().map(|field| field.mismatch(json.trim(), lease));
            results.find_map(Result::transpose).transpose()
        })?
    }

    fn limit(&self) -> String {
        size(self.max_bytes as u64)
    }
}

/// Runs `work` on another thread, unless it `is_quick`. That thread keeps the lease, because it
/// continues if the attempt times out.
pub(crate) async fn search<T: Send + 'static>(
    is_quick: bool,
    lease: &Arc<Lease>,
    work: impl FnOnce(&Lease) -> Result<T, Status> + Send + 'static,
) -> Result<T, Status> {
    if is_quick {
        return work(lease);
    }
    let lease = Arc::clone(lease);
    let result = tokio::task::spawn_blocking(move || work(&lease)).await;
    result.map_err(|_| unknown("the search in the body was aborted"))?
}
