//! Makes the rules editable in the dashboard: says how the dashboard's rules are merged with the
//! operator's hand-written rules file, and which keys are secrets.

use resources_rules::join;
use resources_service::editing::{
    EditError, EditResponse, Editable, Hint, ParseError, Part, Trial,
};
use toml::{Table, Value};
use url::Url;

use super::{RulesFile, allowed};
use crate::hub_url;
use crate::notifications::{ActiveConfig, Channels, FROM_DASHBOARD_KEY};

/// The keys of a channel that hold no secret. Any other key is hidden, including keys that are
/// added later.
const PUBLIC: [&str; 22] = [
    "type",
    "rate",
    "retry_for",
    "parallel",
    "list",
    "per_alert",
    "log_lines",
    "summary",
    "summary_at",
    "priority",
    "timeout",
    "method",
    "content_type",
    "chat",
    "topic",
    "room",
    "server",
    "port",
    "tls",
    "hello",
    "from",
    "to",
];

/// The keys of a channel that are tables in which each value is a separate secret.
const TABLES: [&str; 4] = ["headers", "secrets", "env", "oauth"];

/// The keys that decide where a channel's secrets are sent. When one changes, the secrets must be
/// entered again. Otherwise an admin could learn a stored secret by sending it to a server of their
/// own. `template` is among these keys, as a template could write the secrets into an error
/// message.
const ADDRESSES: [&str; 8] =
    ["type", "url", "proxy", "server", "port", "tls", "method", "template"];

/// The name by which the dashboard tests the heartbeat. No channel can have it.
const HEARTBEAT_TRIAL: &str = "[heartbeat]";

impl Editable for RulesFile {
    const PART: Part = Part::Rules;

    fn parse_located(&self, path: &str, text: &str) -> Result<ActiveConfig, ParseError> {
        Ok(Self::parse_config(path, text)?)
    }

    fn join(&self, operator: Table, mut dashboard: Table) -> Result<Table, EditError> {
        allowed::check(&operator, &dashboard)?;
        let channels =
            dashboard.get_mut("reaction").and_then(Value::as_table_mut).into_iter().flatten();
        for channel in channels.filter_map(|(_, channel)| channel.as_table_mut()) {
            channel.insert(FROM_DASHBOARD_KEY.to_owned(), Value::Boolean(true));
        }
        Ok(join::rules(operator, dashboard))
    }

    fn remove_conflicts(operator: &Table, dashboard: &mut Table) {
        allowed::remove_clashes(operator, dashboard);
    }

    fn is_secret(path: &[&str]) -> bool {
        match path {
            // The dashboard's URL is a secret, as it may contain an access link.
            ["page_url"] => true,
            ["job", _, key] => *key == "token",
            ["heartbeat", key] => *key != "every",
            ["reaction", _, key] => !PUBLIC.contains(key) && !TABLES.contains(key),
            ["reaction", _, table, key] => {
                TABLES.contains(table) && (*table, *key) != ("oauth", "scope")
            }
            _ => false,
        }
    }

    fn hint(path: &[&str], secret: &str, _: &serde_json::Value) -> Option<Hint> {
        let is_url = matches!(
            path,
            ["page_url"]
                | ["heartbeat", "url" | "proxy"]
                | ["reaction", _, "url" | "proxy"]
                | ["reaction", _, "oauth", "token_url" | "proxy"]
        );
        let url: Url = secret.parse().ok().filter(|_| is_url)?;
        url.has_host().then(|| Hint { text: url.origin().ascii_serialization(), is_masked: false })
    }

    fn warnings(ActiveConfig { rules, channels }: &ActiveConfig) -> Vec<String> {
        rules.warnings().into_iter().chain(channels.iter().flat_map(Channels::warnings)).collect()
    }

    /// Shows the hub's URL as the operator's `page_url`, so that the dashboard stores none.
    fn add_flags(&self, operator: &mut Table) {
        if let Some(url) = hub_url::get() {
            operator.entry(hub_url::KEY).or_insert(url.as_str().into());
        }
    }

    fn is_address(path: &[&str]) -> bool {
        match path {
            ["heartbeat", key] | ["reaction", _, key] => ADDRESSES.contains(key),
            ["reaction", _, "oauth", key] => {
                !matches!(*key, "client_id" | "client_secret" | "scope")
            }
            _ => false,
        }
    }

    fn trial(&self, settings: ActiveConfig, name: &str) -> Result<Trial<EditResponse>, EditError> {
        let channels = settings.channels.unwrap_or_default();
        let trial = match name {
            HEARTBEAT_TRIAL => channels.test_heartbeat_url(),
            _ => channels
                .test_for_dashboard(name)
                .map_err(|reason| EditError::at(&["reaction", name], reason))?,
        };
        Ok(Box::pin(async { EditResponse::Tried(trial.await) }))
    }
}
