//! Writes `routes.md`, which has the content of the OpenAPI document in a form for people.

use std::collections::{BTreeMap, BTreeSet};

use resources_service::test_support::generated::{Page, code, codes, escaped, link};
use serde_json::Value;

use super::CONVENTIONS;
use super::openapi::COMMON_ERRORS;
use crate::access::Requirement;
use crate::api::routes::Route;
use crate::operation::{JSON, Parameter};

pub(super) fn page(routes: &[Route], openapi: &Value) -> Page {
    let mut page = Page::new("Routes");
    page.text(
        "The HTTP API of the web server. [openapi.json](openapi.json) describes the \
         same API in machine-readable form.",
    );
    let overview = routes.iter().map(|route| {
        [link(&heading(route)), role(route.requirement), (route.describe)().summary.to_owned()]
    });
    page.table(["route", "role", "purpose"], overview);
    page.text(CONVENTIONS);
    page.text("In addition to the errors that it lists, a route can return these:");
    let errors = COMMON_ERRORS.iter().map(|one| [one.status.to_string(), one.meaning.to_owned()]);
    page.table(["status", "cause"], errors);
    page.text("## Requests");
    for route in routes {
        let described = &openapi["paths"][route.path][route.method.as_str().to_lowercase()];
        request(&mut page, route, described);
    }
    page.text("## Types");
    page.text("A field with `?` may be absent.");
    let schemas = &openapi["components"]["schemas"];
    let mut used = BTreeSet::new();
    collect_names(&openapi["paths"], schemas, &mut used);
    for name in used {
        page.text(&format!("### {name}"));
        definition(&mut page, &schemas[name]);
    }
    page
}

fn heading(route: &Route) -> String {
    code(format!("{} {}", route.method, route.path))
}

fn role(requirement: Requirement) -> String {
    match requirement {
        Requirement::Nothing => "none".to_owned(),
        Requirement::Socket => "viewer".to_owned(),
        Requirement::Role(role) => role.name().to_owned(),
    }
}

fn request(page: &mut Page, route: &Route, described: &Value) {
    let description = (route.describe)();
    page.text(&format!("### {}", heading(route)));
    page.text(description.summary);
    page.text(&description.details);
    let parameters =
        description.parameters.iter().map(|Parameter { name, schema, meaning, .. }| {
            let default = schema.get("default").map(|value| code(word(value))).unwrap_or_default();
            let is_time = schema["type"].is_array();
            [
                code(name),
                if is_time { "time".to_owned() } else { type_of(schema) },
                default,
                meaning.clone(),
            ]
        });
    page.table(["parameter", "type", "default", "meaning"], parameters);
    if description.body.is_some() {
        let body = type_of(&described["requestBody"]["content"][JSON]["schema"]);
        page.text(&format!("The body of the request is {body}."));
    }
    let responses = description.responses.iter().map(|(status, response)| {
        let content = &described["responses"][status.to_string()]["content"];
        let bodies = response.content.iter().map(|(media, _)| match &content[media]["schema"] {
            schema if *media == JSON => type_of(schema),
            schema if referred(schema).is_some() => format!("`{media}`: {}", type_of(schema)),
            _ => code(media),
        });
        [status.to_string(), bodies.collect::<Vec<_>>().join(" or "), response.meaning.clone()]
    });
    page.table(["status", "body", "meaning"], responses);
}

/// Adds the names of all schemas that `value` refers to, directly or indirectly.
fn collect_names<'a>(value: &'a Value, schemas: &'a Value, names: &mut BTreeSet<&'a str>) {
    if let Some(name) = referred(value)
        && names.insert(name)
    {
        collect_names(&schemas[name], schemas, names);
    }
    let fields = value.as_object().into_iter().flat_map(|fields| fields.values());
    fields.chain(each(value)).for_each(|inner| collect_names(inner, schemas, names));
}

