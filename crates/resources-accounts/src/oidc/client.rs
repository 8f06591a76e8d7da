//! Makes the HTTP requests to the provider, with limits on their duration, size and concurrency.

use std::error::Error;
use std::fmt;
use std::path::Path;

use reqwest::header::{ACCEPT, CONTENT_TYPE};
use reqwest::{RequestBuilder, StatusCode, redirect};
use resources_service::trust::Trust;
use resources_service::{Failure, read_text};
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use tokio::sync::Semaphore;
use url::{Url, form_urlencoded};

use super::failure::SsoError;
use crate::defaults::{MAX_PROVIDER_BYTES, MAX_PROVIDER_REQUESTS, PROVIDER_TIMEOUT};

#[derive(Debug)]
pub(super) struct Client {
    http: reqwest::Client,
    /// Limits concurrent requests. A sign-in that gets no permit fails at once.
    permits: Semaphore,
}

/// The endpoints of the provider that the server calls.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Endpoint {
    Discovery,
    Token,
    Keys,
    Userinfo,
}

/// Names the requested data in error messages.
impl fmt::Display for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Discovery => "discovery",
            Self::Token => "tokens",
            Self::Keys => "keys",
            Self::Userinfo => "userinfo",
        })
    }
}

/// The body of an OAuth error response.
#[derive(Deserialize)]
struct OauthError {
    error: String,
    #[serde(default)]
    error_description: Option<String>,
}

impl OauthError {
    /// Returns the provider's error number, such as `AADSTS7000222`, or an empty string. The rest
    /// of the description is never used, because it may quote the request, which contains the
    /// client secret.
    fn number(&self) -> &str {
        let description = self.error_description.as_deref().unwrap_or_default();
        let (number, _) = description.split_once(':').unwrap_or_default();
        let digits = number.trim_start_matches(|it: char| it.is_ascii_uppercase());
        let is_number =
            digits.len() < number.len() && number.len() <= 16 && digits.parse::<u32>().is_ok();
        if is_number { number } else { "" }
    }
}

impl Client {
    /// Trusts the CA certificates in `ca_file`, or else those of the system.
    pub(super) fn new(ca_file: Option<&Path>) -> Result<Self, Failure> {
        let trust = ca_file.map(read_ca_file).transpose()?.unwrap_or_else(Trust::of_system);
        let http = reqwest::Client::builder()
            .tls_backend_preconfigured(trust.into_client_config())
            .user_agent(concat!("resources/", env!("CARGO_PKG_VERSION")))
            // Follow no redirects, which could send the client secret to another server.
            .redirect(redirect::Policy::none())
            .timeout(PROVIDER_TIMEOUT)
            // Keep no idle connections. Sign-ins are rare, so a connection may be dead by the next
            // one.
            .pool_max_idle_per_host(0)
            .no_proxy()
            .build();
        Ok(Self {
            http: http.map_err(Failure::failed)?,
            permits: Semaphore::new(MAX_PROVIDER_REQUESTS),
        })
    }

    pub(super) fn get(&self, address: &Url) -> RequestBuilder {
        self.http.get(address.clone())
    }

    /// Builds a POST of `form`. `credentials` are the client's id and secret, for basic
    /// authentication.
    pub(super) fn post(
        &self,
        address: &Url,
        form: &[(&str, &str)],
        credentials: Option<(&str, &str)>,
    ) -> RequestBuilder {
        let body = form_urlencoded::Serializer::new(String::new()).extend_pairs(form).finish();
        let request = self.http.post(address.clone()).body(body);
        let request = request.header(CONTENT_TYPE, "application/x-www-form-urlencoded");
        // RFC 6749 requires URL-encoding the id and the secret before they are joined.
        let encoded =
            |text: &str| form_urlencoded::byte_serialize(text.as_bytes()).collect::<String>();
        match credentials {
            Some((id, secret)) => request.basic_auth(encoded(id), Some(encoded(secret))),
            None => request,
        }
    }

    /// Sends a request to `endpoint`, and parses the JSON response. An error quotes only the error
    /// code of the body, because the body may contain tokens.
    pub(super) async fn json<T: DeserializeOwned>(
        &self,
        endpoint: Endpoint,
        request: RequestBuilder,
    ) -> Result<T, SsoError> {
        let _permit = self.permits.try_acquire().map_err(|_| {
            SsoError::Unreachable(format!("{MAX_PROVIDER_REQUESTS} requests wait for the provider"))
        })?;
        let failed = |error| unreachable(endpoint, error);
        let mut response =
            request.header(ACCEPT, "application/json").send().await.map_err(failed)?;
        let status = response.status();
        let subject = format!("the response for {endpoint} from {}", response.url());
        let mut body = Vec::new();
        while let Some(chunk) = response.chunk().await.map_err(failed)? {
            if body.len() + chunk.len() > MAX_PROVIDER_BYTES {
                return Err(SsoError::Invalid(format!(
                    "{subject} has over {MAX_PROVIDER_BYTES} bytes"
                )));
            }
            body.extend_from_slice(&chunk);
        }
        if status == StatusCode::OK {
            return serde_json::from_slice(&body).map_err(|_| {
                SsoError::Invalid(format!(
                    "{subject} is not the JSON of OpenID Connect; check --oidc-issuer, and that \
                     the provider does not sign or encrypt this response"
                ))
            });
        }
        Err(match serde_json::from_slice::<OauthError>(&body) {
            _ if status.is_server_error() => {
                SsoError::Unreachable(format!("{subject} is {status}"))
            }
            _ if endpoint == Endpoint::Userinfo => SsoError::Refused(format!(
                "{subject} is {status}; have the provider put the groups into the ID token"
            )),
            Ok(error) if status != StatusCode::NOT_FOUND => {
                SsoError::from_oauth(&error.error, error.number())
            }
            _ if endpoint == Endpoint::Token && status == StatusCode::UNAUTHORIZED => {
                SsoError::from_oauth("invalid_client", "")
            }
            _ => SsoError::Invalid(format!("{subject} is {status}; check --oidc-issuer")),
        })
    }
}

fn unreachable(endpoint: Endpoint, error: reqwest::Error) -> SsoError {
    let error = error.without_url();
    let causes = std::iter::successors(Some(&error as &dyn Error), |&error| error.source());
    let cause = causes.last().map_or_else(String::new, ToString::to_string);
    let remedy = match cause.contains("certificate") {
        true => "name its CA certificate with --oidc-ca-file",
        false => "check that this host reaches --oidc-issuer",
    };
    SsoError::Unreachable(format!("cannot request {endpoint} from the provider: {cause}; {remedy}"))
}

fn read_ca_file(path: &Path) -> Result<Trust, Failure> {
    let failure = |problem: String| {
        Failure::settings(format!("--oidc-ca-file {}: {problem}", path.display()))
    };
    let pem = read_text(path).map_err(|error| failure(error.to_string()))?;
    let certificates: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(pem.as_bytes()).collect();
    let certificates = certificates.ok().filter(|all| !all.is_empty());
    certificates.map(Trust::new).ok_or_else(|| {
        failure("it has no certificate; name a file with -----BEGIN CERTIFICATE-----".to_owned())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_error_number_of_a_description_is_kept() {
        for (description, number) in [
            ("AADSTS7000222: The secret s3cret is expired.", "AADSTS7000222"),
            ("s3cret: is wrong", ""),
            ("12345: is no client", ""),
            ("The code is invalid", ""),
        ] {
            let response =
                OauthError { error: String::new(), error_description: Some(description.into()) };
            assert_eq!(response.number(), number);
        }
    }
}
