//! The HTTP client that webhooks and the commands of `resources` use.

use std::error::Error;
use std::time::Duration;

use reqwest::{Client, ClientBuilder, redirect};
use resources_service::trust::Trust;

/// A client whose requests end after `timeout`. It trusts the system's certificate authorities, or
/// those in the file that `SSL_CERT_FILE` names. It follows no redirects, and ignores proxy
/// environment variables.
pub fn client(timeout: Duration) -> ClientBuilder {
    Client::builder()
        .tls_backend_preconfigured(Trust::shared().builder().with_no_client_auth())
        .redirect(redirect::Policy::none())
        .timeout(timeout)
        .no_proxy()
}

/// The innermost cause of a failed request; the outer ones only say what was attempted. It never
/// contains the URL, which may hold a secret.
pub fn cause(error: reqwest::Error) -> String {
    let error = error.without_url();
    let causes = std::iter::successors(Some(&error as &dyn Error), |&error| error.source());
    causes.last().map_or_else(String::new, ToString::to_string)
}
