//! The HTTP client with which `doctor` and `audit` call the API of `resources-web`.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::Args;
use reqwest::header::{ACCEPT, LOCATION};
use reqwest::tls::TlsInfo;
use reqwest::{Client, Response, StatusCode};
use resources_core::service::{Failure, read_text};
use resources_model::text::clean;
use resources_observer::http::{cause, client};
use resources_web::protocol::ApiErrorCode;
use serde::de::DeserializeOwned;
use url::Url;

/// The timeout of a whole request, including the connection.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);

const MAX_RESPONSE_BYTES: usize = 64 << 20;

/// The credentials for a web server that requires sign-in.
#[derive(Debug, Args)]
pub(crate) struct TokenArgs {
    /// A file with an API token for the server at `--web`.
    ///
    /// It is required once the server has users; see `resources user token`.
    #[arg(long, value_name = "PATH", env = "RESOURCES_TOKEN_FILE")]
    token_file: Option<PathBuf>,
}

/// A client for one web server, which optionally sends an API token.
pub(crate) struct ApiClient {
    base: Url,
    client: Client,
    token: Option<String>,
}

/// Why a request to the API failed.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ApiError {
    /// The connection failed, or the response did not arrive in time.
    #[error("cannot reach {url}: {reason}")]
    Unreachable { url: Url, reason: String },
    /// The response had a status other than 200. Only some errors have a `code`, and an older
    /// server never sends one.
    #[error("{url} responded with {status}: {text}")]
    Status { url: Url, status: StatusCode, code: Option<ApiErrorCode>, text: String },
    /// The server has no API at this address.
    #[error("there is no API of resources-web at {base}; {advice}")]
    NoApi { base: Url, advice: String },
    /// The response cannot be parsed. It may come from a newer server or from another program.
    #[error("{url} gave an unexpected response: {reason}")]
    Malformed { url: Url, reason: String },
}

impl ApiError {
    /// The HTTP status, if the error is a response with a status other than 200.
    pub(crate) const fn status(&self) -> Option<StatusCode> {
        match self {
            Self::Status { status, .. } => Some(*status),
            Self::Unreachable { .. } | Self::NoApi { .. } | Self::Malformed { .. } => None,
        }
    }
}

/// Parses a server's base URL, such as `http://127.0.0.1:8888/` or, with a base path,
/// `https://monitor.example.com/resources`.
pub(crate) fn parse_base(text: &str) -> Result<Url, String> {
    let mut url =
        Url::parse(text).map_err(|error| format!("{error}; write it as http://127.0.0.1:8888/"))?;
    if !matches!(url.scheme(), "http" | "https") {
        return Err("not the address of a web server; write http://127.0.0.1:8888/".to_owned());
    }
    if !url.username().is_empty() || url.password().is_some() {
        return Err("credentials in the URL are not supported; remove them".to_owned());
    }
    if !url.path().ends_with('/') {
        url.set_path(&format!("{}/", url.path()));
    }
    url.set_query(None);
    url.set_fragment(None);
    Ok(url)
}

impl ApiClient {
    /// Creates a client for the server at `base`, which must come from [`parse_base`].
    pub(crate) fn new(base: Url) -> Self {
        let client = client(REQUEST_TIMEOUT).tls_info(true).build();
        let client = client.unwrap_or_else(|_| unreachable!("the settings are constant"));
        Self { base, client, token: None }
    }

    /// Creates a client that sends the token from `--token-file`, if that flag is given.
    pub(crate) fn with_token(base: Url, args: &TokenArgs) -> Result<Self, Failure> {
        Self::new(base).sending(args)
    }

    /// Makes this client send the token from `--token-file`. Fails if the file cannot be read.
    pub(crate) fn sending(self, args: &TokenArgs) -> Result<Self, Failure> {
        let Some(path) = &args.token_file else { return Ok(self) };
        let token = read_text(path)
            .map_err(|error| settings_failure!("--token-file {}: {error}", path.display()))?;
        Ok(Self { token: Some(clean(&token).to_owned()), ..self })
    }

