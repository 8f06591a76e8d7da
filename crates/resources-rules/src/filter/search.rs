//! Translates the syntax of the dashboard's search into that of filters, so that routes accept
//! both.
//!
//! A term that an alert could match as a filter, such as `level=HIGH`, keeps its meaning. Only a
//! term that no alert could match is translated: `role=db` becomes `labels.role=db`, as alerts have
//! no field `role`. The dashboard's search and this module are tested with the same cases, in
//! `static/src/lib/cases/filters.json`.

use resources_model::filter_syntax;
use resources_model::metric::MetricName;

use super::fields::ALERT;
use super::parse::{FilterError, check_length, checked_pieces};
use super::{CHECK, Filter};

/// Further fields of alerts and of the search, and names that people are likely to guess. None of
/// them is treated as a label.
const RESERVED: [&str; 13] = [
    "severity", "hostname", "status", "type", "check", "metric", "details", "note", "reason",
    "name", "has", "item", "disk",
];

/// Parses `text` after rewriting each term from the syntax of the search to that of filters.
pub(super) fn parse(text: &str) -> Result<Filter, FilterError> {
    check_length(text)?;
    let terms = checked_pieces(filter_syntax::terms(text))?.into_iter();
    let terms = terms.map(|term| translated(term).unwrap_or_else(|| term.to_owned()));
    terms.collect::<Vec<_>>().join(" ").parse()
}

/// Translates one term. Returns `None` if it does not test for equality.
fn translated(term: &str) -> Option<String> {
    let plain = term.strip_prefix(['-', '!']).unwrap_or(term);
    let label = plain.strip_prefix("label:");
    // `label:a,b` is not translated: no label has a comma in its name, so the route would never
    // match, and nobody would be notified.
    if let Some(name) = label.filter(|name| !name.contains([':', '=', '!', '<', '>', ','])) {
        return Some(format!("labels.{name}{}*", if plain == term { "=" } else { "!=" }));
    }
    let rest = label.unwrap_or(plain);
    let (field, rest) = rest.split_at(rest.find([':', '=', '!', '<', '>'])?);
    let values = rest.strip_prefix("!=").or_else(|| rest.strip_prefix([':', '=']))?;
    let operator = if (plain == term) == rest.starts_with('!') { "!=" } else { "=" };
    Some(match field {
        _ if label.is_some() || (is_label(field) && !values.contains(['<', '>'])) => {
            format!("labels.{field}{operator}{}", with_bars(values))
        }
        "level" => format!("{field}{operator}{}", with_bars(values).to_uppercase()),
        "host" | "kind" | "state" | CHECK => format!("{field}{operator}{}", with_bars(values)),
        _ => format!("{field}{operator}{values}"),
    })
}

/// Whether `field` is meant as the name of a label. A misspelt field of alerts, such as `levle`,
/// does not count as a label, so that it causes an error. As a label it would match nothing, and
/// nobody would be notified.
fn is_label(field: &str) -> bool {
    let first = field.split('.').next().unwrap_or_default().to_lowercase();
    let is_meant =
        |known: &str| strsim::osa_distance(&first, known) <= usize::from(known.len() > 3);
    !first.is_empty()
        // Routes could select a label such as `checks` before `check` was a field.
        && !ALERT.iter().any(|(known, _)| *known != CHECK && is_meant(known))
        && !is_meant("labels")
        && !RESERVED.contains(&&*first)
        && MetricName::of_resource(&first).family().is_none()
}

/// Replaces each comma outside of quotes and braces with `|`.
fn with_bars(values: &str) -> String {
    checked_pieces(filter_syntax::search_values(values)).unwrap_or_default().join("|")
}

#[cfg(test)]
mod tests;
