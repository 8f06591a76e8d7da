//! Limits the memory that all attempts together use for responses: their headers, their bodies,
//! the decompressed and decoded copies, and the searches in them.
//!
//! An attempt records what it holds in a [`Lease`]. It never waits for memory in the middle of a
//! response, as that would falsify its response time, and attempts that each hold a part could wait
//! for each other forever. Instead it is abandoned, waits while it holds nothing, and starts over
//! with a reservation.

use std::sync::{Arc, LazyLock, Mutex, MutexGuard, PoisonError};

use tokio::sync::{OwnedMutexGuard, OwnedSemaphorePermit, Semaphore};
use tokio::time::{Instant, timeout_at};

use crate::outcome::Status;

/// Each attempt may hold this much without asking, so nothing can hold up a small response.
const FREE_BYTES: usize = 64 << 10;

/// For each pool, the limit of one lease, and of all its leases together. A lease is in the first
/// pool that allows its size, so large responses cannot hold up those within the default
/// `max_body`. The second pool has room for its largest lease beside the body of a slow search.
///
/// With the free bytes of 1,000 checks, this is 377 MiB. The rest of `MemoryMax` in
/// `resources-checker.service` is for the program, its checks and their connections.
const POOLS: [(usize, usize); 2] = [(5 << 20, 50 << 20), (196 << 20, 264 << 20)];

pub(crate) static BUDGET: LazyLock<Budget> = LazyLock::new(|| Budget::new(POOLS));

/// For each pool, the limit of one lease, and the unused bytes.
pub(crate) struct Budget([(usize, Arc<Semaphore>); 2]);

impl Budget {
    pub(crate) fn new(pools: [(usize, usize); 2]) -> Self {
        Self(pools.map(|(largest, total)| (largest, Arc::new(Semaphore::new(total)))))
    }

    fn pool_for(&self, bytes: usize) -> Result<&(usize, Arc<Semaphore>), Status> {
        self.0.iter().find(|(largest, _)| bytes <= *largest).ok_or_else(|| {
            Status::Unknown(
                "the response needs too much memory to examine; lower `max_body`, or apply \
                 `matches` to a smaller JSON field"
                    .into(),
            )
        })
    }
}

/// Allows one lease at a time for a check. A search cannot be cancelled, so it may outlive its
/// attempt. Without this, the searches of one check could take all memory and threads.
#[derive(Default)]
pub(crate) struct Turn(Arc<tokio::sync::Mutex<()>>);

/// One attempt's share of the budget, which is returned when this is dropped.
pub(crate) struct Lease {
    budget: &'static Budget,
    usage: Mutex<Usage>,
    _turn: OwnedMutexGuard<()>,
}

#[derive(Default)]
struct Usage {
    bytes: usize,
    /// Covers `bytes` if they are more than [`FREE_BYTES`].
    permit: Option<OwnedSemaphorePermit>,
    /// The size to which the lease could not grow.
    refused: Option<usize>,
}

impl Lease {
    /// Waits for the check's turn. `refused` is the size that the previous lease could not reach.
    /// With it, this also waits for the largest lease of that size's pool.
    pub(crate) async fn take(
        budget: &'static Budget,
        turn: &Turn,
        refused: Option<usize>,
        until: Instant,
    ) -> Result<Self, Status> {
        let turn = timeout_at(until, Arc::clone(&turn.0).lock_owned()).await;
        let turn = turn.map_err(|_| slow_search())?;
        let mut usage = Usage::default();
        if let Some(bytes) = refused {
            let (largest, pool) = budget.pool_for(bytes)?;
            let permit = timeout_at(until, Arc::clone(pool).acquire_many_owned(*largest as u32));
            usage.permit = Some(permit.await.ok().and_then(Result::ok).ok_or_else(exhausted)?);
        }
        Ok(Self { budget, usage: usage.into(), _turn: turn })
    }

    /// A lease that belongs to no check, for tests and fuzz targets.
    pub(crate) fn detached() -> Self {
        let turn = Turn::default().0.try_lock_owned().expect("nothing else has this turn");
        Self { budget: &BUDGET, usage: Mutex::default(), _turn: turn }
    }

    fn usage(&self) -> MutexGuard<'_, Usage> {
        self.usage.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records that the attempt holds `bytes` more. After an error, the attempt must end.
    pub(crate) fn add(&self, bytes: usize) -> Result<(), Status> {
        let mut usage = self.usage();
        let wanted = usage.bytes.saturating_add(bytes);
        let held = usage.permit.as_ref().map_or(0, OwnedSemaphorePermit::num_permits);
        if wanted > held.max(FREE_BYTES) {
            // This is cleared again below, unless a step fails.
            usage.refused = Some(wanted);
            let (_, pool) = self.budget.pool_for(wanted)?;
            let acquire = |bytes| {
                Arc::clone(pool).try_acquire_many_owned(bytes as u32).map_err(|_| exhausted())
            };
            match &mut usage.permit {
                Some(permit) if Arc::ptr_eq(permit.semaphore(), pool) => {
                    permit.merge(acquire(wanted - held)?);
                }
                other => *other = Some(acquire(wanted)?),
            }
            usage.refused = None;
        }
        usage.bytes = wanted;
        Ok(())
    }

    /// Records that the attempt holds `bytes` less. They stay reserved for its next step.
    pub(crate) fn remove(&self, bytes: usize) {
        let mut usage = self.usage();
        usage.bytes = usage.bytes.saturating_sub(bytes);
    }

    /// Runs `work`, which needs up to `bytes` while it runs.
    pub(crate) fn during<T>(&self, bytes: usize, work: impl FnOnce() -> T) -> Result<T, Status> {
        self.add(bytes)?;
        let result = work();
        self.remove(bytes);
        Ok(result)
    }

    /// Ends the attempt, and keeps only what a search that outlives it still holds. Returns the
    /// size to which the lease could not grow, in which case the attempt's outcome is void.
    pub(crate) fn end(&self) -> Option<usize> {
        let usage = &mut *self.usage();
        if let Some(permit) = &mut usage.permit {
            drop(permit.split(permit.num_permits().saturating_sub(usage.bytes)));
        }
        usage.refused
    }
}

/// Makes room for `bytes` more. Unlike `Vec::reserve`, which doubles, it allocates at most an eighth
/// more than the lease knows of.
pub(crate) fn make_room(buffer: &mut Vec<u8>, bytes: usize) {
    if buffer.capacity() - buffer.len() < bytes {
        buffer.reserve_exact(bytes.max(buffer.len() / 8));
    }
}

fn exhausted() -> Status {
    Status::Unknown(
        "large responses of other checks fill the checker's memory; lower their `max_body`, or run \
         them less often"
            .into(),
    )
}

pub(crate) fn slow_search() -> Status {
    Status::Unknown(
        "the search in the body took too long; lower `max_body`, or simplify `matches`".into(),
    )
}
