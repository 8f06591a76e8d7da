//! Generates the JSON schemas of the API's types, in the form in which the server serializes them.

use schemars::generate::SchemaSettings;
use schemars::transform::RecursiveTransform;
use schemars::{Schema, SchemaGenerator};
use serde_json::{Map, Value, json};

pub(super) fn generator() -> SchemaGenerator {
    let mut settings = SchemaSettings::draft2020_12().for_serialize();
    settings.definitions_path = "/components/schemas".into();
    settings.with_transform(RecursiveTransform(tidy)).into_generator()
}

/// Every schema that `generator` was asked for, by name.
pub(super) fn collected(mut generator: SchemaGenerator) -> Map<String, Value> {
    let schemas = generator.take_definitions(true);
    for name in schemas.keys() {
        let is_numbered = name.ends_with(|last: char| last.is_ascii_digit());
        assert!(!is_numbered, "two types share the name of {name}: use `schemars(rename)`");
    }
    schemas
}

fn tidy(schema: &mut Schema) {
    let Some(schema) = schema.as_object_mut() else { return };
    // `format` is the width of a Rust integer, and `default` applies only to deserializing. Neither
    // tells a client anything about a response.
    schema.remove("format");
    schema.remove("default");
    if let Some(Value::String(text)) = schema.get_mut("description") {
        *text = plain(text);
    }
    let required = schema.get("required").and_then(Value::as_array).cloned().unwrap_or_default();
    if let Some(Value::Object(fields)) = schema.get_mut("properties") {
        let optional = fields.iter_mut().filter(|(name, _)| !required.contains(&json!(name)));
        optional.filter_map(|(_, field)| field.as_object_mut()).for_each(forbid_null);
    }
    // Client generators look for `enum`. `oneOf` stays, as it has the description of each value.
    if let Some(Value::Array(variants)) = schema.get("oneOf")
        && let Some(words) = variants.iter().map(|one| one.get("const").cloned()).collect()
    {
        schema.insert("type".into(), "string".into());
        schema.insert("enum".into(), Value::Array(words));
    }
}

/// Removes `null` from the type of an optional field, because the server omits the field instead.
fn forbid_null(field: &mut Map<String, Value>) {
    if let Some(Value::Array(types)) = field.get("type")
        && let [only, null] = &**types
        && null == "null"
    {
        field.insert("type".into(), only.clone());
    }
    if let Some(Value::Array(choices)) = field.get("anyOf")
        && let [Value::Object(only), null] = &**choices
        && null["type"] == "null"
    {
        field.extend(only.clone());
        field.remove("anyOf");
    }
}

/// Converts a doc comment to a description: each paragraph becomes one line, and links to Rust
/// items become code.
fn plain(comment: &str) -> String {
    let paragraphs: Vec<String> = comment.split("\n\n").map(|one| one.replace('\n', " ")).collect();
    paragraphs.join("\n\n").replace("[`", "`").replace("`]", "`")
}
