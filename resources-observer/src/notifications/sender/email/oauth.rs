//! Gets the access token with which an email channel signs in, by OAuth 2 with client credentials
//! (RFC 6749, section 4.4). Email through Microsoft 365 signs in this way.

use std::time::Duration;

use reqwest::header::{ACCEPT, CONTENT_TYPE};
use reqwest::{Method, StatusCode};
use resources_core::service::now_ms;
use resources_core::service::settings_file::SpannedError;
use serde::Deserialize;
use serde_json::Value;
use tokio::sync::Mutex;
use toml::Spanned;
use url::form_urlencoded::{Serializer, byte_serialize};
use url::{Host, Url};

use crate::notifications::secret::{Hidden, Secrets};
use crate::notifications::sender::endpoint::{Access, Endpoint, HttpResponse};
use crate::notifications::sender::error::KnownErrors;
use crate::notifications::sender::{FailureKind, Retry, SendError};
use crate::notifications::values::HttpUrl;

/// The host of Microsoft 365's token endpoint, and the default scope for its mail server.
const MICROSOFT: (&str, &str) =
    ("login.microsoftonline.com", "https://outlook.office365.com/.default");

/// The assumed lifetime of a token if the provider states none, in seconds.
const USUAL_LIFETIME_S: u64 = 300;

/// The errors of a token endpoint (RFC 6749, section 5.2).
const KNOWN_ERRORS: KnownErrors = &[
    ("invalid_client", Retry::Later, "the OAuth client secret is wrong or has expired"),
    ("unauthorized_client", Retry::Later, "check client_id, and the tenant in token_url"),
    ("invalid_scope", Retry::Later, "the OAuth provider does not grant this scope"),
];

/// The `oauth` table of an email channel, as it is written in a rules file.
#[derive(Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table with token_url, client_id and client_secret")]
pub(super) struct OAuthTable {
    token_url: Spanned<HttpUrl>,
    client_id: Hidden,
    client_secret: Hidden,
    scope: Option<String>,
    proxy: Option<Spanned<HttpUrl>>,
}

/// An OAuth 2 client with its current token.
pub(super) struct OAuth {
    endpoint: Endpoint,
    id: Hidden,
    secret: Hidden,
    scope: Option<String>,
    /// Locked during a request, so that all recipients share one token.
    current: Mutex<Option<AccessToken>>,
}

struct AccessToken {
    text: String,
    /// The period in which the token may be used. This is by the wall clock, which also runs while
    /// the host is suspended.
    usable_ms: std::ops::Range<u64>,
}

impl OAuth {
    pub(super) fn new(table: OAuthTable) -> Result<Self, SpannedError> {
        let OAuthTable { token_url, client_id: id, client_secret: secret, scope, proxy } = table;
        let HttpUrl(url) = token_url.get_ref();
        if url.scheme() != "https" && !is_loopback(url) {
            let allowed = "the client secret is sent over TLS only; begin token_url with https://";
            return Err(SpannedError::of(&token_url, allowed));
        }
        let (host, its_scope) = MICROSOFT;
        let scope = scope.or_else(|| (url.host_str() == Some(host)).then(|| its_scope.to_owned()));
        let mut secrets = Secrets::default();
        secrets.add(secret.reveal());
        secrets.add_base64(&basic_login(&id, &secret).join(":"));
        let endpoint = Endpoint::new(url.clone(), Access { timeout: None, proxy }, secrets)?;
        Ok(Self { endpoint, id, secret, scope, current: Mutex::default() })
    }

    /// How long [`token`](Self::token) takes at most.
    pub(super) fn max_request_time(&self) -> Duration {
        2 * self.endpoint.timeout
    }

    /// The current token, or a new one when that is about to expire.
    pub(super) async fn token(&self) -> Result<String, SendError> {
        self.token_at(now_ms()).await
    }

