//! Checks a value against the part of JSON Schema that openapi.json uses.

use std::collections::BTreeSet;

use serde_json::Value;

/// The OpenAPI document.
pub(super) struct Schemas(pub(super) Value);

/// The fields of an object that a schema describes, or why a value does not fit it.
type Outcome = Result<BTreeSet<String>, String>;

impl Schemas {
    pub(super) fn load() -> Self {
        let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/reference/openapi.json");
        Self(serde_json::from_slice(&std::fs::read(path).unwrap()).unwrap())
    }

    pub(super) fn named(&self, name: &str) -> &Value {
        &self.0["components"]["schemas"][name]
    }

    /// Panics unless `value` is what `schema` says, with every field it has described.
    #[track_caller]
    pub(super) fn check(&self, schema: &Value, value: &Value, at: &str) {
        self.whole(schema, value, at).unwrap();
    }

    fn whole(&self, schema: &Value, value: &Value, at: &str) -> Result<(), String> {
        let described = self.part(schema, value, at)?;
        let mut fields = value.as_object().into_iter().flat_map(|fields| fields.keys());
        let unknown = fields.find(|name| !described.contains(*name));
        unknown.map_or(Ok(()), |name| Err(format!("{at}.{name} is not described")))
    }

    /// Any word of JSON Schema that this does not know fails the test.
    fn part(&self, schema: &Value, value: &Value, at: &str) -> Outcome {
        let mut described = BTreeSet::new();
        let (items, fields) = (value.as_array(), value.as_object());
        let length = items.map(|items| items.len() as u64);
        let characters = value.as_str().map(|text| text.chars().count() as u64);
        for (word, rule) in schema.as_object().unwrap() {
            let rules = || rule.as_array().unwrap().iter();
            let is_met = match word.as_str() {
                "$ref" => {
                    let referred = self.0.pointer(&rule.as_str().unwrap()[1..]);
                    described.extend(self.part(referred.expect("a schema"), value, at)?);
                    true
                }
                "oneOf" | "anyOf" => {
                    let outcomes: Vec<_> = rules().map(|one| self.part(one, value, at)).collect();
                    let fitting = outcomes.iter().flatten().count();
                    if fitting == 0 {
                        return Err(format!("{at} fits no variant: {outcomes:#?}"));
                    }
                    described.extend(outcomes.into_iter().flatten().flatten());
                    fitting == 1 || word == "anyOf"
                }
                "type" if rule.is_array() => rules().any(|one| is_of(one, value)),
                "type" => is_of(rule, value),
                "enum" => rules().any(|one| one == value),
                "const" => rule == value,
                "minimum" => value.as_f64().is_none_or(|number| Some(number) >= rule.as_f64()),
                "maximum" => value.as_f64() <= rule.as_f64(),
                "minItems" => length.is_none() || length >= rule.as_u64(),
                "maxItems" => length <= rule.as_u64(),
                "minLength" => characters.is_none() || characters >= rule.as_u64(),
                "maxLength" => characters <= rule.as_u64(),
                "required" => fields
                    .is_none_or(|own| rules().all(|name| own.contains_key(name.as_str().unwrap()))),
                "items" | "prefixItems" => {
                    for (i, item) in items.into_iter().flatten().enumerate() {
                        self.whole(rule.get(i).unwrap_or(rule), item, &format!("{at}[{i}]"))?;
                    }
                    true
                }
                "properties" | "additionalProperties" => {
                    for (name, field) in fields.into_iter().flatten() {
                        let own = if word == "properties" { &rule[name] } else { rule };
                        if own.is_object() {
                            self.whole(own, field, &format!("{at}.{name}"))?;
                        }
                        if own.is_object() || own == true {
                            described.insert(name.clone());
                        }
                    }
                    true
                }
                "description" => true,
                other => panic!("{at}: {other} is not checked by this test"),
            };
            if !is_met {
                return Err(format!("{at}: {value} is not {word} {rule}"));
            }
        }
        Ok(described)
    }
}

fn is_of(kind: &Value, value: &Value) -> bool {
    match kind.as_str().unwrap() {
        "object" => value.is_object(),
        "array" => value.is_array(),
        "string" => value.is_string(),
        "boolean" => value.is_boolean(),
        "null" => value.is_null(),
        "integer" => value.is_u64() || value.is_i64(),
        "number" => value.is_number(),
        other => panic!("{other} is no type"),
    }
}

#[test]
fn a_value_that_differs_from_its_schema_is_noticed() {
    let schemas = Schemas::load();
    let check = |text: &str| schemas.whole(schemas.named("Link"), &text.parse().unwrap(), "link");
    check(r#"{"state": "down", "reason": "lost", "since_ms": 1}"#).unwrap();
    for wrong in [
        r#"{"state": "up"}"#,
        r#"{"state": "sideways", "since_ms": 1}"#,
        r#"{"state": "down", "since_ms": 1}"#,
        r#"{"state": "up", "since_ms": -1}"#,
        r#"{"state": "up", "since_ms": 1, "reason": "none"}"#,
    ] {
        assert!(check(wrong).is_err(), "{wrong}");
    }
}