    /// Creates a client for the local server that listens at `address`. It accepts any certificate,
    /// because `base` uses the name `localhost`, which the certificate may not include.
    pub(crate) fn for_local_server(base: Url, address: SocketAddr) -> Self {
        // Ignore the error, which only means that a crypto provider is already installed.
        resources_service::trust::crypto_provider().install_default().ok();
        let client = Client::builder()
            .tls_danger_accept_invalid_certs(true)
            .tls_info(true)
            .resolve("localhost", address)
            .redirect(reqwest::redirect::Policy::none())
            .timeout(REQUEST_TIMEOUT)
            .no_proxy()
            .build();
        let client = client.unwrap_or_else(|_| unreachable!("the settings are constant"));
        Self { base, client, token: None }
    }

    /// Creates a client that connects through a Unix socket. Returns `None` if nothing listens
    /// there.
    #[cfg(unix)]
    pub(crate) fn over_socket(base: Url, socket: &Path) -> Option<Self> {
        std::os::unix::net::UnixStream::connect(socket).ok()?;
        let client = client(REQUEST_TIMEOUT).unix_socket(socket).build().ok()?;
        Some(Self { base, client, token: None })
    }

    #[cfg(not(unix))]
    pub(crate) fn over_socket(_base: Url, _socket: &Path) -> Option<Self> {
        None
    }

    pub(crate) const fn has_token(&self) -> bool {
        self.token.is_some()
    }

    pub(crate) const fn base(&self) -> &Url {
        &self.base
    }

    /// The target to which the base URL, or else the server's root, redirects. That is usually the
    /// HTTPS address, or the dashboard under its base path.
    async fn redirect(&self) -> Option<Url> {
        for path in ["", "/"] {
            let url = self.base.join(path).ok()?;
            let response = self.client.get(url.clone()).send().await.ok()?;
            if let Some(target) = location(&response) {
                return url.join(target).ok();
            }
        }
        None
    }

    /// Suggests a better value for `--web`, for when the base URL has no API.
    pub(crate) async fn address_advice(&self) -> String {
        address_advice(self.redirect().await.as_ref())
    }

    /// The server's TLS certificate in DER, or `None` without TLS.
    pub(crate) async fn certificate(&self) -> Option<Vec<u8>> {
        let response = self.client.get(self.base.clone()).send().await.ok()?;
        let info = response.extensions().get::<TlsInfo>()?;
        info.peer_certificate().map(<[u8]>::to_vec)
    }

    /// Sends `GET <base>/<segments>`, with each segment percent-encoded, and parses the JSON
    /// response.
    pub(crate) async fn get<T: DeserializeOwned>(&self, segments: &[&str]) -> Result<T, ApiError> {
        self.get_with(segments, &[]).await
    }

    /// Like [`get`](Self::get), with query parameters.
    pub(crate) async fn get_with<T: DeserializeOwned>(
        &self,
        segments: &[&str],
        parameters: &[(&str, &str)],
    ) -> Result<T, ApiError> {
        let mut url = self.base.clone();
        if let Ok(mut path) = url.path_segments_mut() {
            path.pop_if_empty().extend(segments);
        }
        if !parameters.is_empty() {
            url.query_pairs_mut().extend_pairs(parameters);
        }
        let unreachable = |error: reqwest::Error| {
            let reason = if error.is_timeout() {
                format!("no response within {REQUEST_TIMEOUT:?}")
            } else {
                cause(error)
            };
            ApiError::Unreachable { url: url.clone(), reason }
        };
        let mut request = self.client.get(url.clone()).header(ACCEPT, "application/json");
        if let Some(token) = &self.token {
            request = request.bearer_auth(token);
        }
        let mut response = request.send().await.map_err(unreachable)?;
        let mut body = Vec::new();
        while let Some(chunk) = response.chunk().await.map_err(unreachable)? {
            if body.len() + chunk.len() > MAX_RESPONSE_BYTES {
                let reason = format!("more than {MAX_RESPONSE_BYTES} bytes");
                return Err(ApiError::Malformed { url, reason });
            }
            body.extend_from_slice(&chunk);
        }
        let status = response.status();
        if status != StatusCode::OK {
            let text = match location(&response) {
                Some(target) => format!("it redirects to {target}"),
                None => explanation(&body),
            };
            return Err(ApiError::Status { url, status, code: error_code(&body), text });
        }
        serde_json::from_slice(&body)
            .map_err(|error| ApiError::Malformed { url, reason: error.to_string() })
    }
}

