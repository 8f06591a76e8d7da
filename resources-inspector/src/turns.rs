//! Queries several things, such as drives, so that those that hang or fail affect no other.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// No query starts after this time, so that an inspection ends before it counts as hung.
const BUDGET: Duration = Duration::from_secs(3 * 60);

pub(crate) const SKIPPED: &str = "was not queried this time, as others took too long";

/// Decides the order of queries: first the things that worked, and of these the longest waiting.
#[derive(Debug, Default)]
pub(crate) struct Turns {
    /// Whether the last query of each thing failed, and when it ended.
    last: BTreeMap<String, (bool, Instant)>,
}

/// The results of the queries that worked, and the name and error of each other thing.
pub(crate) type Results<T> = (Vec<T>, Vec<(String, String)>);

/// The results if all of `names` have failed for one `reason`.
pub(crate) fn all_failed<T>(names: &[String], reason: &str) -> Results<T> {
    (Vec::new(), names.iter().map(|name| (name.clone(), reason.to_owned())).collect())
}

impl Turns {
    /// Runs `query` for the index of each of `names`. The things that failed before share the time
    /// `retry`. The results are in the order of `names`, with `None` for a skipped query.
    pub(crate) fn each<T>(
        &mut self,
        names: &[String],
        retry: Duration,
        mut query: impl FnMut(usize) -> Result<T, String>,
    ) -> Vec<Option<Result<T, String>>> {
        let (end, mut first_retry) = (Instant::now() + BUDGET, None);
        let mut results: Vec<_> = names.iter().map(|_| None).collect();
        let mut order: Vec<usize> = (0..names.len()).collect();
        order.sort_by_key(|at| self.last.get(&names[*at]));
        for at in order {
            let now = Instant::now();
            if now > end
                || (self.has_failed(&names[at]) && now > *first_retry.get_or_insert(now) + retry)
            {
                break;
            }
            let result = query(at);
            self.last.insert(names[at].clone(), (result.is_err(), Instant::now()));
            results[at] = Some(result);
        }
        results
    }

    /// Queries all things at once, as `query(None)`. If that fails, queries each by its name, until
    /// all work again. Returns an error only if no query worked.
    pub(crate) fn all<T>(
        &mut self,
        names: &[String],
        retry: Duration,
        query: impl Fn(Option<&str>) -> Result<T, String>,
    ) -> Result<Results<T>, String> {
        if names.len() < 2 || !names.iter().any(|name| self.has_failed(name)) {
            let result = query(None);
            if result.is_ok() || names.len() < 2 {
                return Ok((vec![result?], Vec::new()));
            }
        }
        let (mut found, mut failed) = (Vec::new(), Vec::new());
        for (name, result) in
            names.iter().zip(self.each(names, retry, |at| query(Some(&names[at]))))
        {
            match result {
                Some(Ok(result)) => found.push(result),
                Some(Err(reason)) => failed.insert(0, (name.clone(), reason)),
                None => failed.push((name.clone(), SKIPPED.to_owned())),
            }
        }
        if found.is_empty() { Err(failed.swap_remove(0).1) } else { Ok((found, failed)) }
    }

    fn has_failed(&self, name: &str) -> bool {
        self.last.get(name).is_some_and(|(has_failed, _)| *has_failed)
    }
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;

    use super::*;

    #[test]
    fn things_that_fail_are_queried_last_and_in_turn_until_they_work() {
        let (mut turns, names) = (Turns::default(), ["a", "b", "c"].map(str::to_owned));
        let mut round = |broken: &str| {
            let asked = RefCell::new(String::new());
            let query = |name: Option<&str>| {
                asked.borrow_mut().push_str(name.unwrap_or("*"));
                let start = Instant::now();
                while Instant::now() == start {}
                let is_broken = name.map_or(!broken.is_empty(), |name| broken.contains(name));
                if is_broken { Err("it hangs".to_owned()) } else { Ok(()) }
            };
            let (_, failed) = turns.all(&names, Duration::ZERO, query).unwrap();
            format!("{} {}", asked.into_inner(), failed.len())
        };
        let rounds = ["", "ab", "ab", "ab", "", "", ""].map(&mut round);
        assert_eq!(rounds, ["* 0", "*abc 2", "ca 2", "cb 2", "ca 1", "cab 0", "* 0"]);
    }
}
