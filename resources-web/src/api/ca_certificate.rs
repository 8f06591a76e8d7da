//! Serves the certificate of the hub's certificate authority (CA), so that a phone or a browser can
//! install it and trust the dashboard.

use std::path::PathBuf;

use axum::http::header::CONTENT_TYPE;
use axum::response::IntoResponse as _;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use resources_service::hub_layout::DASHBOARD_CA_FILE;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;

use super::request::PublicContext;
use crate::access::Transport;
use crate::config::Settings;
use crate::error::{ApiError, ApiResult};
#[cfg(test)]
use crate::operation::Operation;

/// Browsers name the download after this path, and Android installs only a known file extension.
pub(super) const PATH: &str = "/resources-ca.crt";

/// Safari on iOS offers to install a response of this type.
const MEDIA_TYPE: &str = "application/x-x509-ca-cert";

/// The file of the CA's certificate, if the dashboard's certificate is the one that the hub issues.
/// A hub keeps an operator's certificate in another directory.
fn file(settings: &Settings) -> Option<PathBuf> {
    let certificate = &settings.tls.as_ref()?.certificate;
    let file = certificate.parent()?.with_file_name(DASHBOARD_CA_FILE);
    (certificate.ends_with("page/certificate.pem") && file.is_file()).then_some(file)
}

/// Whether this browser got a certificate of the hub's CA. Behind a reverse proxy it gets the
/// proxy's instead.
pub(super) fn is_needed(cx: &PublicContext) -> bool {
    let is_direct_https =
        cx.connection.transport == Transport::Https && !cx.connection.is_forwarded;
    is_direct_https && file(&cx.state.settings).is_some()
}

pub(super) async fn download(cx: PublicContext) -> ApiResult {
    let file = file(&cx.state.settings)
        .ok_or_else(|| ApiError::not_found("this dashboard does not use the hub's own CA"))?;
    // Encode the parsed certificate again, so that nothing else in the file, such as a key, is sent.
    let certificate = CertificateDer::from_pem_file(file).map_err(|_| {
        ApiError::unavailable(
            "the CA certificate cannot be read; run `resources doctor` on the hub",
        )
    })?;
    let lines: String = certificate.chunks(48).map(|line| STANDARD.encode(line) + "\n").collect();
    let pem = format!("-----BEGIN CERTIFICATE-----\n{lines}-----END CERTIFICATE-----\n");
    Ok(([(CONTENT_TYPE, MEDIA_TYPE)], pem).into_response())
}

#[cfg(test)]
pub(super) fn describe() -> Operation {
    Operation::new("The certificate of the hub's certificate authority (CA).")
        .status(200, "The certificate, as PEM.")
        .content::<String>(200, MEDIA_TYPE)
        .status(404, "The dashboard does not use a certificate of the hub's own CA.")
        .status(503, "The certificate's file cannot be read.")
}
