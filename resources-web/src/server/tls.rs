//! Loads the certificate for HTTPS, and reloads it when its files change.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use resources_accounts::{Digest, digest};
use resources_core::service::{Failure, FileWatch};
use resources_model::text::without_mark;
use rustls::ServerConfig;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio::sync::watch;
use tokio::time::sleep;
use tokio_rustls::TlsAcceptor;
use tokio_util::sync::CancellationToken;

use crate::config::TlsPaths;

/// The certificate and the key are replaced one after the other, so they are read only this long
/// after a change.
const SETTLED_AFTER: Duration = Duration::from_millis(300);

/// How often the files are read when they cannot be watched.
const POLL_PERIOD: Duration = Duration::from_secs(5);

/// The current certificate, and the watch on its files.
#[derive(Debug)]
pub(super) struct Tls {
    paths: TlsPaths,
    /// The digest of both files as they were last read.
    digest: Digest,
    config: watch::Sender<Arc<ServerConfig>>,
    changes: watch::Receiver<()>,
    /// `None` if a directory cannot be watched, such as `/etc/ssl/private`, which only root may
    /// list.
    watch: Option<FileWatch>,
}

impl Tls {
    /// Loads the certificate and its key, and begins to watch them.
    ///
    /// # Errors
    /// If a file cannot be used. The error names it.
    pub(super) fn open(paths: &TlsPaths) -> Result<Self, Failure> {
        let unusable = |reason: String| Failure::settings(format!("--tls-certificate: {reason}"));
        let (sender, changes) = watch::channel(());
        // Watch the directories, because a renewal replaces the files with new ones of the same
        // name.
        let dirs = [parent_dir(&paths.certificate), parent_dir(&paths.key)];
        let watch = FileWatch::new(&dirs, move || {
            sender.send_replace(());
        });
        let watch = watch.inspect_err(|error| {
            tracing::info!(%error, "looking for a new certificate every {POLL_PERIOD:?}");
        });
        let files = Files::read(paths).map_err(|error| {
            Failure::caused_by(&error, format_args!("--tls-certificate: {error}"))
        })?;
        let config = watch::Sender::new(files.config(paths).map_err(unusable)?);
        Ok(Self {
            paths: paths.clone(),
            digest: files.digest(),
            config,
            changes,
            watch: watch.ok(),
        })
    }

    /// Returns a handle that always yields the current certificate.
    pub(super) fn acceptors(&self) -> Acceptors {
        Acceptors(self.config.subscribe())
    }

    /// Reloads the certificate after each change of its files, until `stop`.
    pub(super) async fn run(mut self, stop: CancellationToken) {
        let mut logged = None;
        while stop.run_until_cancelled(self.wait_for_change()).await.is_some() {
            match self.read_again() {
                Ok(is_new) => {
                    if is_new {
                        tracing::info!("using the new certificate");
                    }
                    logged = None;
                }
                Err(reason) if logged.as_ref() == Some(&reason) => {}
                Err(reason) => {
                    tracing::error!("the certificate before stays in use: {reason}");
                    logged = Some(reason);
                }
            }
        }
    }

    /// Resolves when the files may have changed.
    async fn wait_for_change(&mut self) {
        if self.watch.is_some() && self.changes.changed().await.is_ok() {
            sleep(SETTLED_AFTER).await;
            self.changes.mark_unchanged();
        } else {
            sleep(POLL_PERIOD).await;
        }
    }

    /// Reloads the certificate if its files have changed, and returns whether they had.
    fn read_again(&mut self) -> Result<bool, String> {
        let files = Files::read(&self.paths).map_err(|error| error.to_string())?;
        let digest = files.digest();
        if digest == std::mem::replace(&mut self.digest, digest) {
            return Ok(false);
        }
        self.config.send_replace(files.config(&self.paths)?);
        Ok(true)
    }
}

/// Checks that a server could serve HTTPS with this `certificate` and `key`.
///
/// # Errors
/// Names the file that cannot be used.
pub fn check_certificate(certificate: &Path, key: &Path) -> Result<(), Failure> {
    let paths = TlsPaths { certificate: certificate.to_owned(), key: key.to_owned() };
    Files::read(&paths)
        .map_err(Failure::settings)?
        .config(&paths)
        .map(drop)
        .map_err(Failure::settings)
}

