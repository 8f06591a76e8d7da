//! Works out why no analysed sample arrives, from the broker's queue of measures (the samples that
//! wait for an analyzer). It does no I/O.

use resources_core::bus::inspect::Backlog;

use super::PipelineState;

/// The queue of measures, as far as this server sees it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum MeasureQueue {
    /// There is no queue: tracker, analyzer and server run in one process, which ends when one of
    /// them fails.
    InProcess,
    /// The broker did not respond.
    Unreachable,
    /// The server's credentials may not inspect the queue.
    Hidden,
    /// The broker has no such queue; the first analyzer declares it.
    Missing,
    /// The queue exists, with this backlog.
    Seen(Backlog),
}

/// The state of the pipeline while no analysis arrives, and how many measures wait. `is_early`
/// means that the host of the last analysis is not due to send another sample yet.
pub(super) fn classify(queue: MeasureQueue, is_early: bool) -> (PipelineState, Option<u64>) {
    let waiting = match queue {
        MeasureQueue::Seen(backlog) if backlog.is_certain() => Some(u64::from(backlog.measures)),
        _ => None,
    };
    let state = match queue {
        MeasureQueue::Unreachable => PipelineState::Unknown,
        MeasureQueue::Missing | MeasureQueue::Seen(Backlog { measures: 1.., consumers: 0 }) => {
            PipelineState::NoAnalyzer
        }
        MeasureQueue::Seen(Backlog { measures: 1.., .. }) => PipelineState::Stalled,
        _ if is_early => return (PipelineState::Flowing, None),
        MeasureQueue::InProcess => PipelineState::Idle,
        MeasureQueue::Hidden => PipelineState::Hidden,
        // The trackers are off, a broker alarm blocks them, an analyzer hangs while holding all
        // measures, or the queue has no leader. `resources doctor` finds out which.
        MeasureQueue::Seen(_) => PipelineState::Unknown,
    };
    (state, waiting)
}

#[cfg(test)]
mod tests {
    use super::*;
    use PipelineState::{Flowing, Hidden, Idle, NoAnalyzer, Stalled, Unknown};

    fn queue(measures: u32, consumers: u32) -> MeasureQueue {
        MeasureQueue::Seen(Backlog { measures, consumers })
    }

    #[test]
    fn the_queue_says_whether_analyzers_are_down() {
        for (queue, expected) in [
            (MeasureQueue::Unreachable, (Unknown, None)),
            (MeasureQueue::Hidden, (Hidden, None)),
            (MeasureQueue::Missing, (NoAnalyzer, None)),
            (queue(0, 0), (Unknown, None)),
            (queue(30, 0), (NoAnalyzer, Some(30))),
            (queue(30, 2), (Stalled, Some(30))),
            (queue(0, 2), (Unknown, Some(0))),
            (MeasureQueue::InProcess, (Idle, None)),
        ] {
            assert_eq!(classify(queue, false), expected, "{queue:?}");
        }
    }

    #[test]
    fn between_two_samples_of_a_slow_host_analyses_flow() {
        for queue in [queue(0, 1), queue(0, 0), MeasureQueue::InProcess, MeasureQueue::Hidden] {
            assert_eq!(classify(queue, true), (Flowing, None), "{queue:?}");
        }
    }

    #[test]
    fn a_slow_host_delays_no_failure_that_the_queue_shows() {
        assert_eq!(classify(queue(1, 1), true), (Stalled, Some(1)));
        assert_eq!(classify(queue(1, 0), true), (NoAnalyzer, Some(1)));
        assert_eq!(classify(MeasureQueue::Unreachable, true), (Unknown, None));
    }
}
