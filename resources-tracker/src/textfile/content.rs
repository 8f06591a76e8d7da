//! Derives a list from the name and the bytes of a script's file. This module does no I/O and reads
//! no clock.

use std::time::Duration;

use resources_model::contract::{List, repair_items};
use resources_model::text::{decode, parse_duration};

use super::{json, lines};
use crate::exposition::{Parser, SeriesSet};

/// The period of a script whose file does not state one.
const DEFAULT_PERIOD: &str = "1h";

/// The list of an unchanged file is sent at least this often, so that a hub service that has just
/// started receives it too.
pub(super) const RESEND: Duration = Duration::from_secs(60);

/// The extensions that editors, package managers and scripts give to temporary files.
const TEMPORARY: &str = "tmp temp new old bak orig part swp lock";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Format {
    Json,
    Lines,
    Prometheus,
}

impl Format {
    fn from_extension(extension: &str) -> Option<Self> {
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
        || (Format::from_extension(extension).is_none()
            && before.split('.').skip(1).any(|it| Format::from_extension(it).is_some()))
}

/// Derives the kind of the list and the format from the file's `name`.
pub(super) fn kind_and_format(name: &str) -> Result<(&str, Format), String> {
    let parts =
        name.rsplit_once('.').and_then(|(kind, end)| Some((kind, Format::from_extension(end)?)));
    let (kind, format) =
        parts.ok_or("its name ends with none of .txt, .json and .prom; rename it")?;
    List::validate_kind(kind).map_err(|error| format!("{error}; rename the file"))?;
    Ok((kind, format))
}

/// The content of a complete file.
#[derive(Debug)]
pub(crate) struct Content {
    /// The file's list. Rates are still unknown, as they need the previous content.
    pub(crate) list: List,
    /// The first invalid line or item. The other items are still in the list.
    pub(super) error: Option<String>,
    /// How often the script runs.
    pub(super) period: Duration,
    /// The period as the file states it.
    pub(super) period_text: String,
    /// The raw series, if the file is in the Prometheus format.
    pub(super) series: Option<SeriesSet>,
}

impl Content {
    /// Parses a file. An error has the cause and the remedy.
    pub(crate) fn parse(kind: &str, format: Format, bytes: Vec<u8>) -> Result<Self, String> {
        // A script that fails, or finds the disk full, leaves an empty file. For the Prometheus
        // format that is not an error, as node_exporter scripts also leave one when they have
        // nothing to report.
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
        let (mut list, mut series, mut error) = (List::new(kind, 1), None, None);
        let period_text = if format == Format::Json {
            json::read(&text, &mut list, &mut error)?
        } else {
            if format == Format::Lines {
                error = lines::read(&text, &mut list);
            } else {
                let mut parser = Parser::new(&[]);
                text.lines().for_each(|line| parser.line(line));
                let series = series.insert(parser.finish()?);
                series.fill(&mut list, None);
                error.clone_from(&series.error);
            }
            list.title = comments(&text, "title").next().map(Into::into);
            // Ordinary comments may also begin with "every", so require a digit after it.
            let is_period = |text: &&str| text.starts_with(|c: char| c.is_ascii_digit());
            comments(&text, "every").find(is_period).map(str::to_owned)
        };
        let period_text = period_text.unwrap_or_else(|| DEFAULT_PERIOD.to_owned());
        let period = parse_duration(&period_text).ok().filter(|period| period.as_secs() > 0);
        let period = period.ok_or("`every` is not a period of at least 1s; write 30s, 5m or 1d")?;
        list.every_ms = period.min(RESEND).as_millis() as u64;
        let repaired = repair_items(&mut list).map_err(|error| error.to_string())?;
        match error.or(repaired.map(|error| error.to_string())) {
            Some(error) if list.items.is_empty() => Err(error),
            error => Ok(Self { list, error, period, period_text, series }),
        }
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