/// Creates a TLS acceptor with the current certificate for each connection.
#[derive(Debug, Clone)]
pub(super) struct Acceptors(watch::Receiver<Arc<ServerConfig>>);

impl Acceptors {
    pub(super) fn acceptor(&self) -> TlsAcceptor {
        TlsAcceptor::from(Arc::clone(&self.0.borrow()))
    }
}

fn parent_dir(file: &Path) -> &Path {
    let dir = file.parent().filter(|dir| !dir.as_os_str().is_empty());
    dir.unwrap_or(Path::new("."))
}

#[derive(Debug, thiserror::Error)]
#[error("cannot read {}: {source}", path.display())]
struct ReadError {
    path: PathBuf,
    source: std::io::Error,
}

/// The PEM content of the certificate and the key. No error may quote it.
struct Files {
    certificate: Vec<u8>,
    key: Vec<u8>,
}

impl Files {
    fn read(paths: &TlsPaths) -> Result<Self, ReadError> {
        let read = |path: &Path| {
            let bytes = fs::read(path);
            let bytes = bytes.map(|bytes| without_mark(&bytes).to_vec());
            bytes.map_err(|source| ReadError { path: path.to_owned(), source })
        };
        Ok(Self { certificate: read(&paths.certificate)?, key: read(&paths.key)? })
    }

    fn digest(&self) -> Digest {
        digest([&*self.certificate, &*self.key].concat())
    }

    fn config(&self, paths: &TlsPaths) -> Result<Arc<ServerConfig>, String> {
        let TlsPaths { certificate, key } = paths;
        let chain: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(&self.certificate).collect();
        let chain = chain.ok().filter(|chain| !chain.is_empty()).ok_or_else(|| {
            format!("{} is damaged, or has no certificate in PEM", certificate.display())
        })?;
        let private_key = PrivateKeyDer::from_pem_slice(&self.key).map_err(|_| {
            format!("{} is damaged, or has no private key without a passphrase", key.display())
        })?;
        // The connections to the broker use `ring` too, and no other provider is compiled in.
        let provider = Arc::new(resources_service::trust::crypto_provider());
        let config = ServerConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()
            .and_then(|builder| builder.with_no_client_auth().with_single_cert(chain, private_key));
        let mut config = config.map_err(|error| {
            format!("{} and {} cannot be used: {error}", certificate.display(), key.display())
        })?;
        config.alpn_protocols = vec![b"http/1.1".to_vec()];
        Ok(Arc::new(config))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn write_certificate(paths: &TlsPaths) {
        let made = rcgen::generate_simple_self_signed(["localhost".to_owned()]).unwrap();
        fs::write(&paths.certificate, made.cert.pem()).unwrap();
        fs::write(&paths.key, made.signing_key.serialize_pem()).unwrap();
    }

    #[cfg(unix)]
    #[tokio::test(start_paused = true)]
    async fn a_key_in_a_directory_that_cannot_be_listed_is_used_and_renewed() {
        use std::os::unix::fs::PermissionsExt as _;

        let dir = tempfile::tempdir().unwrap();
        let [certificate, key] = ["cert.pem", "key.pem"].map(|name| dir.path().join(name));
        let paths = TlsPaths { certificate, key };
        write_certificate(&paths);
        let set_mode = |mode| fs::set_permissions(dir.path(), fs::Permissions::from_mode(mode));
        set_mode(0o100).unwrap();
        let tls = Tls::open(&paths);
        set_mode(0o700).unwrap();
        // Root may list any directory, so remove the watch that it got.
        let tls = Tls { watch: None, ..tls.unwrap() };
        let mut config = tls.config.subscribe();
        write_certificate(&paths);
        tokio::select! {
            () = tls.run(CancellationToken::new()) => panic!("nothing stops it"),
            changed = tokio::time::timeout(POLL_PERIOD * 2, config.changed()) => {
                changed.unwrap().unwrap();
            }
        }
    }
}
