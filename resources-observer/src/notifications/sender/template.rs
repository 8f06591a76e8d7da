//! Loads and renders the MiniJinja templates of channels, which put a notification's fields into a
//! text.
//!
//! `limits` and `meter` restrict the memory and the time that a template may use.

mod limits;
mod meter;

use std::collections::{BTreeMap, HashSet};
use std::error::Error as _;

use minijinja::value::{Object, Serde, Value};
use minijinja::{
    AutoEscape, Environment, Error, ErrorKind, State, UndefinedBehavior, context, escape_formatter,
};
use resources_core::service::settings_file::SpannedError;
use resources_model::zone::Zone;
use toml::Spanned;
use url::form_urlencoded::byte_serialize;

use super::{Retry, SendError};
use crate::notifications::notification::Notification;
use crate::notifications::secret::{Hidden, MASK, Secrets};

/// The name that MiniJinja is given for every template.
const NAME: &str = "template";

/// The variables of a template.
const VARIABLES: [&str; 13] = [
    "alerts",
    "group",
    "id",
    "outcome",
    "page_url",
    "reaction",
    "title",
    "summary",
    "test",
    "subject",
    "text",
    "traceparent",
    "truncated",
];

/// The two variables through which a template reads secrets. Only a webhook's template has them.
const ENV: &str = "env";
const SECRETS: &str = "secrets";

/// The variable by which filters know the time zone.
const ZONE: &str = "__zone";

#[derive(Debug, Default)]
struct TemplateZone(Zone);

impl Object for TemplateZone {}

/// How values are escaped.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Escaping {
    /// `{{ text }}` writes a JSON string with its quotes.
    Json,
    Html,
    /// For the fields of a form, or a URL's query.
    UrlEncoded,
    Plain,
}

impl Escaping {
    const fn escape(self) -> AutoEscape {
        match self {
            Self::Json => AutoEscape::Json,
            Self::Html => AutoEscape::Html,
            Self::UrlEncoded | Self::Plain => AutoEscape::None,
        }
    }
}

/// Why a template cannot be loaded or rendered.
#[derive(Debug, thiserror::Error)]
#[error("{message}")]
pub(super) struct TemplateError {
    message: String,
    /// Whether the template exceeded its memory or time, which may not happen with fewer alerts.
    is_over_budget: bool,
}

impl From<String> for TemplateError {
    fn from(message: String) -> Self {
        Self { message, is_over_budget: false }
    }
}

impl From<TemplateError> for SendError {
    fn from(error: TemplateError) -> Self {
        let retry = if error.is_over_budget { Retry::WithFewerAlerts } else { Retry::Never };
        Self { retry, ..Self::template(error) }
    }
}

/// A template that is known to work, as it has rendered example notifications.
pub(super) struct Template {
    environment: Environment<'static>,
    source: String,
    escaping: Escaping,
    /// The secrets that the template writes, to mask them in its errors.
    secrets: Secrets,
}

impl Template {
    /// Loads a template from a rules file, and tries it.
    pub(super) fn read(source: &Spanned<String>, escaping: Escaping) -> Result<Self, SpannedError> {
        Self::new(source.get_ref().clone(), escaping, None)
            .map_err(|reason| SpannedError::of(source, reason))
    }

    /// Like [`read`](Self::read), but the template may use `secrets.NAME` for one of `named`, and
    /// `env.NAME` for an environment variable. Adds every secret that its output may contain to
    /// `secrets`, so that the caller can mask them.
    pub(super) fn read_with_secrets(
        source: &Spanned<String>,
        escaping: Escaping,
        named: BTreeMap<String, Hidden>,
        secrets: &mut Secrets,
    ) -> Result<Self, SpannedError> {
        let template = Self::new(source.get_ref().clone(), escaping, Some(named));
        let template = template.map_err(|reason| SpannedError::of(source, reason))?;
        secrets.extend(&template.secrets);
        secrets.add_template_literals(source.get_ref());
        Ok(template)
    }

    fn new(
        source: String,
        escaping: Escaping,
        named: Option<BTreeMap<String, Hidden>>,
    ) -> Result<Self, TemplateError> {
        let mut environment = limits::environment();
        // Some alerts have no resource or no level. A missing field is rendered as nothing.
        environment.set_undefined_behavior(UndefinedBehavior::Chainable);
        environment.set_formatter(move |output, state, value| {
            if escaping == Escaping::UrlEncoded && !value.is_safe() {
                let text: String = byte_serialize(value.to_string().as_bytes()).collect();
                return Ok(output.write_str(&text)?);
            }
            escape_formatter(output, state, value)
        });
        if escaping == Escaping::UrlEncoded {
            // Replace the built-in `tojson`. It marks its result as safe, which would then not be
            // URL-encoded.
            environment.add_filter("tojson", |value: Value| {
                serde_json::to_string(&value)
                    .map_err(|error| Error::new(ErrorKind::InvalidOperation, error.to_string()))
            });
        }
        let source = limits::without_constant_products(&source);
        let mut template = Self { environment, source, escaping, secrets: Secrets::default() };
        if let Some(named) = named {
            template.add_secrets(&named)?;
        }
        template.check_variables()?;
        for several in [false, true] {
            let text = template.render(&Notification::example("test", 0, None, several))?;
            if escaping == Escaping::Json
                && let Err(error) = serde_json::from_str::<serde::de::IgnoredAny>(&text)
            {
                return Err(format!(
                    "the template does not produce valid JSON ({error}); {{{{ text }}}} writes \
                     its own quotes"
                )
                .into());
            }
        }
        Ok(template)
    }

