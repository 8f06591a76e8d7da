//! Sends a notification to a webhook, as JSON or rendered by a template, and optionally signs it.
//!
//! The response's status decides whether a failed request is retried: see `HttpResponse::retry` in
//! `endpoint.rs`. `delivery` makes the retries.

use std::collections::BTreeMap;

use reqwest::Method;
use reqwest::header::{CONTENT_TYPE, HeaderMap, HeaderValue};
use resources_core::service::now_ms;
use resources_core::service::settings_file::SpannedError;
use ring::hmac;
use serde::Deserialize;
use toml::Spanned;

use super::endpoint::{Access, Endpoint, Timeout};
use super::headers::{Headers, IDEMPOTENCY, SIGNATURE, TRACE};
use super::template::{Escaping, Template};
use super::{SendError, Sent};
use crate::notifications::message::as_json;
use crate::notifications::notification::{Notification, hex};
use crate::notifications::secret::{Hidden, Secrets};
use crate::notifications::values::HttpUrl;

/// `type = "webhook"`, as it is written in a rules file.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct WebhookTable {
    url: HttpUrl,
    method: Option<Spanned<HttpMethod>>,
    #[serde(default)]
    headers: Headers,
    template: Option<Spanned<String>>,
    content_type: Option<Spanned<String>>,
    /// The secrets that the template can write, by name.
    #[serde(default)]
    secrets: BTreeMap<String, Hidden>,
    /// The key with which requests are signed.
    secret: Option<Hidden>,
    timeout: Option<Timeout>,
    proxy: Option<Spanned<HttpUrl>>,
}

#[derive(Deserialize)]
#[serde(rename_all = "UPPERCASE")]
enum HttpMethod {
    #[serde(alias = "post")]
    Post,
    #[serde(alias = "put")]
    Put,
    /// The template is the URL's query, as SMS gateways want it.
    #[serde(alias = "get")]
    Get,
}

/// A channel of the type `webhook`.
pub(crate) struct Webhook {
    pub(super) endpoint: Endpoint,
    method: Method,
    headers: HeaderMap,
    template: Option<Template>,
    key: Option<hmac::Key>,
}

impl Webhook {
    pub(super) fn new(table: WebhookTable) -> Result<Self, SpannedError> {
        let mut secrets = Secrets::default();
        let mut headers = table.headers.into_map(&mut secrets);
        let has_template = table.template.is_some();
        let method = match table.method.as_ref().map(|method| (method, method.get_ref())) {
            None | Some((_, HttpMethod::Post)) => Method::POST,
            Some((_, HttpMethod::Put)) => Method::PUT,
            Some((_, HttpMethod::Get)) if has_template && table.content_type.is_none() => {
                Method::GET
            }
            Some((given, HttpMethod::Get)) => {
                let allowed =
                    "GET has no content_type, and its query is a template: \"text={{ text }}\"";
                return Err(SpannedError::of(given, allowed));
            }
        };
        let escaping = if method == Method::GET {
            Escaping::UrlEncoded
        } else {
            let (content_type, escaping) = content_type_of(table.content_type, has_template)?;
            headers.insert(CONTENT_TYPE, content_type);
            escaping
        };
        let read =
            |source| Template::read_with_secrets(&source, escaping, table.secrets, &mut secrets);
        let template = table.template.map(read).transpose()?;
        let key = table.secret.map(|secret| {
            secrets.add(secret.reveal());
            hmac::Key::new(hmac::HMAC_SHA256, secret.reveal().as_bytes())
        });
        let access = Access { timeout: table.timeout, proxy: table.proxy };
        let endpoint = Endpoint::new(table.url.0, access, secrets)?;
        Ok(Self { endpoint, method, headers, template, key })
    }

    fn body(&self, notification: &Notification) -> Result<String, SendError> {
        match &self.template {
            Some(template) => Ok(template.render(notification)?),
            None => as_json(notification).map_err(SendError::template),
        }
    }

    /// The request's body, with its secrets masked.
    pub(super) fn masked_body(&self, notification: &Notification) -> Option<String> {
        let Some(template) = &self.template else { return as_json(notification).ok() };
        Some(self.endpoint.secrets.masked(&template.render_masked(notification).ok()?))
    }

    pub(super) async fn send(&self, notification: &Notification) -> Result<Sent, SendError> {
        let body = self.body(notification)?;
        let mut url = self.endpoint.url.clone();
        let is_query = self.method == Method::GET;
        if is_query {
            let parts = url.query().into_iter().chain([body.trim()]);
            url.set_query(Some(&parts.collect::<Vec<_>>().join("&")));
        }
        let mut request = self.endpoint.request(self.method.clone(), url);
        request = request.headers(self.headers.clone()).header(IDEMPOTENCY, &*notification.id);
        if let Some(trace) = &notification.traceparent {
            request = request.header(TRACE, &**trace);
        }
        if let Some(key) = &self.key {
            request = request.header(SIGNATURE, sign(key, now_ms() / 1_000, &body));
        }
        self.endpoint.call(if is_query { request } else { request.body(body) }).await
    }
}

/// The signature `t=<seconds>,v1=<HMAC>`. The time is signed too, so that an old request cannot be
/// replayed.
fn sign(key: &hmac::Key, seconds: u64, body: &str) -> String {
    let tag = hmac::sign(key, format!("{seconds}.{body}").as_bytes());
    format!("t={seconds},v1={}", hex(tag.as_ref()))
}

fn content_type_of(
    given: Option<Spanned<String>>,
    has_template: bool,
) -> Result<(HeaderValue, Escaping), SpannedError> {
    let Some(given) = given else {
        return Ok((HeaderValue::from_static("application/json"), Escaping::Json));
    };
    if !has_template {
        return Err(SpannedError::of(
            &given,
            "content_type needs a template; without one, the body is JSON",
        ));
    }
    let text = given.get_ref().to_ascii_lowercase();
    let essence = text.split(';').next().unwrap_or_default().trim();
    let escaping = if essence.ends_with("/json") || essence.ends_with("+json") {
        Escaping::Json
    } else if essence == "text/html" || essence.ends_with("xml") {
        Escaping::Html
    } else if essence == "application/x-www-form-urlencoded" {
        Escaping::UrlEncoded
    } else {
        Escaping::Plain
    };
    let is_type =
        essence.split_once('/').is_some_and(|(kind, of)| !(kind.is_empty() || of.is_empty()));
    match HeaderValue::from_bytes(given.get_ref().as_bytes()) {
        Ok(value) if is_type => Ok((value, escaping)),
        _ => Err(SpannedError::of(&given, "write a type such as \"text/plain; charset=utf-8\"")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_signature_covers_time_and_body() {
        // As `printf '5.{}' | openssl dgst -sha256 -hmac key` prints it.
        let key = hmac::Key::new(hmac::HMAC_SHA256, b"key");
        let expected = hex(hmac::sign(&key, b"5.{}").as_ref());
        assert_eq!(sign(&key, 5, "{}"), format!("t=5,v1={expected}"));
        assert_ne!(sign(&key, 6, "{}"), sign(&key, 5, "{}"));
    }
}
