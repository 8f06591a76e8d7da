//! Retries writes to a database until the disk accepts them. Meanwhile the log, the metrics and the
//! health check show the failure.

use std::sync::LazyLock;

use resources_core::service::PartHealth;
use resources_core::telemetry::metrics::{
    Counter, Counters, Gauge, Gauges, counters_by, gauges_by,
};
use resources_store::{FallbackReason, Stopped, retry};
use tokio_util::sync::CancellationToken;

static FAILURES: LazyLock<Counters> = LazyLock::new(|| {
    counters_by(
        "resources_observer_state_failures_total",
        "Failed attempts to write or read the state",
        "state",
    )
});

static UNWRITABLE: LazyLock<Gauges> = LazyLock::new(|| {
    gauges_by(
        "resources_observer_state_unwritable",
        "1 while the state cannot be written, so that nothing is evaluated or sent, else 0",
        "state",
    )
});

/// Performs the writes to one of the observer's two databases.
#[derive(Debug)]
pub(crate) struct StateWriter {
    /// The database's name in logs and metrics: `alerts` or `reactions`.
    state: &'static str,
    stop: CancellationToken,
    health: PartHealth,
    failures: Counter,
    unwritable: Gauge,
}

impl StateWriter {
    /// Creates the writer for the database `state`. It gives up retrying after `stop`.
    pub(crate) fn new(state: &'static str, stop: CancellationToken) -> Self {
        let unwritable = UNWRITABLE.with_label_values(&[state]);
        unwritable.set(0);
        let failures = FAILURES.with_label_values(&[state]);
        Self { state, stop, health: PartHealth::new(state), failures, unwritable }
    }

    /// Tells the health check that the worker runs and, if its state is only in memory, why. Call
    /// this at least every few seconds.
    pub(crate) fn alive(&self, displaced: Option<&FallbackReason>) {
        self.health.show(displaced.map(|cause| match cause {
            FallbackReason::DiskFull => {
                "the disk is full, so the state is only in memory".to_owned()
            }
            FallbackReason::Unwritable(cause) | FallbackReason::Damaged(cause) => cause.clone(),
        }));
    }

    /// Calls `write` until it succeeds or the service stops.
    pub(crate) async fn write<T>(
        &self,
        mut write: impl FnMut() -> rusqlite::Result<T>,
    ) -> Result<T, Stopped> {
        let Self { state, stop, health, failures, unwritable } = self;
        let mut has_failed = false;
        let written = retry(stop, || {
            write().inspect_err(|error| {
                failures.inc();
                unwritable.set(1);
                health.show(Some(format!("the state cannot be written: {error}")));
                if !std::mem::replace(&mut has_failed, true) {
                    tracing::error!(
                        %error,
                        "the state of {state} cannot be written: {error}; nothing is sent until it \
                         can be"
                    );
                }
            })
        })
        .await;
        if written.is_err() {
            tracing::warn!(
                "stopping while the state of {state} cannot be written; what is missing is read \
                 from the stream at the next start"
            );
        } else if has_failed {
            unwritable.set(0);
            health.show(None);
            tracing::info!("the state of {state} is written again");
        }
        written
    }
}

impl Drop for StateWriter {
    fn drop(&mut self) {
        self.unwritable.set(0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn full() -> rusqlite::Error {
        rusqlite::Error::SqliteFailure(rusqlite::ffi::Error::new(rusqlite::ffi::SQLITE_FULL), None)
    }

    #[tokio::test(start_paused = true)]
    async fn each_failed_attempt_counts_and_only_a_stop_ends_them() {
        let stop = CancellationToken::new();
        let writer = StateWriter::new("test", stop.clone());
        let mut tries = 0;
        let done = writer.write(|| {
            tries += 1;
            if tries > 3 { Ok(tries) } else { Err(full()) }
        });
        assert_eq!(done.await, Ok(4));
        assert_eq!((writer.failures.get(), writer.unwritable.get()), (3, 0));
        let mut tries = 0;
        let stopped = writer.write(|| {
            tries += 1;
            assert_eq!(writer.unwritable.get(), i64::from(tries > 1));
            if tries == 3 {
                stop.cancel();
            }
            Err::<(), _>(full())
        });
        assert_eq!(stopped.await, Err(Stopped));
        assert_eq!(tries, 3);
    }
}