    /// The variables that the template reads. `with_fields` gives paths such as `secrets.key`.
    fn variables(&self, with_fields: bool) -> Result<HashSet<String>, String> {
        variables_of(&self.source, with_fields)
    }

    /// Gives the template the secrets that it names, and no others.
    fn add_secrets(&mut self, named: &BTreeMap<String, Hidden>) -> Result<(), String> {
        let mut values: BTreeMap<&str, BTreeMap<String, String>> = BTreeMap::new();
        for path in self.variables(true)? {
            let mut words = path.split('.');
            let (variable, name) = (words.next().unwrap_or_default(), words.next());
            let (variable, name, value) = match (variable, name) {
                (ENV, Some(name)) => (ENV, name, Hidden::of_variable(name)?),
                (SECRETS, Some(name)) => {
                    let missing =
                        || format!("the template names secrets.{name}; set that key, too");
                    (SECRETS, name, named.get(name).cloned().ok_or_else(missing)?)
                }
                (ENV | SECRETS, None) => return Err(format!("write {{{{ {variable}.NAME }}}}")),
                _ => continue,
            };
            self.secrets.add_escaped(value.reveal());
            values.entry(variable).or_default().insert(name.to_owned(), value.reveal().to_owned());
        }
        for (variable, values) in values {
            self.environment.add_global(variable, Value::from(Serde(values)));
        }
        Ok(())
    }

    fn check_variables(&self) -> Result<(), String> {
        let unknown = self
            .variables(false)?
            .into_iter()
            .filter(|name| !VARIABLES.contains(&name.as_str()))
            .filter(|name| !self.environment.globals().any(|(global, _)| global == name));
        let known = VARIABLES.join(", ");
        unknown.min().map_or(Ok(()), |name| {
            Err(format!("the template names {name}, but there is only {known}"))
        })
    }

    /// Like [`render`](Self::render), with `***` for each secret that the template names.
    pub(super) fn render_masked(
        &self,
        notification: &Notification,
    ) -> Result<String, TemplateError> {
        let mut environment = self.environment.clone();
        let named = self.environment.globals().filter(|(name, _)| [ENV, SECRETS].contains(name));
        for (variable, values) in named {
            let names = values.try_iter().into_iter().flatten();
            let masks: BTreeMap<String, &str> =
                names.map(|name| (name.to_string(), MASK)).collect();
            environment.add_global(variable.to_owned(), Value::from(Serde(masks)));
        }
        self.render_in(&environment, notification)
    }

    /// Renders the text for one notification. An error names the line of the template.
    pub(super) fn render(&self, notification: &Notification) -> Result<String, TemplateError> {
        self.render_in(&self.environment, notification)
    }

    fn render_in(
        &self,
        environment: &Environment<'_>,
        notification: &Notification,
    ) -> Result<String, TemplateError> {
        let fields = Value::from(Serde(notification));
        let zone =
            Value::from_object(TemplateZone(notification.clock.zone.clone().unwrap_or_default()));
        let (subject, text) = (notification.subject(), notification.text());
        let outcome = Value::from(Serde(notification.outcome()));
        let texts =
            context! { title => notification.title(), subject, text, outcome, __zone => zone };
        let context = context! { ..texts, ..fields };
        limits::render(environment, &self.source, self.escaping.escape(), context).map_err(
            |error| TemplateError {
                message: self.secrets.masked(&one_line(&error)),
                is_over_budget: error
                    .source()
                    .is_some_and(|source| source.is::<meter::OverBudget>()),
            },
        )
    }
}

fn variables_of(source: &str, with_fields: bool) -> Result<HashSet<String>, String> {
    limits::variables(source, with_fields).map_err(|error| one_line(&error))
}

/// Whether a webhook with this template would read an environment variable.
pub(crate) fn reads_environment(source: &str) -> bool {
    let paths = variables_of(&limits::without_constant_products(source), true).unwrap_or_default();
    paths.iter().any(|path| path.split('.').next() == Some(ENV))
}

/// The filter that formats a time in milliseconds, by default as `2026-01-31 18:00 CET`.
fn datetimeformat(
    state: &State<'_, '_>,
    time_ms: u64,
    format: Option<&str>,
) -> Result<String, Error> {
    let zone = state
        .lookup(ZONE)
        .and_then(|zone| zone.downcast_object::<TemplateZone>())
        .unwrap_or_default();
    jiff::fmt::strtime::format(format.unwrap_or("%Y-%m-%d %H:%M %Z"), &zone.0.at(time_ms))
        .map_err(|error| Error::new(ErrorKind::InvalidOperation, error.to_string()))
}

fn one_line(error: &Error) -> String {
    let at = error.line().map_or(String::new(), |line| format!(" in its line {line}"));
    let detail = error.detail().map_or_else(|| error.kind().to_string(), str::to_owned);
    format!("the template cannot be used{at}: {}", detail.replace('\n', " "))
}

#[cfg(test)]
mod tests;
