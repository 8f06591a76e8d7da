//! Checks that a filter can match one of our own message types, so that a misspelt field or value
//! is reported instead of silently matching nothing.

use resources_model::contract::{
    Acknowledgement, Alert, AlertResource, Analysis, CustomMetric, Kind, Levels, List, Measure,
    Removal, ResourceScope, Silence,
};
use resources_model::metric::{Family, MetricName};
use resources_service::settings_file::is_mount_point;
use serde_json::Value;

use super::reflection::has_field;
use super::value::{Operand, Order, Text};
use super::{CHECK, Condition, Filter, Term};

/// The values that a field can have.
#[derive(Debug, Clone, Copy)]
pub enum FieldType {
    Text,
    Number,
    Percentage,
    Levels,
    /// One of these words.
    Words(&'static [&'static str]),
    Host,
    /// `cpu`, `memory`, `swap` or `disk:<mount point>`.
    Resource,
    /// Like `Resource`, or any other value that an alert's field `resource` can have, such as
    /// `check:shop`.
    Subject,
    /// A routing key with this suffix.
    Key(&'static str),
}

const LEVELS: &[&str] = &["LOW", "MEDIUM", "HIGH"];

/// The fields of an alert.
pub const ALERT: [(&str, FieldType); 13] = [
    ("id", FieldType::Text),
    ("host", FieldType::Host),
    ("resource", FieldType::Subject),
    (CHECK, FieldType::Text),
    ("state", FieldType::Words(&["raised", "cleared"])),
    (
        "kind",
        FieldType::Words(&[
            "level",
            "silent",
            "flapping",
            "stopped",
            "restarted",
            "clock",
            "pipeline",
            "filling",
            "unusual",
            "missing",
            "failed",
            super::DOWN,
        ]),
    ),
    ("level", FieldType::Levels),
    ("percentage", FieldType::Percentage),
    ("details.value", FieldType::Number),
    ("repeat", FieldType::Number),
    ("since_ms", FieldType::Number),
    ("timestamp_ms", FieldType::Number),
    ("key", FieldType::Key(".alert")),
];

/// The fields of a sample whose values are checked. A sample may have others, including fields that
/// only some trackers send.
const SAMPLE: [(&str, FieldType); 8] = [
    ("host", FieldType::Host),
    ("cpu_percentage", FieldType::Percentage),
    ("cpu_result", FieldType::Levels),
    ("level", FieldType::Levels),
    ("resources.name", FieldType::Resource),
    ("resources.percentage", FieldType::Percentage),
    ("resources.level", FieldType::Levels),
    ("timestamp_ms", FieldType::Number),
];

/// See [`Filter::check_known_fields`].
pub(super) fn check_known_fields(filter: &Filter, kind: Kind) -> Result<(), String> {
    let unknown = unknown_fields(filter, kind)?;
    if !unknown.is_empty() {
        let unknown = unknown.join(", ");
        tracing::warn!(
            "our programs send no field {unknown}; see `resources listen '{}'`",
            kind.pattern()
        );
    }
    Ok(())
}

