//! Parses the key `json`, which has conditions on the fields of a JSON body.
//!
//! There are two forms. The table form maps paths to expected values. It has no operators, because
//! an operator's name could also be a field's name. Operators need the list form, which has one
//! table for each condition.

use resources_model::limit;
use resources_service::settings_file::SpannedError;
use serde_json::Number;
use toml::de::DeValue;

use super::{Keys, Value, items};
use crate::probe::expectation::Pattern;
use crate::probe::json::{Condition, Field, OPERATORS};

const LIST: &str = "a list such as [{ path = \"data.count\", above = 0 }]";

/// The most conditions of one check. Each searches the whole response.
const MAX_CONDITIONS: usize = 256;

/// Refuses a check with too many conditions: the values of its `lists`, and `others`. The error is
/// at the check's header, so that a stored check is left out whole. Without only its conditions, it
/// could pass where it must not.
pub(crate) fn check_count(
    keys: &Keys<'_>,
    lists: &[&str],
    others: usize,
) -> Result<(), SpannedError> {
    let listed: usize =
        lists.iter().filter_map(|key| keys.table.get(*key)).map(|it| items(it).len()).sum();
    if listed + others <= MAX_CONDITIONS {
        return Ok(());
    }
    let reason =
        limit::exceeded("the check", MAX_CONDITIONS, "conditions", "split it into several");
    Err(SpannedError::at(keys.header_at, reason))
}

pub(super) fn read(keys: &Keys<'_>) -> Result<Box<[Field]>, SpannedError> {
    check_count(keys, &["json"], 0)?;
    let mut fields = Vec::new();
    match keys.read("json", Ok)? {
        Some(table) if table.toml().is_table() => parse_table("", table, &mut fields)?,
        _ => fields.extend(keys.read_all("json", parse_entry)?.into_iter().flatten().flatten()),
    }
    Ok(fields.into())
}

/// Parses the table form. TOML turns an unquoted dotted path into nested tables, so they are
/// flattened again.
fn parse_table(path: &str, value: Value<'_>, fields: &mut Vec<Field>) -> Result<(), SpannedError> {
    if let Some(entries) = value.entries().filter(|it| !it.is_empty() || path.is_empty()) {
        let dot = if path.is_empty() { "" } else { "." };
        let mut entries = entries.into_iter();
        return entries
            .try_for_each(|(key, it)| parse_table(&format!("{path}{dot}{key}"), it, fields));
    }
    let field = expected(value)
        .map_err(|reason| format!("{reason}; operators need {LIST}"))
        .and_then(|expected| Field::new(path, Condition::OneOf([expected].into())));
    fields.push(field.map_err(|reason| value.error("json", &reason))?);
    Ok(())
}

/// Parses one table of the list form.
fn parse_entry(entry: Value<'_>) -> Result<Vec<Field>, String> {
    let mut entries = entry
        .entries()
        .ok_or_else(|| format!("write a table such as {{ \"data.state\" = \"ok\" }}, or {LIST}"))?;
    let path = entries.extract_if(.., |(key, _)| *key == "path").next();
    let path = path.and_then(|(_, path)| path.text().ok());
    let path =
        path.ok_or("a condition needs a `path`, such as \"data.state\", or \"$\" for the body")?;
    let conditions = conditions(entries, &OPERATORS)?;
    if conditions.len() > 1 && conditions.contains(&Condition::Exists(false)) {
        return Err(
            "`exists = false` cannot be combined with another operator; remove one".to_owned()
        );
    }
    conditions.into_iter().map(|condition| Field::new(path, condition)).collect()
}

fn conditions(entries: Vec<(&str, Value<'_>)>, known: &[&str]) -> Result<Vec<Condition>, String> {
    let remedy = || format!("write one of {}", known.join(", "));
    if entries.is_empty() {
        return Err(format!("a condition needs an operator; {}", remedy()));
    }
    let mut all = Vec::new();
    for (operator, value) in entries {
        if !known.contains(&operator) {
            return Err(format!("unknown operator {operator:?}; {}", remedy()));
        }
        all.extend(parse_operator(operator, value).map_err(|it| format!("`{operator}`: {it}"))?);
    }
    Ok(all)
}

fn parse_operator(operator: &str, value: Value<'_>) -> Result<Vec<Condition>, String> {
    let values = || match value.items().map(expected).collect::<Result<Box<[_]>, _>>()? {
        values if values.is_empty() => Err("the list is empty; write a value".to_owned()),
        values => Ok(values),
    };
    Ok(vec![match operator {
        "equals" => Condition::OneOf([expected(value)?].into()),
        "one_of" => Condition::OneOf(values()?),
        "not" => Condition::NoneOf(values()?),
        "above" => Condition::Above(number(value)?),
        "below" => Condition::Below(number(value)?),
        "at_least" => Condition::AtLeast(number(value)?),
        "at_most" => Condition::AtMost(number(value)?),
        "exists" => Condition::Exists(value.switch()?),
        "matches" => Condition::Matches(Pattern::new(value.text()?)?),
        _ => return parse_length(value),
    }])
}

fn parse_length(value: Value<'_>) -> Result<Vec<Condition>, String> {
    let entries = value.entries().unwrap_or_else(|| vec![("equals", value)]);
    let mut values = entries.iter().flat_map(|(_, value)| value.items());
    if values.any(|value| value.word().parse::<u64>().is_err()) {
        return Err("write a whole number, or a table such as { above = 0 }".to_owned());
    }
    let numeric_operators = ["equals", "not", "one_of", "above", "below", "at_least", "at_most"];
    let conditions = conditions(entries, &numeric_operators)?.into_iter();
    Ok(conditions.map(|condition| Condition::Length(Box::new(condition))).collect())
}

fn number(value: Value<'_>) -> Result<Number, String> {
    value.word().trim_start_matches('+').parse().map_err(|_| "write a number".to_owned())
}

fn expected(value: Value<'_>) -> Result<serde_json::Value, String> {
    let expected = match value.toml() {
        DeValue::String(text) => Some((**text).into()),
        DeValue::Boolean(switch) => Some((*switch).into()),
        _ => number(value).ok().map(Into::into),
    };
    expected.ok_or_else(|| {
        "compare with text, a number, true or false; to select an element, use a \
                        path such as \"items[0]\""
            .into()
    })
}
