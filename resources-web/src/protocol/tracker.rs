//! Compares the version of a tracker with the hub's. The dashboard and `doctor` only show the
//! result.

use semver::Version;
use serde::{Deserialize, Serialize};

/// The version of this server, which counts as the version of the whole hub.
pub(crate) const SERVER_VERSION: &str = env!("CARGO_PKG_VERSION");

/// The version is limited in length, because a host chooses this text and every browser gets it.
const MAX_VERSION_BYTES: usize = 64;

/// A host's tracker compared with the version of the server. For an offline host it is the last
/// known tracker.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "state", rename_all = "lowercase")]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub enum Tracker {
    /// The tracker is older than the server, by Semantic Versioning.
    Outdated {
        /// The tracker's version.
        version: Box<str>,
    },
    /// The tracker has the same version as the server, or a newer one.
    Current {
        /// The tracker's version.
        version: Box<str>,
    },
    /// The host has no tracker; only scripts send its metrics.
    Absent,
}

impl Tracker {
    /// Detects an outdated tracker, which is one older than the hub; `None` if `version` is
    /// invalid, and therefore unknown.
    pub(crate) fn compare(version: &str, server_version: &str) -> Option<Self> {
        let parsed = Version::parse(version).ok().filter(|_| version.len() <= MAX_VERSION_BYTES)?;
        let is_older = parsed.cmp_precedence(&Version::parse(server_version).ok()?).is_lt();
        let version = version.into();
        Some(if is_older { Self::Outdated { version } } else { Self::Current { version } })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_are_compared_by_precedence() {
        for (tracker, server, is_outdated) in [
            ("0.9.0", "0.10.0", Some(true)),
            ("0.10.0", "0.9.0", Some(false)),
            ("0.3.0", "0.3.0+build.7", Some(false)),
            ("0.3.0-rc.1", "0.3.0", Some(true)),
            ("0.3.0-rc.10", "0.3.0-rc.9", Some(false)),
            ("0.3.0", "0.3.0-rc.1", Some(false)),
            ("nightly", "0.3.0", None),
            (&format!("9.0.0-{}", "x".repeat(MAX_VERSION_BYTES)), "0.3.0", None),
        ] {
            let found = Tracker::compare(tracker, server);
            let found = found.map(|found| matches!(found, Tracker::Outdated { .. }));
            assert_eq!(found, is_outdated, "{tracker} beside {server}");
        }
    }
}
