//! Describes and reads the keys of an HTTP check.

use std::collections::HashSet;
use std::ops::RangeInclusive;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use hyper::Method;
use hyper::header::{AUTHORIZATION, CONTENT_LENGTH, HeaderName, HeaderValue, TRANSFER_ENCODING};
use percent_encoding::percent_decode_str;
use resources_service::settings_file::SpannedError;
use url::Url;

use super::{Http, path_of};
use crate::keys::description::{Group, Holds, OPTIONS, REQUEST, key};
use crate::keys::{Keys, Value, content};
use crate::probe::tls::Tls;

/// The default number of redirects, which is as many as browsers follow.
const REDIRECTS: u8 = 20;
const MAX_REDIRECTS: u8 = 30;

const METHODS: [&str; 9] =
    ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS", "TRACE", "PROPFIND"];

#[rustfmt::skip]
pub(super) const KEYS: Group = Group { heading: "HTTP and HTTPS", keys: &[
    key("method", "`\"GET\"`", "Also `HEAD`, `POST`, `PUT`, `PATCH`, `DELETE`, `OPTIONS`, `TRACE` and `PROPFIND`.")
        .field(REQUEST, ["text", "Method", ""]),
    key("user", "", "The user for basic authentication. Credentials in the `url` work the same way.")
        .field(REQUEST, ["text", "Username", ""]),
    key("password", "", "The user's password.")
        .holds(Holds::Secret).field(REQUEST, ["password", "Password", ""]),
    key("headers", "", "A table such as `{ Accept = \"text/html\", X-Api-Key = { env = \"KEY\" } }`.")
        .holds(Holds::Secrets).field(REQUEST, ["headers", "Headers", "One per line, as Name: value."]),
    key("body", "", "The request body. Also set `method` and the header `Content-Type`.")
        .holds(Holds::Secret).field(REQUEST, ["body", "Request body", ""]),
    key("status", "`\"200-299\"`", "The status codes that pass, such as `204`, `\"2xx\"` or `[200, \"300-399\"]`.")
        .field(OPTIONS, ["list", "Accepted status codes", ""]),
    key("secret_path", "`true`; the dashboard's form sets `false`", "Whether the URL's path is hidden from admins and in downloads.")
        .address(),
    key("redirects", "`20`; `0` if `status` has only 3xx codes", "How many redirects are followed, up to 30. With `0`, the redirect itself is the response."),
    key("json", "", "[Conditions](#json-conditions) on the fields of a JSON body.")
        .field(OPTIONS, ["conditions", "JSON conditions", ""]),
] };

pub(super) fn read(url: Url, keys: &Keys<'_>, tls: Tls) -> Result<Http, SpannedError> {
    let content = content::read(keys)?;
    if path_of(&url).is_none() {
        let reason = "the path is too long or has a character that needs %-encoding; change it";
        return Err(keys.error("url", reason));
    }
    let method = keys.read("method", method)?.unwrap_or(Method::GET);
    if method == Method::HEAD && content.is_examined() {
        let reason = "the response to HEAD has no body to examine; use GET";
        return Err(keys.error("method", reason));
    }
    let mut headers = headers(keys)?;
    if let Some(credentials) = credentials(&url, keys)? {
        if headers.iter().any(|(name, _)| name == AUTHORIZATION) {
            let reason = "the check has both credentials and an Authorization header; remove one";
            return Err(keys.error("headers", reason));
        }
        headers.push((AUTHORIZATION, credentials));
    }
    let statuses =
        keys.read_all("status", statuses)?.unwrap_or_else(|| std::iter::once(200..=299).collect());
    if statuses.is_empty() {
        return Err(keys.error("status", "`status` is empty, so no response passes; remove it"));
    }
    // A check that expects a redirect could never pass by following it.
    let expects_redirect = statuses.iter().all(|it| *it.start() >= 300 && *it.end() < 400);
    let redirects = keys.read("redirects", |value| match value.toml().as_bool() {
        Some(follows) => Ok(if follows { REDIRECTS } else { 0 }),
        None => value.number(0..=MAX_REDIRECTS),
    })?;
    Ok(Http {
        url,
        method,
        headers: headers.into(),
        body: keys.read("body", Value::payload)?.unwrap_or_default().into(),
        statuses,
        redirects: redirects.unwrap_or(if expects_redirect { 0 } else { REDIRECTS }),
        tls,
        content,
    })
}

