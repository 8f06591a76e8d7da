//! Rejects the keys that do not belong into a table, and suggests the right ones.

use resources_service::settings_file::SpannedError;
use toml::de::DeTable;

use super::target::Target;
use super::{catalog, nearest};
use crate::keys::{Entry, Keys, in_order};
use crate::protocol::PROTOCOLS;

/// The names that other tools use for our keys, for suggestions.
const SYNONYMS: [(&[&str], &str); 17] = [
    (&["name", "title", "friendly_name"], "display_name"),
    (&["interval", "period", "frequency"], "every"),
    (&["target", "host", "hostname", "uri", "endpoint", "port"], "url"),
    (&["keyword", "text", "expect"], "contains"),
    (&["regex", "regexp", "pattern"], "matches"),
    (&["insecure", "insecure_skip_verify", "ignore_tls"], "verify"),
    (&["ca", "ca_file", "cacert"], "authority"),
    (&["username", "login"], "user"),
    (&["status_code", "status_codes", "valid_status_codes", "code"], "status"),
    (&["follow_redirects", "max_redirects"], "redirects"),
    (&["disabled", "active"], "enabled"),
    (&["ip", "resolve"], "address"),
    (&["retries", "max_retries", "maxretries", "failure_threshold"], "failures"),
    (&["proxy_url", "http_proxy", "https_proxy"], "proxy"),
    (&["source_ip", "source_address", "source_ip_address", "bind"], "source"),
    (&["cert", "cert_file", "client_cert"], "client_certificate"),
    (&["key", "key_file"], "client_key"),
];

fn unknown(key: &str) -> String {
    let all = || catalog::all().map(|key| key.name);
    let spelled = key.to_ascii_lowercase().replace('-', "_");
    let synonym = SYNONYMS.iter().find(|(words, _)| words.contains(&&*spelled));
    match synonym.map(|(_, ours)| *ours).or_else(|| nearest(&spelled, all())) {
        Some(ours) => format!("unknown key `{key}`; did you mean `{ours}`?"),
        None => {
            format!("unknown key `{key}`; a check has {}", all().collect::<Vec<_>>().join(", "))
        }
    }
}

/// Detects a check name whose unquoted dots TOML has read as nested tables. Returns the rest of the
/// name: `.b.c` for `[check.a.b.c]`.
fn dotted_name(table: &DeTable<'_>) -> Option<String> {
    let has_url = table.contains_key("url");
    table.iter().find_map(|(key, value)| {
        let key = key.get_ref();
        let inner =
            value.get_ref().as_table().filter(|_| !has_url || catalog::find(key).is_none())?;
        let rest = if inner.contains_key("url") { String::new() } else { dotted_name(inner)? };
        Some(format!(".{key}{rest}"))
    })
}

impl Keys<'_> {
    fn reject(&self, reason: impl Fn(&str) -> Option<String>) -> Result<(), SpannedError> {
        let error = |(key, _): Entry<'_>| Some(SpannedError::of(key, reason(key.get_ref())?));
        in_order(self.table).into_iter().find_map(error).map_or(Ok(()), Err)
    }

    pub(super) fn allow_in_default(&self) -> Result<(), SpannedError> {
        self.reject(|name| match catalog::find(name) {
            Some(key) if key.is_inherited => None,
            Some(_) => {
                let inherited = catalog::all().filter(|key| key.is_inherited);
                let inherited: Vec<_> = inherited.map(|key| key.name).collect();
                let inherited = inherited.join(", ");
                Some(format!("`{name}` belongs below a [check.NAME]; [default] has {inherited}"))
            }
            None => Some(unknown(name)),
        })
    }

    pub(super) fn allow_in_check(&self, name: &str) -> Result<(), SpannedError> {
        if let Some(rest) = dotted_name(self.table) {
            let first = rest.split('.').nth(1).unwrap_or_default();
            let reason = format!("a name with dots needs quotes; write [check.\"{name}{rest}\"]");
            return Err(self.error(first, reason));
        }
        self.reject(|key| catalog::find(key).is_none().then(|| unknown(key)))
    }

    pub(super) fn allow_for(&self, target: &Target) -> Result<(), SpannedError> {
        self.reject(|key| {
            (!target.protocol.takes(key)).then(|| {
                let fitting = PROTOCOLS.iter().filter(|it| it.takes(key)).flat_map(|it| it.schemes);
                let fitting: Vec<_> = fitting.map(|(scheme, _)| format!("{scheme}://")).collect();
                let (scheme, fitting) = (target.url.scheme(), fitting.join(" or "));
                format!("`{key}` does not apply to {scheme}:// URLs; remove it, or use {fitting}")
            })
        })
    }
}
