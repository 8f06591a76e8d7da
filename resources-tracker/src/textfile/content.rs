//! What the name and the bytes of a file mean. No I/O, no clock.

use std::time::Duration;

use resources_core::contract::List;
use resources_core::text::{decode, parse_duration};

use super::{json, lines};
use crate::exposition::{Parser, Reading};

/// How often a script runs that does not say so.
const DEFAULT_PERIOD: &str = "1h";

/// Longest time until the list of an unchanged file is sent again, for readers that begin later.
pub(super) const RESEND: Duration = Duration::from_secs(60);

/// Parts of the names that editors, package managers and scripts give to files on their way.
const TEMPORARY: &str = "tmp temp new old bak orig part swp lock";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Format {
    Json,
    Lines,
    Prometheus,
}

impl Format {
    fn of(extension: &str) -> Option<Self> {
        match extension {
            "json" => Some(Self::Json),
            "txt" => Some(Self::Lines),
            "prom" => Some(Self::Prometheus),
            _ => None,
        }
    }
}

/// Whether the file `name` is hidden or temporary, such as `.a.txt`, `a.tmp` or `a.prom.1234`.
pub(super) fn is_skipped(name: &str) -> bool {
    let is_temporary = |part| TEMPORARY.split(' ').any(|word| word == part);
    let (before, extension) = name.rsplit_once('.').unwrap_or((name, ""));
    name.starts_with(['.', '#'])
        || name.starts_with("tmp.")
        || name.ends_with('~')
        || name.contains(".tmp.")
        || is_temporary(extension)
        || (Format::of(extension).is_none()
            && before.split('.').skip(1).any(|it| Format::of(it).is_some()))
}

/// The kind of the list in the file `name`, and its format.
pub(super) fn kind_and_format(name: &str) -> Result<(&str, Format), String> {
    let parts = name.rsplit_once('.').and_then(|(kind, end)| Some((kind, Format::of(end)?)));
    let (kind, format) =
        parts.ok_or("its name ends with none of .txt, .json and .prom; rename it")?;
    List::validate_kind(kind).map_err(|error| format!("{error}; rename the file"))?;
    Ok((kind, format))
}

/// A whole and valid file.
#[derive(Debug)]
pub(crate) struct Content {
    /// The rates in it are unknown.
    pub(crate) list: List,
    /// How often its script runs.
    pub(super) period: Duration,
    /// The same as it is written.
    pub(super) period_text: String,
    /// Of a file in the format of Prometheus.
    pub(super) series: Option<Reading>,
}

impl Content {
    /// The error has the cause and the remedy.
    pub(crate) fn parse(kind: &str, format: Format, bytes: Vec<u8>) -> Result<Self, String> {
        // A script that failed, or found the disk full, leaves an empty file. But so do
        // scripts for node_exporter that have nothing to report.
        let is_empty = bytes.trim_ascii().is_empty();
        if is_empty && format != Format::Prometheus {
            return Err(
                "it is empty; check its script. For a list without items write a comment, \
                        or {\"items\": []}"
                    .into(),
            );
        }
        let text = decode(bytes).map_err(|error| error.to_string())?;
        if format != Format::Json && !is_empty && !text.ends_with('\n') {
            return Err("it is half-written: the last line does not end; write a final newline, \
                        and rename a temporary file"
                .into());
        }
        let (mut list, mut series) = (List::new(kind, 1), None);
        let period_text = if format == Format::Json {
            json::read(&text, &mut list)?
        } else {
            if format == Format::Lines {
                lines::read(&text, &mut list)?;
            } else {
                let mut parser = Parser::new(&[]);
                text.lines().try_for_each(|line| parser.line(line))?;
                series.insert(parser.finish()).fill(&mut list, None);
            }
            list.title = comments(&text, "title").next().map(Into::into);
            // Other comments may begin with this word, too.
            let is_period = |text: &&str| text.starts_with(|c: char| c.is_ascii_digit());
            comments(&text, "every").find(is_period).map(str::to_owned)
        };
        let period_text = period_text.unwrap_or_else(|| DEFAULT_PERIOD.to_owned());
        let period = parse_duration(&period_text).ok().filter(|period| period.as_secs() > 0);
        let period = period.ok_or("`every` is no period of at least 1s; write 30s, 5m or 1d")?;
        list.every_ms = period.min(RESEND).as_millis() as u64;
        list.keep_items(List::MOST_ITEMS);
        list.validate().map_err(|error| error.to_string())?;
        Ok(Self { list, period, period_text, series })
    }
}

/// The texts of the comments `# <word> <text>`.
fn comments<'a>(text: &'a str, word: &'a str) -> impl Iterator<Item = &'a str> {
    text.lines().filter_map(move |line| {
        let rest = line.trim_start().strip_prefix('#')?.trim_start().strip_prefix(word)?;
        Some(rest.strip_prefix([' ', '\t', ':'])?.trim())
    })
}

#[cfg(test)]
mod tests;