fn method(value: Value<'_>) -> Result<Method, String> {
    let word = value.word().to_ascii_uppercase();
    let method = word.parse().ok().filter(|_| METHODS.contains(&&*word));
    method.ok_or_else(|| format!("write one of {}", METHODS.join(", ")))
}

fn statuses(value: Value<'_>) -> Result<RangeInclusive<u16>, String> {
    let word = value.word().to_ascii_lowercase();
    let (first, last) = match (word.strip_suffix("xx"), word.split_once('-')) {
        (Some(class), _) => (format!("{class}00"), format!("{class}99")),
        (None, Some((first, last))) => (first.to_owned(), last.to_owned()),
        (None, None) => (word.clone(), word.clone()),
    };
    match (first.trim().parse(), last.trim().parse()) {
        (Ok(first @ 100..=999), Ok(last @ 100..=999)) if first <= last => Ok(first..=last),
        _ => Err("write a status, a range or a list, such as [200, \"300-399\"]".to_owned()),
    }
}

fn headers(keys: &Keys<'_>) -> Result<Vec<(HeaderName, HeaderValue)>, SpannedError> {
    let remedy = || "write a table such as { Accept = \"text/html\" }".to_owned();
    let entries = keys.read("headers", |value| value.entries().ok_or_else(remedy))?;
    let (mut headers, mut names) = (Vec::new(), HashSet::new());
    for (name, value) in entries.unwrap_or_default() {
        let reject = |reason: &str| value.error("headers", reason);
        let name = HeaderName::try_from(name)
            .map_err(|_| reject("a header name cannot contain spaces or colons; remove them"))?;
        if [CONTENT_LENGTH, TRANSFER_ENCODING].contains(&name) {
            return Err(reject(&format!("{name} is set automatically from `body`; remove it")));
        }
        if !names.insert(name.as_str().to_owned()) {
            return Err(reject(&format!("{name} appears twice; remove one")));
        }
        let secret = value.secret().map_err(|reason| reject(&reason))?;
        let value = sensitive(&secret).ok_or_else(|| {
            reject(&format!(
                "the value of {name} contains a line break or a control character; remove it"
            ))
        })?;
        headers.push((name, value));
    }
    Ok(headers)
}

fn sensitive(text: &str) -> Option<HeaderValue> {
    let mut value = HeaderValue::from_bytes(text.as_bytes()).ok()?;
    value.set_sensitive(true);
    Some(value)
}

/// Builds the header for basic authentication, from the URL or from `user` and `password`.
fn credentials(url: &Url, keys: &Keys<'_>) -> Result<Option<HeaderValue>, SpannedError> {
    let either = |key, in_url: Option<&str>, written: Option<Vec<u8>>| match (in_url, written) {
        (Some(_), Some(_)) => {
            Err(keys.error(key, format!("the URL already has a {key}; remove one")))
        }
        (in_url, written) => Ok(in_url.map(|it| percent_decode_str(it).collect()).or(written)),
    };
    let user = keys.read("user", |value| match value.text()? {
        user if user.contains(':') => {
            Err("a user name cannot contain a colon; use `password`".to_owned())
        }
        user => Ok(user.into()),
    })?;
    let password = keys.read("password", |value| Ok(value.secret()?.into()))?;
    let user = either("user", Some(url.username()).filter(|it| !it.is_empty()), user)?;
    if user.is_none() && password.is_some() {
        return Err(keys.error("password", "`password` needs a user; add user = \"NAME\""));
    }
    let credentials = match (user, either("password", url.password(), password)?) {
        (None, None) => return Ok(None),
        (user, password) => [user.unwrap_or_default(), password.unwrap_or_default()].join(&b':'),
    };
    Ok(sensitive(&format!("Basic {}", BASE64_STANDARD.encode(credentials))))
}
