//! Turns the body of a ping into the job's output: its last lines, as plain text. It does no I/O.

use std::collections::VecDeque;

use resources_model::jobs::{MAX_OUTPUT_BYTES, Output, TOKEN_LENGTH};
use resources_model::text::charset::{self, UTF_8, UTF_16BE, UTF_16LE};
use resources_model::text::{plain_output, utf8_or_latin1};

/// How much of a body is kept. It is several times the output, as UTF-16 and colours take room.
const KEPT_BYTES: usize = 64 * 1024;

/// How many bytes at the start of a body show its charset.
const START_BYTES: usize = 4;

/// The last bytes of a body.
#[derive(Default)]
pub(crate) struct BodyEnd {
    start: Vec<u8>,
    end: VecDeque<u8>,
    is_cut: bool,
}

impl BodyEnd {
    pub(crate) fn push(&mut self, bytes: &[u8]) {
        self.start.extend(bytes.iter().take(START_BYTES - self.start.len()));
        self.end.extend(bytes);
        // Drop an even number of bytes, so that UTF-16 stays aligned.
        let excess = self.end.len().saturating_sub(KEPT_BYTES) & !1;
        self.end.drain(..excess);
        self.is_cut |= excess > 0;
    }

    /// Decodes the bytes; `None` if there is no body.
    pub(super) fn into_text(self, content_type: &[u8]) -> Option<String> {
        let declared = match *self.start {
            [] => return None,
            // Windows programs write UTF-16 to a pipe without a byte order mark.
            [1..=0xff, 0, 1..=0xff, 0] => Some(UTF_16LE),
            _ => charset::declared(&self.start, content_type).filter(|it| *it != UTF_8),
        };
        let mut bytes = Vec::from(self.end);
        if self.is_cut && declared.is_none_or(|it| it != UTF_16LE && it != UTF_16BE) {
            // Skip the rest of a UTF-8 character, which would make the text seem to be no UTF-8.
            bytes.drain(..bytes.iter().take(3).take_while(|it| matches!(it, 0x80..0xc0)).count());
        }
        let bytes = charset::to_utf8(bytes, declared, self.is_cut);
        // The cut may have gone through the token, whose rest would then not be masked.
        let skipped = if self.is_cut { *TOKEN_LENGTH.end() } else { 0 };
        Some(utf8_or_latin1(&bytes).trim_start_matches('\u{feff}').chars().skip(skipped).collect())
    }
}

/// The end of `text` as plain lines. The token is masked, because verbose clients print it.
pub(super) fn of(text: &str, token: &str) -> Option<Output> {
    // Mask twice, as an escape character may take the token's first letter, or a colour split it.
    let masked = |text: &str| text.replace(token, &"*".repeat(token.len()));
    let text = masked(&plain_output(&masked(text)));
    let text = text.trim_end();
    let end = &text[text.ceil_char_boundary(text.len().saturating_sub(MAX_OUTPUT_BYTES))..];
    (!end.is_empty()).then(|| Output(end.into()))
}

#[cfg(test)]
mod tests;
