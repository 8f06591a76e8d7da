//! Defines the error for bus settings that cannot be used.

use std::path::{Path, PathBuf};

use resources_service::secrets::Secrets;

use super::broker_url::BrokerUrlError;

/// Why the settings of a bus cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum BusSettingsError {
    /// The broker URL is invalid.
    #[error("broker URL: {0}")]
    Url(#[from] BrokerUrlError),
    /// A file cannot be read.
    #[error("cannot read {}: {source}", without_secrets(.path))]
    File {
        /// The file.
        path: PathBuf,
        /// The cause.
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
        /// What the file should contain.
        wanted: &'static str,
    },
    /// The exchange's name cannot be used.
    #[error("exchange name {0:?}: use 1–200 letters, digits, '-', '_', '.' and ':'")]
    Exchange(String),
}

/// Hides secrets in `path`, because a caller of the library may pass a URL or a key instead of a
/// file.
fn without_secrets(path: &Path) -> String {
    let path = path.to_string_lossy();
    Secrets::certain([&*path]).hide(&path)
}
