//! Plans the incidents of simulated hosts for testing alerts. In each episode a host is either busy
//! or offline.

use std::io::{self, Write as _};
use std::path::Path;
use std::time::Duration;

use fastrand::Rng;
use resources_model::contract::HostName;
use serde::Serialize;

use crate::output::json_line;

/// One in this many episodes is an outage.
const OUTAGE_EVERY: u32 = 3;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum EpisodeKind {
    /// The CPU usage is at least 95 %.
    Busy,
    /// The host is offline, and takes no samples.
    #[serde(rename = "away")]
    Offline,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub(crate) struct Episode {
    pub(crate) kind: EpisodeKind,
    /// The start, in milliseconds since the Unix epoch.
    pub(crate) from_ms: u64,
    /// The end, which is not part of the episode.
    pub(crate) until_ms: u64,
}

/// One host's episodes, in order, with calm periods between them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Episodes(Vec<Episode>);

impl Episodes {
    /// Plans the episodes of host `number`, counted from 1, within `time` from `start_ms`. The same
    /// seed and number give the same episodes.
    ///
    /// Calm periods take 1/12 to 1/6 of `time`. They alternate with busy episodes of 1/8 to 1/5, or
    /// outages of 1/5 to 1/4.
    pub(crate) fn new(seed: u64, number: u32, start_ms: u64, time: Duration) -> Self {
        let mut rng = Rng::with_seed(!seed ^ u64::from(number).wrapping_mul(0x9e37_79b9_7f4a_7c15));
        let time_ms = u64::try_from(time.as_millis()).unwrap_or(u64::MAX);
        let part = |rng: &mut Rng, min_divisor: u64, max_divisor: u64| {
            rng.u64(time_ms / min_divisor..=time_ms / max_divisor)
        };
        let (mut episodes, mut at_ms) = (Vec::new(), 0);
        loop {
            let kind = if rng.u32(0..OUTAGE_EVERY) == 0 {
                EpisodeKind::Offline
            } else {
                EpisodeKind::Busy
            };
            let from_ms = at_ms + part(&mut rng, 12, 6);
            at_ms = from_ms
                + match kind {
                    EpisodeKind::Busy => part(&mut rng, 8, 5),
                    EpisodeKind::Offline => part(&mut rng, 5, 4),
                };
            if at_ms > time_ms || from_ms == at_ms {
                return Self(episodes);
            }
            let (from_ms, until_ms) = (start_ms + from_ms, start_ms + at_ms);
            episodes.push(Episode { kind, from_ms, until_ms });
        }
    }

    /// The episode at `at_ms`, or `None` while the host is calm.
    pub(crate) fn at(&self, at_ms: u64) -> Option<EpisodeKind> {
        let next = self.0.partition_point(|episode| episode.until_ms <= at_ms);
        self.0.get(next).filter(|episode| episode.from_ms <= at_ms).map(|episode| episode.kind)
    }
}

/// Writes all episodes to a new file at `path`, one line of JSON each.
pub(crate) fn write<'a>(
    path: &Path,
    hosts: impl Iterator<Item = (&'a HostName, &'a Episodes)>,
) -> io::Result<()> {
    #[derive(Serialize)]
    struct Line<'a> {
        host: &'a HostName,
        #[serde(flatten)]
        episode: &'a Episode,
    }
    let lines = hosts.flat_map(|(host, Episodes(episodes))| {
        episodes.iter().map(move |episode| json_line(&Line { host, episode }))
    });
    std::fs::File::create_new(path)?.write_all(lines.collect::<String>().as_bytes())
}

#[cfg(test)]
mod tests {
    use super::*;

    const TIME: Duration = Duration::from_secs(300);

    #[test]
    fn every_host_is_calm_between_its_episodes_and_at_the_end() {
        let mut kinds = [0, 0];
        for number in 1..=200 {
            let Episodes(episodes) = Episodes::new(7, number, 1_000, TIME);
            assert!(!episodes.is_empty());
            let mut before_ms = 1_000;
            for Episode { kind, from_ms, until_ms } in episodes {
                assert!(from_ms >= before_ms + 25_000 && until_ms >= from_ms + 37_500);
                kinds[usize::from(kind == EpisodeKind::Offline)] += 1;
                before_ms = until_ms;
            }
            assert!(before_ms <= 301_000);
        }
        assert!(kinds[0] > kinds[1] && kinds[1] > 100, "{kinds:?}");
    }

    #[test]
    fn an_episode_ends_before_until_ms() {
        let episodes = Episodes::new(7, 1, 0, TIME);
        let first = episodes.0[0];
        let at = |at_ms| episodes.at(at_ms);
        assert_eq!((at(0), at(first.from_ms - 1)), (None, None));
        let all = (Some(first.kind), Some(first.kind), None);
        assert_eq!((at(first.from_ms), at(first.until_ms - 1), at(first.until_ms)), all);
        assert_eq!(at(u64::MAX), None);
    }

    #[test]
    fn the_same_seed_gives_the_same_episodes_and_no_time_gives_none() {
        let of = |seed, number| Episodes::new(seed, number, 0, TIME);
        assert_eq!(of(1, 1), of(1, 1));
        assert_ne!(of(1, 1), of(2, 1));
        assert_ne!(of(1, 1), of(1, 2));
        assert_eq!(Episodes::new(1, 1, 0, Duration::ZERO), Episodes(Vec::new()));
    }
}