/// Returns the fields in `filter` that messages of `kind` do not define, or an error if a term
/// about a known field cannot match.
fn unknown_fields(filter: &Filter, kind: Kind) -> Result<Vec<&str>, String> {
    let is_known: fn(&str) -> bool = match kind {
        Kind::Measure => has_field::<Measure>,
        Kind::Analysis => has_field::<Analysis>,
        Kind::Alert => has_field::<Alert>,
        Kind::Acknowledgement => |name| name == "withdrawn" || has_field::<Acknowledgement>(name),
        Kind::Silence => has_field::<Silence>,
        Kind::Removal => has_field::<Removal>,
    };
    let is_sample = matches!(kind, Kind::Measure | Kind::Analysis);
    // Acknowledgements, silences and removals are checked like alerts, as the fields that they
    // share with alerts have the same values.
    let fields = if is_sample { &SAMPLE[..] } else { &ALERT };
    let mut unknown = Vec::new();
    for term in &filter.0 {
        let field = &*term.field;
        let name = field.split('.').next().unwrap_or_default();
        if kind == Kind::Measure && Levels::FIELDS.contains(&name) {
            return Err(format!("filter: `{term}`: a measure has no levels; an analysis has them"));
        }
        if field == "key" {
            check_values(term, FieldType::Key(kind.pattern().trim_start_matches('#')))?;
        } else if kind == Kind::Alert && (is_about_label(term) || field == CHECK) {
            check_values(term, FieldType::Text)?;
        } else if is_sample && name == "lists" {
            let list_path = field.strip_prefix("lists.");
            unknown.extend(list_path.filter(|path| !has_field::<List>(path)).map(|_| field));
        } else if is_sample && matches!(name, "earlier" | "sample_interval_ms") {
            let sample_path = field.strip_prefix("earlier.").filter(|it| !it.starts_with("lists"));
            let is_unknown =
                |path: &&str| !has_field::<Measure>(path) || Levels::FIELDS.contains(path);
            unknown.extend(sample_path.filter(is_unknown).map(|_| field));
        } else if !is_known(field) {
            unknown.push(field);
        } else if let Some((_, values)) = fields.iter().find(|(known, _)| *known == field) {
            check_values(term, *values)?;
        }
    }
    Ok(unknown)
}

/// Checks that every term is about one of the `fields` or about a label. `event` names the message
/// in errors.
pub(super) fn check_all(
    filter: &Filter,
    event: &str,
    fields: &[(&str, FieldType)],
) -> Result<(), String> {
    let mut terms = filter.0.iter().filter(|term| !is_about_label(term));
    terms.try_for_each(|term| check_term(term, event, fields))
}

fn is_about_label(term: &Term) -> bool {
    term.field.strip_prefix("labels.").is_some_and(|name| !name.is_empty())
}

fn check_term(term: &Term, event: &str, fields: &[(&str, FieldType)]) -> Result<(), String> {
    let field = &*term.field;
    let Some((_, values)) = fields.iter().find(|(name, _)| *name == field) else {
        let names: Vec<&str> = fields.iter().map(|(name, _)| *name).collect();
        let names = names.join(", ");
        return Err(format!(
            "filter: `{term}`: {event} has no field {field}; it has {names}, labels.NAME"
        ));
    };
    check_values(term, *values)
}

/// Checks that `term` can match a field that has such `values`.
fn check_values(term: &Term, values: FieldType) -> Result<(), String> {
    let (can_match, allowed) = match &term.condition {
        Condition::Ordered(order, operand) => check_order(&term.field, values, *order, operand),
        Condition::Is(texts) | Condition::IsNot(texts) => {
            check_equality(&term.field, values, texts)
        }
    };
    if can_match { Ok(()) } else { Err(format!("filter: `{term}`: {allowed}")) }
}

/// Whether a comparison of `field` with `operand`, such as `>= 90`, can ever be true. Also returns
/// the hint for the error if it cannot.
fn check_order(field: &str, values: FieldType, order: Order, operand: &Operand) -> (bool, String) {
    match (values, operand) {
        (FieldType::Number, Operand::Number(_)) | (FieldType::Levels, Operand::Level(_)) => {
            (true, String::new())
        }
        (FieldType::Percentage, Operand::Number(number)) => (
            number.as_f64().is_some_and(|number| order.has_percentage(number)),
            format!("{field} is from 0 to 100"),
        ),
        (FieldType::Number | FieldType::Percentage, _) => {
            (false, format!("{field} is compared with a number"))
        }
        (FieldType::Levels, _) => {
            (false, format!("{field} is compared with {}", LEVELS.join(", ")))
        }
        _ => (false, format!("{field} has no order; write = or !=")),
    }
}

