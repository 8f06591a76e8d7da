//! Parses and matches the patterns that select an exporter's series.

use resources_model::glob::Glob;

use super::line::Series;

/// The maximum length of a series' unit. It leaves two characters for the `/s` of a rate.
pub(super) const MAX_UNIT: usize = 14;

/// A pattern such as `node_load*`, `node_cpu_seconds_total;mode!=idle` or
/// `node_vmstat_pgpgin(counter)(KiB)`.
#[derive(Debug, Clone)]
pub(crate) struct SeriesPattern {
    text: Box<str>,
    name: Glob,
    labels: Vec<Label>,
    /// Whether the matching series are treated as counters, regardless of their declared type.
    pub(super) is_counter: bool,
    pub(super) unit: Option<Box<str>>,
}

#[derive(Debug, Clone)]
struct Label {
    name: Box<str>,
    value: Glob,
    must_match: bool,
}

impl SeriesPattern {
    pub(crate) fn new(text: &str) -> Result<Self, String> {
        let wrong = |remedy: &str| format!("`{text}` is not a series pattern; {remedy}");
        let (mut rest, mut is_counter, mut unit) = (text, false, None);
        while let Some((before, annotation)) =
            rest.strip_suffix(')').and_then(|it| it.rsplit_once('('))
        {
            let is_unit = (1..=MAX_UNIT).contains(&annotation.chars().count());
            match annotation {
                "counter" => is_counter = true,
                _ if is_unit && unit.is_none() && !annotation.contains(char::is_control) => {
                    unit = Some(annotation.into());
                }
                _ => return Err(wrong("give one unit of at most 14 characters, such as (B)")),
            }
            rest = before;
        }
        let glob = |text| Glob::new(text).map_err(|error| wrong(&error.to_string()));
        let misplaced = || wrong("write labels as in node_cpu_seconds_total;mode=idle");
        let mut parts = rest.split(';');
        let name = parts.next().filter(|name| !name.is_empty() && !name.contains(['=', '"', '(']));
        let name = glob(name.ok_or_else(misplaced)?)?;
        let mut labels = Vec::new();
        for part in parts {
            let label = part.split_once('=').filter(|(_, value)| !value.starts_with(['"', '~']));
            let (name, value) = label.ok_or_else(misplaced)?;
            let must_match = !name.ends_with('!');
            let name = name.trim_end_matches('!').into();
            labels.push(Label { name, value: glob(value)?, must_match });
        }
        Ok(Self { text: text.into(), name, labels, is_counter, unit })
    }

    /// The pattern as it was written.
    pub(crate) fn as_str(&self) -> &str {
        &self.text
    }

    pub(super) fn matches_name(&self, name: &str) -> bool {
        self.name.matches(name)
    }

    /// Whether the pattern asks for a histogram's buckets by name. They are omitted otherwise, as
    /// they would fill the list.
    pub(super) fn names_buckets(&self) -> bool {
        self.name.as_str().ends_with("_bucket")
    }

    pub(super) fn matches_labels(&self, series: &Series<'_>) -> bool {
        self.labels.iter().all(|Label { name, value, must_match }| {
            let found = series.labels.iter().find(|(other, _)| *other == &**name);
            value.matches(found.map_or("", |(_, text)| text)) == *must_match
        })
    }
}
