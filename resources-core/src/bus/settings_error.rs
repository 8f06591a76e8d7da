//! Why the settings of a bus cannot be used.

use std::path::{Path, PathBuf};

use resources_service::secrets::Secrets;

use super::broker_url::BrokerUrlError;

/// Why the settings of a bus cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum BusSettingsError {
    /// The URL is not one of a broker.
    #[error("broker URL: {0}")]
    Url(#[from] BrokerUrlError),
    /// A file cannot be read.
    #[error("cannot read {}: {source}", without_secrets(.path))]
    File {
        /// The file.
        path: PathBuf,
        /// Why not.
        source: std::io::Error,
    },
    /// A PEM file cannot be parsed, or holds something else.
    #[error(
        "{path} holds no {wanted} that can be read; PEM text begins with a line `-----BEGIN …-----` \
         and needs its line breaks"
    )]
    Pem {
        /// The file.
        path: PathBuf,
        /// What it should hold.
        wanted: &'static str,
    },
    /// The exchange's name cannot be used.
    #[error("exchange name {0:?}: use 1–200 letters, digits, '-', '_', '.' and ':'")]
    Exchange(String),
}

/// A program that uses the library gets here with a URL or a key in place of its file.
fn without_secrets(path: &Path) -> String {
    let path = path.to_string_lossy();
    Secrets::certain([&*path]).hide(&path)
}
