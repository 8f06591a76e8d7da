//! Parses one line of the Prometheus or OpenMetrics text format.

use std::borrow::Cow;

/// The maximum number of labels of a series. It bounds the time that sorting them takes.
const MAX_LABELS: usize = 256;

#[derive(Debug, PartialEq)]
pub(super) enum Line<'a> {
    /// `# TYPE family word`.
    Type(&'a str, &'a str),
    /// `# UNIT family word`.
    Unit(&'a str, &'a str),
    Series(Series<'a>),
    /// Any other comment, or an empty line.
    Other,
}

#[derive(Debug, PartialEq)]
pub(super) struct Series<'a> {
    pub(super) name: &'a str,
    /// The labels, sorted by name. Labels with an empty value are omitted, as Prometheus treats
    /// them as absent.
    pub(super) labels: Vec<(&'a str, Cow<'a, str>)>,
    pub(super) value: f64,
}

/// The error text is meant to follow "line 3". It never quotes the line, which may contain secrets.
pub(super) fn parse(line: &str) -> Result<Line<'_>, &'static str> {
    let line = line.trim_ascii();
    if line.is_empty() || line.starts_with('#') {
        let mut words = line.trim_start_matches('#').split_ascii_whitespace();
        return Ok(match (words.next(), words.next(), words.next()) {
            (Some("TYPE"), Some(family), Some(word)) => Line::Type(family, word),
            (Some("UNIT"), Some(family), Some(word)) => Line::Unit(family, word),
            _ => Line::Other,
        });
    }
    let (name, rest) = split_name(line)
        .filter(|(_, rest)| rest.is_empty() || rest.starts_with([' ', '\t', '{']))
        .ok_or("does not begin with a name of letters, digits, `_` and `:`")?;
    let (labels, rest) = match rest.trim_ascii_start().strip_prefix('{') {
        Some(rest) => split_labels(rest)
            .ok_or("has labels that are not like {a=\"1\",b=\"2\"}, or more than 256")?,
        None => (Vec::new(), rest),
    };
    // An exemplar may follow a `#`.
    let mut numbers = rest.split_ascii_whitespace().take_while(|word| *word != "#");
    let value = numbers.next().and_then(|word| word.parse().ok());
    let value = value.ok_or("has no number after its name")?;
    // A timestamp is ignored. The time of the scrape or of the file is used instead.
    if numbers.next().is_some_and(|time| time.parse::<f64>().is_err()) || numbers.next().is_some() {
        return Err("has more than a timestamp after its value");
    }
    Ok(Line::Series(Series { name, labels, value }))
}

fn split_name(text: &str) -> Option<(&str, &str)> {
    let length =
        text.bytes().take_while(|b| b.is_ascii_alphanumeric() || b"_:".contains(b)).count();
    (length > 0 && !text.as_bytes()[0].is_ascii_digit()).then(|| text.split_at(length))
}

type Labels<'a> = Vec<(&'a str, Cow<'a, str>)>;

/// Parses the labels that follow a `{`. Returns them and the text after the `}`.
fn split_labels(mut rest: &str) -> Option<(Labels<'_>, &str)> {
    let mut labels = Labels::new();
    loop {
        if let Some(rest) = after(rest, '}') {
            labels.retain(|(_, value)| !value.is_empty());
            return Some((labels, rest));
        }
        let (name, tail) =
            split_name(rest.trim_ascii_start()).filter(|_| labels.len() < MAX_LABELS)?;
        let (value, tail) = split_quoted(after(after(tail, '=')?, '"')?)?;
        let at = labels.binary_search_by(|(other, _)| other.cmp(&name)).err()?;
        labels.insert(at, (name, value));
        rest = after(tail, ',').or_else(|| after(tail, '}').and(Some(tail)))?;
    }
}

fn after(text: &str, sign: char) -> Option<&str> {
    text.trim_ascii_start().strip_prefix(sign)
}

/// Unescapes the text up to the closing quote. Returns it and the text after that quote.
fn split_quoted(mut rest: &str) -> Option<(Cow<'_, str>, &str)> {
    let mut value = Cow::Borrowed("");
    loop {
        let (plain, tail) = rest.split_at(rest.find(['"', '\\'])?);
        value += plain;
        let (character, length) = match tail.as_bytes() {
            [b'"', ..] => return Some((value, &tail[1..])),
            [_, b'n', ..] => ('\n', 2),
            [_, sign @ (b'"' | b'\\'), ..] => (char::from(*sign), 2),
            // Keep the backslash of an unknown escape, because scripts seldom escape the backslash
            // in a systemd unit name such as `a\x2db.service`.
            _ => ('\\', 1),
        };
        value.to_mut().push(character);
        rest = &tail[length..];
    }
}
