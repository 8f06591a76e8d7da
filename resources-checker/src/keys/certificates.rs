//! Describes and reads the keys for TLS.

use std::path::Path;
use std::sync::Arc;

use resources_service::read_text;
use resources_service::settings_file::SpannedError;
use rustls::pki_types::ServerName;

use super::description::{Group, Holds, OPTIONS, REQUEST, key};
use super::{Keys, Value};
use crate::probe::tls::{CaCertificates, Identity, Tls, Verification};

#[rustfmt::skip]
pub(crate) const CERTIFICATES: Group = Group { heading: "Certificates", keys: &[
    key("certificate_days", "", "Raises the [certificate alert](#certificate-expiry) when fewer days are left, up to 3650. `\"off\"` overrides `[default]`.")
        .inherited().field(OPTIONS, ["text", "Certificate alert (days left)", "By default, at 10 % of its lifetime."]),
    key("authority", "", "A PEM file with certificates to trust in addition to the system's: a CA, or the server's own certificate.")
        .holds(Holds::File).inherited(),
    key("server_name", "the host", "The name that is sent in the handshake (SNI), and expected in the certificate.")
        .address(),
    key("client_certificate", "", "A PEM file with the certificate that the checker presents, followed by its intermediate certificates.")
        .holds(Holds::File),
    key("client_key", "the file of `client_certificate`", "A PEM file with the private key of that certificate, without a passphrase.")
        .holds(Holds::File),
] };

#[rustfmt::skip]
pub(crate) const VERIFY: Group = Group { heading: "Certificates", keys: &[
    key("verify", "`true`", "`false` accepts any certificate. Secrets then go to any server that responds.")
        .address().field(REQUEST, ["switch", "Verify the certificate", ""]),
] };

pub(crate) fn read(
    keys: &Keys<'_>,
    authority: Option<Arc<CaCertificates>>,
) -> Result<Tls, SpannedError> {
    let server_name = keys.read("server_name", |value| {
        ServerName::try_from(value.word())
            .map_err(|_| "write a host name without a port, such as \"example.com\"".to_owned())
    })?;
    let verification = match keys.read("verify", Value::switch)? {
        Some(false) => Verification::None,
        _ => Verification::Full,
    };
    Ok(Tls { identity: identity(keys)?, authority, verification, server_name })
}

fn identity(keys: &Keys<'_>) -> Result<Option<Arc<Identity>>, SpannedError> {
    let key = keys.read("client_key", |value| match keys.has("client_certificate") {
        true => pem(&value.path()?),
        false => Err("a private key needs its certificate; add `client_certificate`".to_owned()),
    })?;
    keys.read("client_certificate", |value| {
        let certificates = pem(&value.path()?)?;
        Ok(Arc::new(Identity::from_pem(&certificates, key.as_ref().unwrap_or(&certificates))?))
    })
}

pub(crate) fn pem(path: &Path) -> Result<String, String> {
    // Detect PEM content that was written in place of a path. It may be a private key, so the error
    // does not quote it.
    let shown = path.to_string_lossy();
    if shown.contains("-----BEGIN") || shown.contains('\n') || shown.len() > 255 && !path.exists() {
        return Err("save this text in a file, and write the path of that file".to_owned());
    }
    read_text(path).map_err(|error| format!("{shown}: {error}; name a file in PEM"))
}
