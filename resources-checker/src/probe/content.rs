//! Checks a response body against the keys `contains`, `lacks`, `matches` and `json`.

use std::sync::Arc;

use resources_model::quantity::size;
use resources_model::text::without_mark;
use serde_json::Value;

use super::expectation::{Mismatch, Pattern};
use super::json::Field;
use super::trace::unknown;
use crate::outcome::Status;

/// A longer body is searched on another thread, so that it delays no other check.
const SHORT_BYTES: usize = 8 * 1024;

#[derive(PartialEq)]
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

    pub(super) fn awaits_text(&self) -> bool {
        !self.contains.is_empty() || !self.matches.is_empty()
    }

    pub(super) fn describe(&self) -> impl Iterator<Item = String> {
        let contains = self.contains.iter().map(|text| format!("the text {text:?}"));
        let lacks = self.lacks.iter().map(|text| format!("not the text {text:?}"));
        let matches = self.matches.iter().map(|it| format!("a match of {:?}", it.0.as_str()));
        let fields = self.fields.iter().map(|field| format!("JSON with {field}"));
        contains.chain(lacks).chain(matches).chain(fields)
    }

    /// Checks `body`, and returns it with the first unmet expectation. `is_cut` means that the body
    /// was truncated at the size limit.
    pub(super) async fn examine(
        self: &Arc<Self>,
        body: Vec<u8>,
        is_cut: bool,
    ) -> Result<(Vec<u8>, Option<Mismatch>), Status> {
        let (content, is_short) = (Arc::clone(self), body.len() <= SHORT_BYTES);
        let examine = move || {
            let mismatch = content.mismatch(&body, is_cut);
            (body, mismatch)
        };
        if is_short {
            return Ok(examine());
        }
        let examined = tokio::task::spawn_blocking(examine).await;
        examined.map_err(|_| unknown("the search in the body was aborted"))
    }

    /// Tests the body for expected and forbidden keywords, then for patterns and JSON conditions.
    pub(super) fn mismatch(&self, body: &[u8], is_cut: bool) -> Option<Mismatch> {
        let text = String::from_utf8_lossy(body);
        let mismatch =
            |cause: &str, step, is_final| Some(Mismatch { cause: cause.into(), step, is_final });
        if let Some(found) = self.lacks.iter().find(|it| text.contains(&***it)) {
            return mismatch(
                "forbidden text found",
                format!("the response contains the text {found:?}"),
                true,
            );
        }
        let absent = self.contains.iter().find(|it| !text.contains(&***it));
        let absent = absent.map(|it| format!("the response lacks the text {it:?}")).or_else(|| {
            let pattern = self.matches.iter().find(|it| !it.0.is_match(&text))?;
            Some(format!("the response does not match {:?}", pattern.0.as_str()))
        });
        match (absent, is_cut) {
            (Some(step), false) => return mismatch("text missing", step, false),
            (Some(step), true) => {
                return mismatch(
                    &format!("text missing in the first {}", self.limit()),
                    step,
                    true,
                );
            }
            (None, true) if !self.lacks.is_empty() || !self.fields.is_empty() => {
                let step = "`lacks` and `json` need the whole body; raise `max_body`".to_owned();
                return mismatch(&format!("body larger than {}", self.limit()), step, true);
            }
            (None, _) if self.fields.is_empty() => return None,
            (None, _) => {}
        }
        let json: Value = match serde_json::from_slice(without_mark(body)) {
            Ok(json) => json,
            Err(error) => {
                let step = format!("the JSON is invalid at line {} of the body", error.line());
                return mismatch("body is not JSON", step, true);
            }
        };
        self.fields.iter().find_map(|field| field.mismatch(&json))
    }

    fn limit(&self) -> String {
        size(self.max_bytes as u64)
    }
}
