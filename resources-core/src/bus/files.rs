//! Reads the files with the settings of a bus: the broker's URL, certificates and a private key.

use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

use resources_service::{lock, read_text};
use tokio::task::spawn_blocking;

use super::access::Access;
use super::broker_url::{BrokerUrl, ServerUrl};
use super::settings_error::BusSettingsError;
use super::tls::{Identity, TlsFiles, holds_certificates, holds_private_key};

/// The files from which the settings of a bus were read. They are read again for each connection,
/// so a new password, certificate or CA needs no restart. Clones share the last content.
#[derive(Debug, Clone, Default)]
pub struct BusFiles {
    url: Option<PathBuf>,
    pub(super) ca_file: Option<PathBuf>,
    /// Certificate chain and private key.
    pub(super) identity: Option<(PathBuf, PathBuf)>,
    last: Arc<Mutex<LastRead>>,
}

#[derive(Debug, Default)]
struct LastRead {
    /// The last valid content of each file.
    access: Option<Access>,
    /// The last logged reason why some files cannot be used; empty if all can.
    problem: String,
}

impl BusFiles {
    pub(super) fn new(
        url: Option<PathBuf>,
        ca_file: Option<PathBuf>,
        identity: Option<(PathBuf, PathBuf)>,
    ) -> Self {
        Self { url, ca_file, identity, last: Arc::default() }
    }

    /// Forgets the paths that are pipes, such as a shell's `<(…)`, which can be read only once.
    pub(super) fn readable_again(self) -> Self {
        Self {
            url: self.url.filter(|path| path.is_file()),
            ca_file: self.ca_file.filter(|path| path.is_file()),
            identity: self.identity.filter(|(chain, key)| chain.is_file() && key.is_file()),
            last: self.last,
        }
    }

    pub(super) fn read_url(&self) -> Result<Option<BrokerUrl>, BusSettingsError> {
        let Some(path) = &self.url else { return Ok(None) };
        Ok(Some(BrokerUrl::parse(&read(path)?)?))
    }

    pub(super) fn read_ca_certificates(&self) -> Result<Option<String>, BusSettingsError> {
        self.ca_file.as_deref().map(read_certificates).transpose()
    }

    pub(super) fn read_identity(&self) -> Result<Option<Identity>, BusSettingsError> {
        let Some((chain, key)) = &self.identity else { return Ok(None) };
        let key = read_pem(key, "private key", holds_private_key)?;
        Ok(Some((read_certificates(chain)?.into_bytes(), key.into_bytes())))
    }

    /// Reads the files for the next connection. `url` and `tls` are the startup settings, which
    /// apply where there is no file.
    pub(super) async fn access(&self, url: &ServerUrl, tls: &TlsFiles) -> Access {
        let at_start = || Access { url: url.clone(), tls: tls.clone() };
        let last = lock(&self.last).access.clone().unwrap_or_else(at_start);
        if self.url.is_none() && self.ca_file.is_none() && self.identity.is_none() {
            return last;
        }
        let (files, access) = (self.clone(), last.clone());
        // Read on another thread, because a disk may be slow.
        spawn_blocking(move || files.read_again(access)).await.unwrap_or(last)
    }

    /// Updates `access` from the files. A file that cannot be used keeps its last content, and is
    /// logged once.
    fn read_again(&self, mut access: Access) -> Access {
        let mut problems = Vec::new();
        match self.read_url() {
            Ok(None) => {}
            Ok(Some(BrokerUrl::Amqp(url))) if url.differs_only_in_credentials(&access.url) => {
                access.url = url;
            }
            // Don't switch brokers: the connections that are already open would stay with the old
            // one.
            Ok(Some(url)) => problems.push(format!("{url} is another broker; restart to use it")),
            Err(error) => problems.push(error.to_string()),
        }
        replace(&mut access.tls.authorities, self.read_ca_certificates(), &mut problems);
        replace(&mut access.tls.identity, self.read_identity(), &mut problems);
        let problem = problems.join("; ");
        let logged = {
            let mut last = lock(&self.last);
            last.access = Some(access.clone());
            std::mem::replace(&mut last.problem, problem.clone())
        };
        if !problem.is_empty() && problem != logged {
            tracing::warn!(problem, "{problem}; connecting with what was read before");
        }
        access
    }
}

fn replace<T>(
    current: &mut Option<T>,
    read: Result<Option<T>, BusSettingsError>,
    problems: &mut Vec<String>,
) {
    match read {
        Ok(None) => {}
        Ok(new) => *current = new,
        Err(error) => problems.push(error.to_string()),
    }
}

fn read(path: &Path) -> Result<String, BusSettingsError> {
    read_text(path).map_err(|source| BusSettingsError::File { path: path.to_owned(), source })
}

fn read_pem(
    path: &Path,
    wanted: &'static str,
    is_valid: fn(&[u8]) -> bool,
) -> Result<String, BusSettingsError> {
    let text = read(path)?;
    if is_valid(text.as_bytes()) {
        Ok(text)
    } else {
        Err(BusSettingsError::Pem { path: path.to_owned(), wanted })
    }
}

fn read_certificates(path: &Path) -> Result<String, BusSettingsError> {
    read_pem(path, "certificate", holds_certificates)
}
