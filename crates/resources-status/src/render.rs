//! Renders the model as HTML pages, an Atom feed and SVG badges. Every text of the model, and every
//! phrase, passes through [`Escaped`].

pub(super) mod badge;
mod bars;
mod describe;
pub(super) mod feed;
pub(super) mod html;
pub(super) mod report;

use std::fmt::{self, Write as _};

use resources_model::text::is_direction_mark;
use resources_model::uptime::Period;

/// The period of bars and badges when the URL names none.
pub const DEFAULT_PERIOD: Period = Period::Month;

/// Displays a text escaped for HTML, XML or SVG, as content or in a quoted attribute.
struct Escaped<'a>(&'a str);

impl fmt::Display for Escaped<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.chars().try_for_each(|character| match character {
            '&' => f.write_str("&amp;"),
            '<' => f.write_str("&lt;"),
            '>' => f.write_str("&gt;"),
            '"' => f.write_str("&quot;"),
            '\'' => f.write_str("&#39;"),
            '\n' => f.write_char('\n'),
            // These characters make a whole XML document invalid, even as character references.
            '\u{fffe}' | '\u{ffff}' => f.write_char(' '),
            other if other.is_control() => f.write_char(' '),
            other if is_direction_mark(other) => Ok(()),
            other => f.write_char(other),
        })
    }
}

/// A page with only the `message` of an error. It is the same for every status page and for none, so
/// it has no title, style or language of theirs.
pub fn error_page(message: &str) -> String {
    let (first, rest) = message.split_at_checked(1).unwrap_or(("", message));
    let sentence = first.to_uppercase() + rest;
    format!(
        r#"<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>Not available</title>
<h1>Not available</h1>
<p>{}.</p>
</html>
"#,
        Escaped(&sentence)
    )
}

#[cfg(test)]
mod tests;