    async fn token_at(&self, now_ms: u64) -> Result<String, SendError> {
        let mut current = self.current.lock().await;
        if let Some(token) = current.as_ref().filter(|token| token.usable_ms.contains(&now_ms)) {
            return Ok(token.text.clone());
        }
        let token = self.request(now_ms).await.map_err(|error| SendError {
            cause: format!("no OAuth token for the e-mail: {error}"),
            // Always retry: the notification is not at fault, and the problem can be fixed at the
            // provider.
            retry: if error.is_temporary() { error.retry } else { Retry::Later },
            ..error
        })?;
        Ok(current.insert(token).text.clone())
    }

    /// Makes the next attempt get a new token.
    pub(super) async fn forget(&self) {
        *self.current.lock().await = None;
    }

    async fn request(&self, now_ms: u64) -> Result<AccessToken, SendError> {
        let mut response = self.post(false).await?;
        // Providers take the secret either in the form or by Basic authentication, and do not say
        // which. So if the form is refused, try Basic authentication.
        if response.status == StatusCode::UNAUTHORIZED || response.body.contains("invalid_client") {
            response =
                self.post(true).await.ok().filter(|it| it.status.is_success()).unwrap_or(response);
        }
        if !response.status.is_success() {
            let error = self.endpoint.error_from(&response, response.retry());
            return Err(response.explain(error, KNOWN_ERRORS));
        }
        // The error does not quote this response, as it may hold a token under another name than
        // `access_token`.
        access_token(&response.body, now_ms).ok_or_else(|| {
            let server = self.endpoint.server();
            let cause = format!("the response of {server} has no access_token; check token_url");
            SendError::temporary(FailureKind::Credentials, cause)
        })
    }

    async fn post(&self, as_login: bool) -> Result<HttpResponse, SendError> {
        let mut fields = vec![("grant_type", "client_credentials")];
        fields.extend(self.scope.as_deref().map(|scope| ("scope", scope)));
        let mut request = self.endpoint.request(Method::POST, self.endpoint.url.clone());
        if as_login {
            let [id, secret] = basic_login(&self.id, &self.secret);
            request = request.basic_auth(id, Some(secret));
        } else {
            fields
                .extend([("client_id", self.id.reveal()), ("client_secret", self.secret.reveal())]);
        }
        let request = request
            .header(CONTENT_TYPE, "application/x-www-form-urlencoded")
            .header(ACCEPT, "application/json")
            .body(Serializer::new(String::new()).extend_pairs(fields).finish());
        self.endpoint.fetch(request).await
    }
}

/// The user and password for Basic authentication. OAuth 2 encodes both like the fields of a form.
fn basic_login(id: &Hidden, secret: &Hidden) -> [String; 2] {
    [id, secret].map(|part| byte_serialize(part.reveal().as_bytes()).collect())
}

fn is_loopback(url: &Url) -> bool {
    match url.host() {
        Some(Host::Ipv4(address)) => address.is_loopback(),
        Some(Host::Ipv6(address)) => address.is_loopback(),
        name => name == Some(Host::Domain("localhost")),
    }
}

/// Reads the token from a response. It is used for three quarters of its lifetime.
fn access_token(body: &str, now_ms: u64) -> Option<AccessToken> {
    let body: Value = serde_json::from_str(body).ok()?;
    let text = body["access_token"].as_str().filter(|text| !text.is_empty())?.to_owned();
    // Some providers write the number as a string.
    let lifetime = &body["expires_in"];
    let lifetime_s = lifetime.as_u64().or_else(|| lifetime.as_str()?.parse().ok());
    let used_ms = lifetime_s.unwrap_or(USUAL_LIFETIME_S).saturating_mul(750);
    // The period starts a second early. Other recipients that are waiting for this token may have
    // read the clock just before `now_ms`, and must find the token usable too.
    let usable_ms = now_ms.saturating_sub(1_000)..now_ms.saturating_add(used_ms);
    Some(AccessToken { text, usable_ms })
}

#[cfg(test)]
mod tests;
