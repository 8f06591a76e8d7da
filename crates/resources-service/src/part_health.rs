//! Tracks the health of the parts of this process, such as its broker link, for the health file.

use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use crate::lock;

/// A part that has not reported for this long counts as stuck.
const HANGS_AFTER: Duration = Duration::from_secs(30);

/// All parts of this process.
static PARTS: Mutex<Vec<Arc<Mutex<Report>>>> = Mutex::new(Vec::new());

/// Reports the health of one part of this process, until it is dropped.
///
/// A part must call [`alive`](Self::alive) or [`show`](Self::show) every few seconds. After 30 s
/// without either, it counts as stuck.
#[derive(Debug)]
pub struct PartHealth(Arc<Mutex<Report>>);

#[derive(Debug)]
struct Report {
    part: &'static str,
    at: Instant,
    problem: Option<String>,
}

impl PartHealth {
    /// A healthy part, called `part` in the health file.
    #[must_use]
    pub fn new(part: &'static str) -> Self {
        let report = Arc::new(Mutex::new(Report { part, at: Instant::now(), problem: None }));
        lock(&PARTS).push(Arc::clone(&report));
        Self(report)
    }

    /// Reports that the part is making progress. Its problem, if any, is unchanged.
    pub fn alive(&self) {
        lock(&self.0).at = Instant::now();
    }

    /// Reports a description of the part's problem, or `None` if it has none.
    pub fn show(&self, problem: Option<String>) {
        let mut report = lock(&self.0);
        report.problem = problem;
        report.at = Instant::now();
    }
}

impl Drop for PartHealth {
    fn drop(&mut self) {
        lock(&PARTS).retain(|part| !Arc::ptr_eq(part, &self.0));
    }
}

impl Report {
    fn problem(&self, now: Instant) -> Option<String> {
        let Self { part, at, problem } = self;
        let age = now.saturating_duration_since(*at);
        if let Some(problem) = problem {
            Some(format!("{part}: {problem}"))
        } else if age >= HANGS_AFTER {
            Some(format!("{part}: no progress for {} s: it is stuck", age.as_secs()))
        } else {
            None
        }
    }
}

/// The problems of this process, each with the name of its part.
#[must_use]
pub fn problems() -> Vec<String> {
    let now = Instant::now();
    lock(&PARTS).iter().filter_map(|part| lock(part).problem(now)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_problem_is_listed_until_it_is_over_or_its_part_is_dropped() {
        let ours = || problems().into_iter().filter(|line| line.starts_with("test: ")).count();
        let part = PartHealth::new("test");
        assert_eq!(ours(), 0);
        part.show(Some("the disk is full".to_owned()));
        part.alive();
        assert!(problems().contains(&"test: the disk is full".to_owned()));
        part.show(None);
        assert_eq!(ours(), 0);
        part.show(Some("again".to_owned()));
        drop(part);
        assert_eq!(ours(), 0);
    }

    #[test]
    fn a_part_without_reports_hangs() {
        let at = Instant::now();
        let report = Report { part: "judging", at, problem: None };
        assert_eq!(report.problem(at + Duration::from_secs(29)), None);
        let problem = report.problem(at + Duration::from_secs(31)).unwrap();
        assert!(problem.contains("judging") && problem.contains("31 s"), "{problem}");
    }
}
