//! The defaults and limits of accounts and of single sign-on.

use std::time::Duration;

/// Most browsers that are signed in as one account. The one that signed in first makes room.
pub(crate) const MAX_BROWSERS: u32 = 1_000;

/// Most entries in the log of changes to accounts. The oldest one makes room.
pub const MAX_ACCOUNT_CHANGES: u64 = 1_000;

/// How long a change to an account can be undone.
pub const UNDO_ACCOUNT_CHANGE_MS: u64 = 7 * 24 * 3_600_000;

/// Shortest password.
pub(crate) const MIN_PASSWORD_CHARACTERS: usize = 8;

/// Recovery codes of a new second factor.
pub(crate) const RECOVERY_CODES: usize = 10;

/// How long the provider may take for one answer.
pub(crate) const PROVIDER_TIMEOUT: Duration = Duration::from_secs(10);

/// How long the provider's endpoints and keys are used before they are requested again.
pub(crate) const PROVIDER_CACHE: Duration = Duration::from_secs(5 * 60);

/// How long a failed discovery is not repeated, as anybody can begin a sign-in.
pub(crate) const PROVIDER_FAILURE_CACHE: Duration = Duration::from_secs(5);

/// Largest answer of the provider.
pub(crate) const MAX_PROVIDER_BYTES: usize = 1 << 20;

/// Most requests to the provider at a time. Further sign-ins fail at once.
pub(crate) const MAX_PROVIDER_REQUESTS: usize = 32;
