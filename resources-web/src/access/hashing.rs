//! Hashes passwords on blocking threads, and limits how many are hashed at once.

use std::time::Duration;

use tokio::sync::Semaphore;
use tokio::task::spawn_blocking;
use tokio::time::timeout;

use crate::error::{ApiError, ApiResult};

/// Limits concurrent hashes, as each takes a core and 19 MiB.
static PERMITS: Semaphore = Semaphore::const_new(2);

/// How long a password waits for its turn.
const PERMIT_TIMEOUT: Duration = Duration::from_secs(5);

/// Runs `work`, which hashes a password.
///
/// # Errors
/// 503 if no permit becomes free in time.
pub(crate) async fn run_hashing<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> ApiResult<T> {
    let Ok(Ok(permit)) = timeout(PERMIT_TIMEOUT, PERMITS.acquire()).await else {
        return Err(ApiError::unavailable("others are signing in; try again in a moment"));
    };
    // Move the permit into the thread. If the client disconnects, this future is dropped, but the
    // hashing continues and must still count against the limit.
    let done = spawn_blocking(move || {
        let result = work();
        drop(permit);
        result
    });
    done.await.map_err(|error| {
        tracing::error!(%error, "cannot hash a password");
        ApiError::internal()
    })
}