fn definition(page: &mut Page, schema: &Value) {
    page.text(&meaning(schema));
    let variants: Vec<&Value> = each(&schema["oneOf"]).chain(each(&schema["anyOf"])).collect();
    let tag = tag_of(schema);
    let words = variants.iter().filter_map(|variant| {
        let value = tag.map_or(*variant, |tag| &variant["properties"][tag]).get("const")?;
        Some([code(word(value)), meaning(variant)])
    });
    let mut rows = BTreeMap::new();
    for part in variants.iter().copied().chain([schema]) {
        for (name, field) in fields(part) {
            let requires = |part: &Value| each(&part["required"]).any(|one| one == name);
            let is_required = requires(schema)
                || (!variants.is_empty() && variants.iter().all(|one| requires(one)));
            let shown = code(format!("{name}{}", if is_required { "" } else { "?" }));
            let row = if tag == Some(name) {
                [shown, "string".to_owned(), "One of the values below.".to_owned()]
            } else {
                let owners =
                    variants.iter().filter(|variant| variant["properties"][name].is_object());
                let words =
                    codes(owners.filter_map(|one| one["properties"][tag?]["const"].as_str()));
                let only = if words.is_empty() { words } else { format!(" Only with {words}.") };
                [shown, type_of(field), meaning(field) + &only]
            };
            rows.entry((!is_required, name)).or_insert(row);
        }
    }
    if rows.is_empty() && variants.is_empty() {
        page.text(&format!("Type: {}.", type_of(schema)));
    }
    page.table(["field", "type", "meaning"], rows.into_values());
    page.table([&tag.map_or_else(|| "word".to_owned(), code), "meaning"], words);
}

/// Describes a type in a few words, with its limits.
fn type_of(schema: &Value) -> String {
    let join = |list: &Value, with| each(list).map(type_of).collect::<Vec<_>>().join(with);
    if let Some(name) = referred(schema) {
        return link(name);
    }
    if schema["enum"].is_array() || schema["const"].is_string() {
        return codes(each(&schema["enum"]).chain(schema.get("const")).map(word));
    }
    if schema["anyOf"].is_array() {
        return join(&schema["anyOf"], " or ");
    }
    if let Some(variants) = schema["oneOf"].as_array() {
        let Some(tag) = tag_of(schema) else { return join(&schema["oneOf"], " or ") };
        let base = variants.iter().find_map(referred).map_or_else(|| "object".to_owned(), link);
        let words = variants.iter().map(|variant| word(&variant["properties"][tag]["const"]));
        return format!("{base} with `{tag}`: {}", codes(words));
    }
    if schema["prefixItems"].is_array() {
        return format!("({})", join(&schema["prefixItems"], ", "));
    }
    let types =
        schema["type"].as_array().map_or(std::slice::from_ref(&schema["type"]), Vec::as_slice);
    let types = types.iter().map(|kind| match kind.as_str().unwrap_or("any") {
        "array" => {
            let count = range(&schema["minItems"], &schema["maxItems"]);
            let count = count.map(|count| format!("{count} ")).unwrap_or_default();
            format!("list of {count}{}", type_of(&schema["items"]))
        }
        "object" if schema["additionalProperties"].is_object() => {
            format!("{} by name", type_of(&schema["additionalProperties"]))
        }
        "null" => code("null"),
        kind => range(&schema["minimum"], &schema["maximum"])
            .map_or_else(|| kind.to_owned(), |range| format!("{kind}, {range}")),
    });
    types.collect::<Vec<_>>().join(" or ")
}

/// Describes the range from `min` to `max`; `None` if the only limit is a minimum of 0, which most
/// numbers have.
fn range(min: &Value, max: &Value) -> Option<String> {
    match (min.as_f64(), max.as_f64()) {
        (Some(min), Some(max)) if min < max => Some(format!("{min}–{max}")),
        (Some(_), Some(only)) => Some(only.to_string()),
        (None, Some(max)) => Some(format!("at most {max}")),
        (Some(min), None) => (min > 0.0).then(|| format!("at least {min}")),
        (None, None) => None,
    }
}

/// The field that distinguishes the variants of an enum.
fn tag_of(schema: &Value) -> Option<&str> {
    fields(&schema["oneOf"][0]).find(|(_, field)| field["const"].is_string()).map(|(name, _)| name)
}

fn referred(schema: &Value) -> Option<&str> {
    schema.get("$ref")?.as_str()?.rsplit('/').next()
}

fn fields(schema: &Value) -> impl Iterator<Item = (&str, &Value)> {
    schema["properties"].as_object().into_iter().flatten().map(|(name, field)| (&**name, field))
}

fn each(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

fn meaning(schema: &Value) -> String {
    escaped(schema["description"].as_str().unwrap_or_default())
}

fn word(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}
