//! Describes one route for the generated API reference. Each handler has a function that returns an
//! [`Operation`]. Like this module, those functions are compiled only for tests.

use std::collections::BTreeMap;

use resources_model::contract::MAX_TIME_MS;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde_json::{Value, json};

/// Returns a reference to the schema of a type, and adds that schema to the generator.
pub(crate) type Type = fn(&mut SchemaGenerator) -> Schema;

pub(crate) const JSON: &str = "application/json";

/// The description of a route. It leaves out the method, the path and the required role, which the
/// table of routes provides.
#[derive(Default)]
pub(crate) struct Operation {
    pub(crate) summary: &'static str,
    /// Further explanation, in Markdown.
    pub(crate) details: String,
    pub(crate) parameters: Vec<Parameter>,
    /// Whether an unknown parameter is an error.
    pub(crate) checks_query: bool,
    /// Whether the handler needs a session, although its access rule admits anybody.
    pub(crate) needs_session: bool,
    pub(crate) body: Option<Type>,
    /// Whether the request body is an uploaded file instead of JSON.
    pub(crate) is_upload: bool,
    /// The possible responses, by HTTP status.
    pub(crate) responses: BTreeMap<u16, Response>,
}

#[derive(Default)]
pub(crate) struct Response {
    pub(crate) meaning: String,
    /// The type of the body for each media type. Empty for an error, whose body is always the same,
    /// and for a response without a body.
    pub(crate) content: Vec<(&'static str, Type)>,
}

pub(crate) struct Parameter {
    pub(crate) name: &'static str,
    pub(crate) is_in_path: bool,
    pub(crate) meaning: String,
    pub(crate) schema: Value,
    /// An example value. A test sends the examples of all parameters of a route in one request, so
    /// they must be valid together.
    pub(crate) example: Value,
}

impl Operation {
    pub(crate) fn new(summary: &'static str) -> Self {
        Self { summary, ..Self::default() }
    }

    pub(crate) fn details(self, details: impl Into<String>) -> Self {
        Self { details: details.into(), ..self }
    }

    /// Describes `{name}` in the path.
    pub(crate) fn path(mut self, name: &'static str, meaning: &str, example: &str) -> Self {
        self.parameters
            .push(Parameter { is_in_path: true, ..Parameter::text(name, meaning, example) });
        self
    }

    /// Describes `{host}` in the path.
    pub(crate) fn host(self) -> Self {
        self.path("host", "The name of the host.", "web-1")
    }

    /// Describes the query parameters. `known` are the names that the handler accepts, and `all`
    /// must describe exactly these, in the same order.
    #[track_caller]
    pub(crate) fn query<const N: usize>(mut self, known: &[&str], all: [Parameter; N]) -> Self {
        assert_eq!(all.each_ref().map(|one| one.name), known, "describe every parameter");
        self.parameters.extend(all);
        Self { checks_query: true, ..self }
    }

    pub(crate) fn body<T: JsonSchema>(self) -> Self {
        Self { body: Some(SchemaGenerator::subschema_for::<T>), ..self }
    }

    pub(crate) fn upload(self) -> Self {
        Self { is_upload: true, ..self }
    }

    /// Adds a response whose body is the JSON of `T`.
    pub(crate) fn json<T: JsonSchema>(self, status: u16, meaning: &str) -> Self {
        self.status(status, meaning).content::<T>(status, JSON)
    }

    /// Adds a response with this status. If it has a body other than the usual error body, describe
    /// that with [`content`](Self::content).
    pub(crate) fn status(mut self, status: u16, meaning: &str) -> Self {
        meaning.clone_into(&mut self.responses.entry(status).or_default().meaning);
        self
    }

    pub(crate) fn content<T: JsonSchema>(mut self, status: u16, media_type: &'static str) -> Self {
        let content = &mut self.responses.entry(status).or_default().content;
        content.push((media_type, SchemaGenerator::subschema_for::<T>));
        self
    }

    /// Adds the 503 response of a route that reads the history database.
    pub(crate) fn reads_history(self) -> Self {
        self.status(503, "History is off or damaged, or too many requests are waiting for it.")
    }

