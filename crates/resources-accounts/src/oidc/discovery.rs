//! Validates the provider's discovery document, and extracts its endpoints. It does no I/O.

use resources_service::origin::is_loopback;
use serde::Deserialize;
use url::Url;

use super::failure::quoted;

/// The document at `/.well-known/openid-configuration`.
#[derive(Deserialize)]
pub(super) struct Document {
    issuer: String,
    authorization_endpoint: String,
    token_endpoint: String,
    jwks_uri: String,
    userinfo_endpoint: Option<String>,
    scopes_supported: Option<Vec<String>>,
    token_endpoint_auth_methods_supported: Option<Vec<String>>,
}

/// The validated discovery document.
#[derive(Debug)]
pub(super) struct Discovery {
    /// The issuer, spelled exactly as in ID tokens.
    pub(super) issuer: String,
    pub(super) authorization: Url,
    pub(super) token: Url,
    pub(super) keys: Url,
    pub(super) userinfo: Option<Url>,
    /// Whether the token endpoint accepts basic authentication. Otherwise the client secret goes
    /// into the form.
    pub(super) takes_basic_auth: bool,
    scopes: Option<Vec<String>>,
}

/// The URL of the discovery document of `issuer`.
pub(super) fn address(issuer: &Url) -> Url {
    let mut address = issuer.clone();
    let path = issuer.path().trim_end_matches('/');
    address.set_path(&format!("{path}/.well-known/openid-configuration"));
    address
}

impl Discovery {
    /// Checks that the document belongs to `issuer`, and that its endpoints use HTTPS. Plain HTTP
    /// is allowed only if both the issuer and the endpoint are on localhost.
    pub(super) fn check(document: Document, issuer: &Url) -> Result<Self, String> {
        // Compare the discovery URLs, which ignore a trailing slash. Some issuers end with one, and
        // people leave it out of the setting.
        if !Url::parse(&document.issuer).is_ok_and(|named| address(&named) == address(issuer)) {
            return Err(format!(
                "the provider calls itself {}, not {issuer}; correct --oidc-issuer",
                quoted(&document.issuer)
            ));
        }
        let is_local =
            |url: &Url| url.scheme() == "http" && url.host_str().is_some_and(is_loopback);
        let is_private = |url: &Url| url.scheme() == "https" || (is_local(url) && is_local(issuer));
        let endpoint = |text: &str| {
            Url::parse(text).ok().filter(is_private).ok_or_else(|| {
                format!("the provider's endpoint {} has no HTTPS; correct it there", quoted(text))
            })
        };
        let methods = document.token_endpoint_auth_methods_supported.unwrap_or_default();
        let supports = |method: &str| methods.iter().any(|supported| supported == method);
        Ok(Self {
            authorization: endpoint(&document.authorization_endpoint)?,
            token: endpoint(&document.token_endpoint)?,
            keys: endpoint(&document.jwks_uri)?,
            userinfo: document.userinfo_endpoint.as_deref().map(endpoint).transpose()?,
            takes_basic_auth: supports("client_secret_basic") || !supports("client_secret_post"),
            issuer: document.issuer,
            scopes: document.scopes_supported,
        })
    }

    /// The value of `scope`: the `chosen` scopes, or else the usual ones.
    pub(super) fn scope(&self, chosen: &[String]) -> String {
        let mut scopes = vec!["openid"];
        if chosen.is_empty() {
            // Request only the scopes that the provider lists, because several providers reject
            // unknown ones. Without such a list, omit `groups`, which is not a standard scope.
            scopes.extend(["profile", "email", "groups"].into_iter().filter(|&scope| {
                match &self.scopes {
                    Some(supported) => supported.iter().any(|supported| supported == scope),
                    None => scope != "groups",
                }
            }));
        }
        let chosen = chosen.iter().flat_map(|text| text.split_whitespace());
        scopes.extend(chosen.filter(|scope| *scope != "openid"));
        scopes.join(" ")
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn check(key: &str, value: Value) -> Result<Discovery, String> {
        let mut document = json!({
            "issuer": "https://id.example.com/o/",
            "authorization_endpoint": "https://id.example.com/auth",
            "token_endpoint": "https://id.example.com/token",
            "jwks_uri": "https://keys.example.com/",
        });
        document[key] = value;
        let issuer = Url::parse("https://id.example.com/o").unwrap();
        Discovery::check(serde_json::from_value(document).unwrap(), &issuer)
    }

    #[test]
    fn another_issuer_and_endpoints_without_https_are_rejected() {
        assert_eq!(check("other", json!(1)).unwrap().issuer, "https://id.example.com/o/");
        let other = check("issuer", json!("https://id.example.com/p")).unwrap_err();
        assert!(other.contains("correct --oidc-issuer"), "{other}");
        for key in ["authorization_endpoint", "token_endpoint", "jwks_uri", "userinfo_endpoint"] {
            for address in ["http://id.example.com/", "http://localhost/", "javascript:alert(1)"] {
                assert!(check(key, json!(address)).unwrap_err().contains("no HTTPS"), "{key}");
            }
        }
    }

    #[test]
    fn groups_are_requested_only_where_they_are_offered_or_chosen() {
        let supporting = |scopes| check("scopes_supported", scopes).unwrap();
        assert_eq!(supporting(Value::Null).scope(&[]), "openid profile email");
        assert_eq!(supporting(json!(["groups", "email"])).scope(&[]), "openid email groups");
        let chosen = ["openid roles".to_owned(), "email".to_owned()];
        assert_eq!(supporting(json!([])).scope(&chosen), "openid roles email");
    }
}
