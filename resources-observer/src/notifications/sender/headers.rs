//! Parses the `headers` of webhooks and of channels for services such as ntfy, and names the
//! headers that a webhook sets itself.

use std::collections::HashMap;

use reqwest::header::{HeaderMap, HeaderName, HeaderValue};
use serde::Deserialize;

use crate::notifications::secret::{Hidden, Secrets};

/// Carries the notification's id, which is the same in each attempt. A receiver that drops known
/// ids gets no notification twice.
pub(super) const IDEMPOTENCY: &str = "idempotency-key";

/// Carries the time, and the HMAC-SHA256 of the time and the body.
pub(super) const SIGNATURE: &str = "x-resources-signature";

pub(super) const TRACE: &str = "traceparent";

/// Headers that the settings cannot change.
const RESERVED: [&str; 6] =
    ["content-length", "content-type", "host", IDEMPOTENCY, SIGNATURE, TRACE];

/// Headers that hold no secret, with or without `x-` before them.
const PUBLIC: [&str; 7] =
    ["accept", "accept-language", "markdown", "priority", "tags", "title", "user-agent"];

/// `headers`, as they are written in a rules file.
#[derive(Default, Deserialize)]
#[serde(transparent)]
pub(super) struct Headers(HashMap<SettableHeader, SecretHeader>);

impl Headers {
    /// Converts the headers, and adds the values that may be secret to `secrets`.
    pub(super) fn into_map(self, secrets: &mut Secrets) -> HeaderMap {
        let mut headers = HeaderMap::new();
        for (SettableHeader(name), SecretHeader(value)) in self.0 {
            if !PUBLIC.contains(&name.as_str().trim_start_matches("x-")) {
                secrets.add_unless_common(&String::from_utf8_lossy(value.as_bytes()));
            }
            headers.insert(name, value);
        }
        headers
    }
}

#[derive(PartialEq, Eq, Hash, Deserialize)]
#[serde(try_from = "String")]
struct SettableHeader(HeaderName);

impl TryFrom<String> for SettableHeader {
    type Error = String;

    fn try_from(name: String) -> Result<Self, String> {
        match HeaderName::try_from(&name) {
            Ok(name) if RESERVED.contains(&name.as_str()) => {
                Err(format!("the header {name} is set by the notification channel itself"))
            }
            Ok(name) => Ok(Self(name)),
            // The error does not repeat the name, as people mistakenly write a whole header with
            // its secret, such as `"Authorization: Bearer …"`, as the name.
            Err(_) => Err("this is not a valid header name; write headers.NAME = \"…\"".to_owned()),
        }
    }
}

#[derive(Deserialize)]
#[serde(try_from = "Hidden")]
struct SecretHeader(HeaderValue);

impl TryFrom<Hidden> for SecretHeader {
    type Error = &'static str;

    fn try_from(value: Hidden) -> Result<Self, Self::Error> {
        let mut value = HeaderValue::from_bytes(value.reveal().as_bytes())
            .map_err(|_| "a header cannot contain a line break or another control character")?;
        value.set_sensitive(true);
        Ok(Self(value))
    }
}
