//! HTTPS with a certificate that is read again when its files change.

use std::fs;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use resources_core::service::{Failure, FileWatch};
use resources_core::text::without_mark;
use rustls::ServerConfig;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio::sync::watch;
use tokio::time::sleep;
use tokio_rustls::TlsAcceptor;
use tokio_util::sync::CancellationToken;

use crate::config::TlsPaths;
use crate::users::{Digest, digest};

/// Certificate and key are replaced one after the other: they are read this long after a change.
const SETTLED_AFTER: Duration = Duration::from_millis(300);

/// The certificate in use, and what replaces it.
#[derive(Debug)]
pub(super) struct Tls {
    paths: TlsPaths,
    /// Of the files as they were read last.
    digest: Digest,
    config: watch::Sender<Arc<ServerConfig>>,
    changes: watch::Receiver<()>,
    _watch: FileWatch,
}

impl Tls {
    /// Reads the files.
    ///
    /// # Errors
    /// When they cannot be used; names the file.
    pub(super) fn open(paths: &TlsPaths) -> Result<Self, Failure> {
        let unusable = |reason: String| Failure::settings(format!("--tls-certificate: {reason}"));
        let (sender, changes) = watch::channel(());
        // The folders, as files are replaced by others of the same name.
        let folders = [folder(&paths.certificate), folder(&paths.key)];
        let watch = FileWatch::new(&folders, move || {
            sender.send_replace(());
        });
        let watch = watch.map_err(|error| unusable(format!("cannot watch its folder: {error}")))?;
        let files = Files::read(paths).map_err(unusable)?;
        let config = watch::Sender::new(files.config(paths).map_err(unusable)?);
        Ok(Self { paths: paths.clone(), digest: files.digest(), config, changes, _watch: watch })
    }

    /// Gives each connection the certificate of its time.
    pub(super) fn acceptors(&self) -> Acceptors {
        Acceptors(self.config.subscribe())
    }

    /// Reads the files after each change, until `stop`.
    pub(super) async fn run(mut self, stop: CancellationToken) {
        while let Some(Ok(())) = stop.run_until_cancelled(self.changes.changed()).await {
            sleep(SETTLED_AFTER).await;
            self.changes.mark_unchanged();
            match self.read_again() {
                Ok(true) => tracing::info!("using the new certificate"),
                // Another file in the folder changed.
                Ok(false) => {}
                Err(reason) => {
                    tracing::error!("the certificate before stays in use: {reason}");
                }
            }
        }
    }

    /// Returns whether the files changed.
    fn read_again(&mut self) -> Result<bool, String> {
        let files = Files::read(&self.paths)?;
        let digest = files.digest();
        if digest == std::mem::replace(&mut self.digest, digest) {
            return Ok(false);
        }
        self.config.send_replace(files.config(&self.paths)?);
        Ok(true)
    }
}

/// Makes the acceptor of each connection.
#[derive(Debug, Clone)]
pub(super) struct Acceptors(watch::Receiver<Arc<ServerConfig>>);

impl Acceptors {
    pub(super) fn acceptor(&self) -> TlsAcceptor {
        TlsAcceptor::from(Arc::clone(&self.0.borrow()))
    }
}

fn folder(file: &Path) -> &Path {
    let folder = file.parent().filter(|folder| !folder.as_os_str().is_empty());
    folder.unwrap_or(Path::new("."))
}

/// The content of both files, as PEM. No error quotes it.
struct Files {
    certificate: Vec<u8>,
    key: Vec<u8>,
}

/// Checks that a server could serve HTTPS with this `certificate` and `key`.
///
/// # Errors
/// Names the file that cannot be used.
pub fn check_certificate(certificate: &Path, key: &Path) -> Result<(), Failure> {
    let paths = TlsPaths { certificate: certificate.to_owned(), key: key.to_owned() };
    Files::read(&paths).and_then(|files| files.config(&paths)).map(drop).map_err(Failure::settings)
}

impl Files {
    fn read(paths: &TlsPaths) -> Result<Self, String> {
        let read = |path: &Path| {
            let bytes = fs::read(path);
            let bytes = bytes.map(|bytes| without_mark(&bytes).to_vec());
            bytes.map_err(|error| format!("cannot read {}: {error}", path.display()))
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
        // The provider that the broker's links have: no other is compiled in.
        let provider = Arc::new(rustls::crypto::ring::default_provider());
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
