//! The HTTP client of web hooks and of the tools of `resources`.

use std::error::Error;
use std::time::Duration;

use reqwest::{Client, ClientBuilder, redirect};
use resources_core::trust::Trust;

/// A client whose requests end after `timeout`. It trusts the system's authorities or those in the
/// file `SSL_CERT_FILE`, follows no redirect, and ignores proxies in the environment.
pub fn client(timeout: Duration) -> ClientBuilder {
    Client::builder()
        .tls_backend_preconfigured(Trust::of_system().into_client_config())
        .redirect(redirect::Policy::none())
        .timeout(timeout)
        .no_proxy()
}

/// Why a request failed, without its URL, which may hold a secret: the last cause says what
/// happened, those before it what was attempted.
pub fn cause(error: reqwest::Error) -> String {
    let error = error.without_url();
    let causes = std::iter::successors(Some(&error as &dyn Error), |&error| error.source());
    causes.last().map_or_else(String::new, ToString::to_string)
}
