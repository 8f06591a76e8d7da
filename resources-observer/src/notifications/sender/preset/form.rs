//! Describes the dashboard's form for a notification channel. `make reference` writes all forms to
//! a file.

use serde::Serialize;
use serde_json::{Value, json};

use super::service::ServiceSpec;

pub(super) struct Form {
    name: &'static str,
    fields: Vec<Field>,
    takes_summary: bool,
}

#[derive(Serialize)]
pub(super) struct Field(Value);

impl Field {
    /// The type of `example` says whether the key takes a text, a number or a list.
    pub(super) fn new(key: &str, label: &str, example: impl Serialize) -> Self {
        Self(json!({"key": key, "label": label, "example": example}))
    }

    pub(super) fn hint(self, hint: &str) -> Self {
        self.with("hint", hint)
    }

    pub(super) fn choices(self, choices: &[&str]) -> Self {
        self.with("choices", choices)
    }

    pub(super) fn optional(self) -> Self {
        self.with("optional", true)
    }

    /// Optional, and shown under "More".
    pub(super) fn rare(self) -> Self {
        self.optional().with("rare", true)
    }

    fn with(mut self, key: &str, value: impl Into<Value>) -> Self {
        self.0[key] = value.into();
        self
    }
}

impl Form {
    pub(super) fn new(name: &'static str, fields: impl Into<Vec<Field>>) -> Self {
        Self { name, fields: fields.into(), takes_summary: true }
    }

    /// Adds the fields for the priority and for a URL that has a default.
    pub(super) fn with_common_fields(mut self, spec: &ServiceSpec) -> Self {
        self.takes_summary = !spec.opens_incidents;
        self.fields.extend(spec.priorities.as_ref().map(|scale| match scale.words {
            [first, ..] => Field::new("priority", "Priority", first).choices(scale.words).rare(),
            [] => {
                let highest = scale.numbers.as_ref().map(|numbers| *numbers.end());
                Field::new("priority", "Priority", highest)
                    .hint(&format!("From {}.", scale.allowed))
                    .rare()
            }
        }));
        if let Some(url) = spec.default_url
            && self.fields.iter().all(|field| field.0["key"] != "url")
        {
            let hint = "Only for a self-hosted server or a proxy.";
            self.fields.push(Field::new("url", "API URL", url).hint(hint).rare());
        }
        self
    }

    pub(super) fn into_json(self, kind: &str, is_secret: impl Fn(&str) -> bool) -> Value {
        let marked = |field: Field| {
            let is_secret = is_secret(field.0["key"].as_str().unwrap());
            field.with("secret", is_secret)
        };
        let fields = Vec::from_iter(self.fields.into_iter().map(marked));
        json!({"type": kind, "name": self.name, "fields": fields, "takes_summary": self.takes_summary})
    }

    pub(super) fn of_email() -> Self {
        Self::new(
            "Email",
            [
                Field::new("to", "To", ["ops@example.com"])
                    .hint("Separate several addresses with commas."),
                Field::new("from", "From", "monitor@example.com"),
                Field::new("server", "SMTP server", "smtp.example.com")
                    .hint("Your mail provider's outgoing server."),
                Field::new("user", "Username", "monitor@example.com").optional(),
                Field::new("password", "Password", "secret")
                    .hint("Many providers want an app password.")
                    .optional(),
                Field::new("port", "Port", 587)
                    .hint("587 by default. With 465, TLS is implicit.")
                    .rare(),
                Field::new("tls", "Encryption", "starttls")
                    .hint("Credentials are never sent without encryption.")
                    .choices(&["starttls", "implicit", "none"])
                    .rare(),
            ],
        )
    }

    pub(super) fn of_webhook() -> Self {
        Self::new(
            "Webhook",
            [
                Field::new("url", "URL", "https://example.com/alerts")
                    .hint("Receives the alerts as JSON."),
                Field::new("method", "Method", "POST").choices(&["POST", "PUT", "GET"]).rare(),
                Field::new("template", "Template", "{\"text\": {{ text }}}")
                    .hint("Replaces the JSON, as in {\"text\": {{ text }}}.")
                    .rare(),
                Field::new("content_type", "Content type", "application/json").rare(),
                Field::new("secret", "Signing secret", "secret")
                    .hint("Adds the header X-Resources-Signature.")
                    .rare(),
            ],
        )
    }
}
