//! Carries the environment variables in a Gatus configuration over to the checks file.
//!
//! Gatus substitutes the variables before it parses the YAML. The import never reads their values.
//! Instead it marks each variable at that same step, and later writes it as `{ env = "NAME" }`,
//! which the checker reads when it runs.

use crate::draft::Draft;
use crate::value::Value;

/// The private-use characters that enclose the name of a marked environment variable.
pub(super) const BEGIN: char = '\u{e000}';
const END: char = '\u{e001}';

/// Marks `$NAME`, `${NAME}` and the `${NAME:-default}` of templates, and turns `$$` into `$`.
pub(super) fn mark(mut text: &str) -> String {
    let is_in_name = |character: char| character.is_ascii_alphanumeric() || character == '_';
    let mut marked = String::with_capacity(text.len());
    while let Some((before, rest)) = text.split_once('$') {
        marked += before;
        let inner = rest.strip_prefix('{').unwrap_or(rest);
        let (name, after) = inner.split_at(inner.find(|it| !is_in_name(it)).unwrap_or(inner.len()));
        let after = match after.strip_prefix(':') {
            _ if inner.len() == rest.len() => Some(after),
            Some(default) => {
                default.trim_start_matches(|it| !"}\n$".contains(it)).strip_prefix('}')
            }
            None => after.strip_prefix('}'),
        };
        if let Some(after) = after.filter(|_| !name.is_empty()) {
            marked += &format!("{BEGIN}{name}{END}");
            text = after;
        } else {
            marked.push('$');
            text = rest.strip_prefix('$').unwrap_or(rest);
        }
    }
    marked + text
}

pub(super) fn has_variable(text: &str) -> bool {
    text.contains(BEGIN)
}

pub(super) fn begins_with_variable(text: &str) -> bool {
    text.starts_with(BEGIN)
}

/// Turns the marks in `text` back into `${NAME}`.
pub(super) fn shown(text: &str) -> String {
    text.replace(BEGIN, "${").replace(END, "}")
}

pub(super) fn set_url(draft: &mut Draft, url: &str) {
    let stand_in = match url.split_once("://") {
        Some((scheme @ ("tcp" | "tls"), _)) => format!("{scheme}://localhost:1"),
        Some(("ping", _)) => "ping://localhost".into(),
        Some(("dns", _)) => "dns://127.0.0.1/localhost".into(),
        Some(("http", _)) => "http://localhost".into(),
        _ => "https://localhost".into(),
    };
    let url = secret(draft, url, &stand_in);
    draft.set("url", url);
}

/// The names of the environment variables in `text`.
pub(super) fn names(text: &str) -> Vec<String> {
    text.split([BEGIN, END]).skip(1).step_by(2).map(Into::into).collect()
}

/// Converts `text` to a value whose environment variables the service reads when it runs.
/// `stand_in` replaces that value when the result is test-parsed, as the variables may not be set
/// here.
pub(super) fn secret(draft: &mut Draft, text: &str, stand_in: &str) -> Value {
    if text.contains("${") || text.contains("{{") && text.contains(".Values") {
        draft.note("a text looks like a template, and is sent as it is written");
    }
    if !has_variable(text) {
        return text.into();
    }
    draft.needed_variables.extend(names(text));
    let parts = text.split([BEGIN, END]).enumerate().filter(|(_, part)| !part.is_empty());
    let part = |(index, part): (usize, &str)| match index % 2 {
        0 => part.into(),
        _ => Value::table([("env", part.into())]),
    };
    Value::secret(parts.map(part).collect(), stand_in)
}