/// Suggests a value for `--web`. `target` is the target of the server's redirect, if it has one.
fn address_advice(target: Option<&Url>) -> String {
    match target {
        Some(target) => format!("try --web {target}, where the server redirects"),
        None => {
            "give --web the dashboard's URL as a browser shows it, including its path".to_owned()
        }
    }
}

/// The `Location` header of a redirect.
fn location(response: &Response) -> Option<&str> {
    response.headers().get(LOCATION)?.to_str().ok()
}

/// Extracts the server's explanation from an error response: the JSON field `error`, or else the
/// start of the first line.
fn explanation(body: &[u8]) -> String {
    let field = serde_json::from_slice::<serde_json::Value>(body)
        .ok()
        .and_then(|value| value["error"].as_str().map(str::to_owned));
    field.unwrap_or_else(|| {
        let text = String::from_utf8_lossy(body);
        text.lines().next().unwrap_or_default().chars().take(200).collect()
    })
}

/// Extracts the field `code` from an error response. Returns `None` for an unknown code, which a
/// newer server may send.
fn error_code(body: &[u8]) -> Option<ApiErrorCode> {
    let body: serde_json::Value = serde_json::from_slice(body).ok()?;
    serde_json::from_value(body.get("code")?.clone()).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_has_http_or_https_and_may_have_a_base_path() {
        for (text, wanted) in [
            ("http://127.0.0.1:8888", "http://127.0.0.1:8888/"),
            ("http://monitor/resources", "http://monitor/resources/"),
            ("http://[::1]:80/a/?b=c#d", "http://[::1]/a/"),
            ("https://monitor:8443", "https://monitor:8443/"),
        ] {
            assert_eq!(parse_base(text).unwrap().as_str(), wanted);
        }
        for (text, wanted) in [
            ("ftp://a/", "write http://"),
            ("127.0.0.1:8888", "write"),
            ("localhost:8888", "write http://"),
            ("", "write"),
        ] {
            let error = parse_base(text).unwrap_err();
            assert!(error.contains(wanted), "{text}: {error}");
        }
    }

    #[test]
    fn without_an_api_the_address_of_the_dashboard_is_advised() {
        let target = Url::parse("http://a/monitor/").unwrap();
        assert!(address_advice(Some(&target)).contains("--web http://a/monitor/"));
        assert!(address_advice(None).contains("including its path"));
    }

    #[test]
    fn an_error_has_the_explanation_of_the_server() {
        assert_eq!(explanation(br#"{"error":"history is off"}"#), "history is off");
        assert_eq!(explanation(b"Not Found\nmore"), "Not Found");
        assert_eq!(explanation(b""), "");
    }

    #[test]
    fn an_error_has_a_code_only_if_this_version_knows_it() {
        let known = br#"{"error":"no","code":"history_off"}"#;
        assert_eq!(error_code(known), Some(ApiErrorCode::HistoryOff));
        for body in [r#"{"error":"no","code":"newer"}"#, r#"{"error":"no"}"#, "Not Found"] {
            assert_eq!(error_code(body.as_bytes()), None, "{body}");
        }
    }

    #[tokio::test]
    async fn an_unreachable_server_is_named() {
        for scheme in ["http", "https"] {
            let base = parse_base(&format!("{scheme}://127.0.0.1:1/x")).unwrap();
            let client = ApiClient::new(base);
            let error = client.get::<()>(&["api", "v1", "hosts", "a/b", "runs"]).await.unwrap_err();
            let text = error.to_string();
            let url = format!("{scheme}://127.0.0.1:1/x/api/v1/hosts/a%2Fb/runs");
            assert!(text.contains(&url) && text.contains("refused"), "{text}");
        }
    }
}
