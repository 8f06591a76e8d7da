//! Repeats a write until the database accepts it, and decides how long to collect the next batch.

use std::ops::RangeInclusive;
use std::time::Duration;

use resources_core::bus::Backoff;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

/// The ratio of the time for collecting a batch to the time that writing the previous batch took.
const COLLECT_TO_WRITE_RATIO: u32 = 10;

/// The service was stopped before the database accepted a write. The missing data is read from the
/// stream at the next start.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Stopped;

/// Calls `write` until it succeeds, with growing waits up to 3 s between the attempts.
///
/// # Errors
/// [`Stopped`] when `stop` is cancelled after a failed attempt.
pub async fn retry<T>(
    stop: &CancellationToken,
    mut write: impl FnMut() -> rusqlite::Result<T>,
) -> Result<T, Stopped> {
    let mut backoff = Backoff::default();
    loop {
        if let Ok(written) = write() {
            return Ok(written);
        }
        stop.run_until_cancelled(sleep(backoff.next_wait())).await.ok_or(Stopped)?;
    }
}

/// How long to collect the next batch, given that writing the last one took `last_write`. The
/// result is ten times as long, within `bounds`, so that writing takes only a small share of the
/// time.
pub fn batch_time(last_write: Duration, bounds: &RangeInclusive<Duration>) -> Duration {
    (last_write * COLLECT_TO_WRITE_RATIO).clamp(*bounds.start(), *bounds.end())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_write_is_repeated_until_it_succeeds_or_the_service_stops() {
        let stop = CancellationToken::new();
        let mut attempts = 0;
        let written = retry(&stop, || {
            attempts += 1;
            if attempts > 3 { Ok(attempts) } else { Err(rusqlite::Error::InvalidQuery) }
        });
        assert_eq!(written.await, Ok(4));

        let mut attempts = 0;
        let written = retry(&stop, || {
            attempts += 1;
            if attempts == 3 {
                stop.cancel();
            }
            Err::<(), _>(rusqlite::Error::InvalidQuery)
        });
        assert_eq!(written.await, Err(Stopped));
        assert_eq!(attempts, 3);
    }
}