/// Whether `field` can equal each of the `texts`, and the hint for the error if it cannot.
fn check_equality(field: &str, values: FieldType, texts: &[Text]) -> (bool, String) {
    let all = |can_be: &dyn Fn(&Text) -> bool| texts.iter().all(can_be);
    let one_of = |words: &[&str]| {
        let is_known = |text: &Text| words.iter().any(|word| text.is(&Value::from(*word)));
        let words = words.join(", ");
        (all(&is_known), format!("{field} is one of {words}; `|` separates several"))
    };
    match values {
        FieldType::Text => (true, String::new()),
        FieldType::Number => (all(&Text::can_be_number), format!("{field} is a number")),
        FieldType::Percentage => {
            (all(&is_percentage), format!("{field} is a number from 0 to 100"))
        }
        FieldType::Levels => one_of(LEVELS),
        FieldType::Words(words) => one_of(words),
        FieldType::Host => (
            all(&|text| text.has_only(is_in_host_names)),
            format!(
                "{field} has letters, digits, '-', '_' and '.', and * for any text; `|` \
                             separates several"
            ),
        ),
        FieldType::Resource => (
            all(&|text| resources(true).any(|form| can_be(text, form))),
            format!(
                "{field} is cpu, memory, swap or a disk such as disk:/var; disk:* is every \
                             disk"
            ),
        ),
        FieldType::Subject => (
            all(&|text| {
                AlertResource::ALL.iter().any(|form| can_be(text, form))
                    || can_be_metric_or_item(text)
            }),
            format!(
                "{field} is cpu, memory, swap or a disk such as disk:/var; disk:* is every \
                             disk. Others are {}, names that begin with {}, {}",
                other_prefixes(false),
                other_prefixes(true),
                AlertResource::OTHERS
            ),
        ),
        FieldType::Key(end) => (
            all(&|text| {
                let last = text.suffix();
                last.ends_with(end) || (text.literal().is_none() && end.ends_with(&last))
            }),
            format!("{field} is a routing key, which ends in {end}"),
        ),
    }
}

fn is_percentage(text: &Text) -> bool {
    let is_in_range = |number| (0.0..=100.0).contains(&number);
    text.can_be_number() && text.number().is_none_or(is_in_range)
}

fn is_in_host_names(character: char) -> bool {
    character.is_ascii_alphanumeric() || "-_.".contains(character)
}

/// The forms that the name of a resource can have, such as `cpu` or `disk:…`. With `are_analysed`
/// these are the forms that occur in analyses, and otherwise the forms that occur only in alerts.
fn resources(are_analysed: bool) -> impl Iterator<Item = &'static AlertResource> {
    let all = AlertResource::ALL.iter();
    all.filter(move |form| (form.scope == ResourceScope::Analysis) == are_analysed)
}

/// Lists the forms of resources that occur only in alerts. With `have_name` these are the prefixes
/// that a name follows, such as `event:`, and otherwise the complete names.
fn other_prefixes(have_name: bool) -> String {
    let forms = resources(false).filter(|form| form.has_name() == have_name);
    forms.map(|form| form.prefix).collect::<Vec<_>>().join(", ")
}

/// Whether `text` can match a resource of this form.
fn can_be(text: &Text, form: &AlertResource) -> bool {
    let prefix = text.prefix();
    let name = prefix.strip_prefix(form.prefix);
    let has_name = form.has_name() && name.is_some_and(|name| !name.is_empty());
    match text.literal() {
        None => has_name || form.prefix.starts_with(&prefix),
        Some(_) if form.prefix == "disk:" => name.is_some_and(is_mount_point),
        Some(literal) => has_name || (!form.has_name() && *literal == *form.prefix),
    }
}

/// Whether `text` can match the name of any metric, or of an item of a list.
fn can_be_metric_or_item(text: &Text) -> bool {
    if let Some(literal) = text.literal() {
        let name = MetricName::of_resource(&literal);
        let is_about_disk = name.family().is_some_and(|family| family.item == Some("mount_point"));
        return !AlertResource::kinds_of_metric_or_item(&literal).is_empty()
            && (!is_about_disk || name.item.is_some_and(is_mount_point));
    }
    let prefix = text.prefix();
    match prefix.split_once(':') {
        Some((kind, _)) => {
            List::validate_kind(kind).is_ok() || Family::ALL.iter().any(|it| it.kind == kind)
        }
        // A collector's items are named `kind:item`, and the kind may be any valid name. So any
        // such name can be the start of a match.
        None => CustomMetric::is_name(&prefix),
    }
}

#[cfg(test)]
mod tests;
