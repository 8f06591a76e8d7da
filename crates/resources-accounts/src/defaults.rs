//! The defaults and limits of accounts and of single sign-on.

use std::time::Duration;

/// The maximum number of sessions of one account. Beyond it, the oldest is ended.
pub(crate) const MAX_BROWSERS: u32 = 1_000;

/// The maximum number of entries in the change log. Beyond it, the oldest is deleted.
pub const MAX_ACCOUNT_CHANGES: u64 = 1_000;

/// How long a change to an account can be undone.
pub const UNDO_ACCOUNT_CHANGE_MS: u64 = 7 * 24 * 3_600_000;

pub(crate) const MIN_PASSWORD_CHARACTERS: usize = 8;

/// The number of recovery codes that a user gets when turning on two-factor authentication.
pub(crate) const RECOVERY_CODES: usize = 10;

/// How long the single sign-on provider may take for one response.
pub(crate) const PROVIDER_TIMEOUT: Duration = Duration::from_secs(10);

/// How long the provider's endpoints and keys are used before they are requested again.
pub(crate) const PROVIDER_CACHE: Duration = Duration::from_secs(5 * 60);

/// How long a failure to get the provider's endpoints is cached. Anybody can begin a sign-in, and
/// without this cache each attempt would send another request to the provider.
pub(crate) const PROVIDER_FAILURE_CACHE: Duration = Duration::from_secs(5);

/// The maximum size of a response from the provider.
pub(crate) const MAX_PROVIDER_BYTES: usize = 1 << 20;

/// The maximum number of concurrent requests to the provider. Further sign-ins fail at once.
pub(crate) const MAX_PROVIDER_REQUESTS: usize = 32;
