//! Renews the hub's certificates before they expire, and whenever the hub gets a new name or
//! address.
//!
//! `certificate_authority` sets how long a certificate is valid, and when it is due for renewal.

use std::path::{Path, PathBuf};
use std::time::Duration;

use resources_core::service::{Failure, read_text};
use tokio::time::sleep;

use super::address;
use super::certificate_authority::{
    BROKER_CERTIFICATE, CA_FILE, Certificate, CertificateAuthority, DASHBOARD_CERTIFICATE, TLS_DIR,
    certificates,
};
use super::credentials::reload_nats;
use super::files::{cannot_read, create_shared_dir, update};
use super::record::{OperatorCertificate, Record};
use super::system::IdTable;

/// The group that can read the dashboard's private key. The web server is a member.
pub(crate) const DASHBOARD_GROUP: &str = "resources-page";

/// How often a container checks whether certificates are due.
const RENEWAL_INTERVAL: Duration = Duration::from_hours(24);

/// Which certificates are renewed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Renew {
    All,
    /// Only certificates that are missing, are not yet valid, expire soon or lack a name.
    Due,
}

/// Renews certificates in `tls_dir`, and returns the renewed ones. Creates the CA and the broker's
/// certificate if they do not exist.
pub(crate) fn renew(tls_dir: &Path, which: Renew) -> Result<Vec<Certificate>, Failure> {
    let record = Record::read(tls_dir)?;
    let authority = CertificateAuthority::open(tls_dir)?;
    let mut certificates = certificates(tls_dir)?;
    if !certificates.iter().any(|certificate| certificate.name() == BROKER_CERTIFICATE) {
        certificates.push(authority.certificate(BROKER_CERTIFICATE)?);
    }
    let mut renewed = Vec::new();
    for mut certificate in certificates {
        if certificate.names.is_empty() {
            // Nobody has asked for these names, so one that is refused is just left out.
            local_names().into_iter().for_each(|name| drop(certificate.add(name)));
        }
        if certificate.name() == BROKER_CERTIFICATE {
            certificate.names.extend(addresses(&record));
        }
        if which == Renew::All || authority.is_due(&certificate)? {
            authority.renew(&mut certificate)?;
            renewed.push(certificate);
        }
    }
    authority.discard_former_key()?;
    if let Some(Err(failure)) =
        record.operator_certificate.map(|files| copy_operator_certificate(tls_dir, &files))
    {
        tracing::warn!("the dashboard keeps its old certificate: {failure}; see `resources setup`");
    }
    // Update the observer's list of issued certificates even if nothing was renewed. It may lack
    // certificates that come from an older version or a backup.
    authority.list_issued().map(|()| renewed)
}

/// Renews the due certificates once a day, in a container, which has no systemd timer for that.
pub(super) async fn keep_renewing() {
    let tls_dir = Path::new(TLS_DIR);
    loop {
        sleep(RENEWAL_INTERVAL).await;
        let renewed = async {
            renew(tls_dir, Renew::Due)?;
            reload_nats(tls_dir).await
        };
        if let Err(failure) = renewed.await {
            tracing::warn!("the certificates were not renewed: {failure}");
        }
    }
}

/// Renews only the dashboard's certificate, if it has one that is due. That gives the files of an older
/// version their CA for browsers. A failure is only logged, as the daily renewal tries again.
pub(crate) fn renew_dashboard(tls_dir: &Path) {
    let renewed = || {
        let authority = CertificateAuthority::open(tls_dir)?;
        let mut certificate = authority.certificate(DASHBOARD_CERTIFICATE)?;
        if !certificate.names.is_empty() && authority.is_due(&certificate)? {
            authority.renew(&mut certificate)?;
        }
        authority.discard_former_key()
    };
    if tls_dir.join(CA_FILE).exists()
        && let Err(failure) = renewed()
    {
        tracing::warn!("the dashboard's certificate was not renewed: {failure}");
    }
}

/// Ensures that the dashboard has a certificate from the hub's CA that includes `names`. Returns
/// whether a new one was issued.
pub(crate) fn certify_dashboard(
    tls_dir: &Path,
    names: impl IntoIterator<Item = String>,
) -> Result<bool, Failure> {
    let authority = CertificateAuthority::open(tls_dir)?;
    create_shared_dir(
        &tls_dir.join(DASHBOARD_CERTIFICATE),
        IdTable::groups().id(DASHBOARD_GROUP)?,
    )?;
    let mut certificate = authority.certificate(DASHBOARD_CERTIFICATE)?;
    names.into_iter().try_for_each(|name| certificate.add(name))?;
    if !authority.is_due(&certificate)? {
        return Ok(false);
    }
    authority.renew(&mut certificate).map(|()| true)
}

/// The names and addresses by which other hosts reach the hub.
pub(crate) fn addresses(record: &Record) -> Vec<String> {
    let named = std::env::var("RESOURCES_HUB_ADDRESS").ok();
    let named = named.and_then(|text| address::parse(text.trim()).ok());
    let own = address::local_ip().map(|address| address.to_string());
    [record.address.clone(), named, own].into_iter().flatten().collect()
}

/// This host's own names and addresses, including the loopback ones.
fn local_names() -> Vec<String> {
    let host = sysinfo::System::host_name().unwrap_or_default();
    let names = ["localhost", "127.0.0.1", "::1"].map(str::to_owned);
    let own = [address::parse(&host).ok(), address::local_ip().map(|address| address.to_string())];
    names.into_iter().chain(own.into_iter().flatten()).collect()
}

/// The directory with the dashboard's copy of the operator's certificate.
pub(crate) fn operator_certificate_dir(tls_dir: &Path) -> PathBuf {
    tls_dir.with_file_name("page-tls")
}

/// Copies the operator's certificate and key for the dashboard, as usually only root can read the
/// originals.
pub(crate) fn copy_operator_certificate(
    tls_dir: &Path,
    files: &OperatorCertificate,
) -> Result<(), Failure> {
    let read = |path: &Path| read_text(path).map_err(|error| cannot_read(path, &error));
    let (certificate, key) = (read(&files.certificate)?, read(&files.key)?);
    // Check the pair before copying it, because the web server would not restart with a certificate
    // and a key that do not match.
    resources_web::check_certificate(&files.certificate, &files.key)?;
    let dir = operator_certificate_dir(tls_dir);
    update(&dir.join("key.pem"), &key, 0o640)?;
    update(&dir.join("certificate.pem"), &certificate, 0o644).map(drop)
}

#[cfg(test)]
mod tests;