    /// Adds the 503 response of a route that publishes an event to the broker.
    pub(crate) fn publishes(self) -> Self {
        self.status(503, "The broker did not confirm the event within 5 s.")
    }
}

impl Parameter {
    fn new(name: &'static str, meaning: &str, schema: Value, example: Value) -> Self {
        Self { name, is_in_path: false, meaning: meaning.to_owned(), schema, example }
    }

    pub(crate) fn text(name: &'static str, meaning: &str, example: &str) -> Self {
        Self::new(name, meaning, json!({"type": "string"}), example.into())
    }

    /// A parameter with a comma-separated list of names. `things` says what they name, such as
    /// "hosts".
    pub(crate) fn names(name: &'static str, things: &str, example: &str) -> Self {
        let max = crate::defaults::MAX_NAMES;
        Self::text(
            name,
            &format!("Names of {things}, separated by commas; at most {max}."),
            example,
        )
    }

    /// A parameter with search terms. `within` says which texts are searched.
    pub(crate) fn words(name: &'static str, within: &str, example: &str) -> Self {
        let max = crate::defaults::MAX_SEARCH_WORDS;
        Self::text(
            name,
            &format!("Up to {max} search terms. Each must occur in {within}, ignoring case."),
            example,
        )
    }

    /// Adds to a [`words`](Self::words) parameter that its terms can be negated.
    pub(crate) fn with_exclusions(mut self) -> Self {
        self.meaning += " A term that begins with `-` or `!` must not occur.";
        self
    }

    /// The parameter `metric`, for a route that also takes `resource`.
    pub(crate) fn metric() -> Self {
        let meaning = "One metric name, which may contain commas. May be repeated. These metrics \
                       are added after the ones in `resource`, and replace its default.";
        Self::text("metric", meaning, "cpu")
    }

    /// The parameter `limit`, from 0 to `max`.
    pub(crate) fn limit(meaning: &str, default: usize, max: usize) -> Self {
        let schema = json!({"type": "integer", "minimum": 0, "maximum": max, "default": default});
        Self::new("limit", meaning, schema, 10.into())
    }

    pub(crate) fn switch(name: &'static str, meaning: &str) -> Self {
        Self::new(name, meaning, json!({"type": "boolean", "default": false}), true.into())
    }

    /// A parameter with a whole number from 1 to `max`.
    pub(crate) fn count(name: &'static str, meaning: &str, max: u64, example: u64) -> Self {
        let schema = json!({"type": "integer", "minimum": 1, "maximum": max});
        Self::new(name, meaning, schema, example.into())
    }

    /// A parameter whose value must be one of `words`.
    pub(crate) fn word(name: &'static str, meaning: &str, words: &[&str], example: &str) -> Self {
        Self::new(name, meaning, json!({"type": "string", "enum": words}), example.into())
    }

    /// A parameter whose value is a variant of the enum `T`. It only refers to the schema of `T`,
    /// so some route must also use `T` in a request or response body.
    pub(crate) fn of<T: JsonSchema>(name: &'static str, meaning: &str, example: &str) -> Self {
        let schema = json!({"$ref": format!("#/components/schemas/{}", T::schema_name())});
        Self::new(name, meaning, schema, example.into())
    }

    pub(crate) fn time(name: &'static str, meaning: &str, example: u64) -> Self {
        let schema = json!({"type": ["integer", "string"], "minimum": 0, "maximum": MAX_TIME_MS});
        let meaning = format!("{meaning} Milliseconds, or an ISO date or time.");
        Self::new(name, &meaning, schema, example.into())
    }

    /// The parameter `from`. Its example is an hour before the example of [`to`](Self::to).
    pub(crate) fn from(meaning: &str) -> Self {
        Self::time("from", meaning, 1_790_000_000_000)
    }

    pub(crate) fn to(meaning: &str) -> Self {
        Self::time("to", meaning, 1_790_003_600_000)
    }

    /// The parameter `to`, for a range that ends now by default.
    pub(crate) fn to_now() -> Self {
        Self::to("The end of the range, exclusive; by default now.")
    }

    pub(crate) fn default(mut self, value: impl Into<Value>) -> Self {
        self.schema["default"] = value.into();
        self
    }
}
