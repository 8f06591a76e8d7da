//! Keeps the last CPU values of one host, for its sparkline in the host table.

use std::collections::VecDeque;

use super::arrival::Insertion;
use super::short_time::ShortTime;
use crate::protocol::{CLOSEST_MS, POINTS_KEPT};

/// The buffer grows by this many points at a time, so three steps hold all points plus a new one.
/// The default growth by doubling would leave over a third of the buffer unused.
const GROWTH: usize = (POINTS_KEPT + 1).div_ceil(3);

/// At most [`POINTS_KEPT`] points with unique, ascending times. The last is the host's latest
/// sample.
#[derive(Debug, Default)]
pub(super) struct Points(VecDeque<Point>);

/// Stands for a percentage that the sender did not give.
const UNKNOWN: u16 = u16::MAX;

/// The CPU usage at one instant.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Point {
    time: ShortTime,
    /// Tenths of a percent, or [`UNKNOWN`].
    pub(crate) cpu: u16,
    is_unsent: bool,
}

impl Point {
    fn new(timestamp_ms: u64, cpu_percentage: f64) -> Self {
        let time = ShortTime::new(timestamp_ms);
        if cpu_percentage.is_nan() {
            return Self { time, cpu: UNKNOWN, is_unsent: true };
        }
        #[expect(
            clippy::cast_possible_truncation,
            clippy::cast_sign_loss,
            reason = "a percentage is 0–100"
        )]
        let cpu = (cpu_percentage * 10.0).round().clamp(0.0, 1_000.0) as u16;
        Self { time, cpu, is_unsent: true }
    }

    pub(crate) const fn timestamp_ms(&self) -> u64 {
        self.time.ms()
    }

    const fn is_known(&self) -> bool {
        self.cpu != UNKNOWN
    }
}

impl Points {
    /// Adds the point of the newest sample. Points with a later time are dropped: they are from
    /// before the host's clock was set back, and would keep the chart from moving on.
    pub(super) fn push_newest(&mut self, timestamp_ms: u64, cpu_percentage: f64) {
        while self.0.back().is_some_and(|last| last.timestamp_ms() >= timestamp_ms) {
            self.0.pop_back();
        }
        self.insert(self.0.len(), Point::new(timestamp_ms, cpu_percentage));
        if let Some(before) = self.0.len().checked_sub(2) {
            self.thin(before);
        }
        self.drop_oldest();
    }

    /// Inserts the point of an older sample.
    pub(super) fn insert_late(&mut self, timestamp_ms: u64, cpu_percentage: f64) -> Insertion {
        let index = self.0.partition_point(|point| point.timestamp_ms() < timestamp_ms);
        let is_full = self.0.len() == POINTS_KEPT;
        match self.0.get(index) {
            None => return Insertion::Ahead,
            Some(next) if next.timestamp_ms() == timestamp_ms => return Insertion::Duplicate,
            Some(_) if is_full && index == 0 => return Insertion::NotKept,
            Some(_) => self.insert(index, Point::new(timestamp_ms, cpu_percentage)),
        }
        if self.thin(index) {
            return Insertion::NotKept;
        }
        self.thin(index + 1);
        if let Some(before) = index.checked_sub(1) {
            self.thin(before);
        }
        self.drop_oldest();
        Insertion::Inserted
    }

    fn insert(&mut self, index: usize, point: Point) {
        if self.0.len() == self.0.capacity() {
            self.0.reserve_exact(GROWTH);
        }
        self.0.insert(index, point);
    }

    /// Drops the point at `index` if its neighbours are close to each other. Returns whether it
    /// did.
    fn thin(&mut self, index: usize) -> bool {
        let at = |index: usize| self.0.get(index).map(|point| point.timestamp_ms());
        let around = index.checked_sub(1).and_then(at).zip(at(index + 1));
        let is_close = around.is_some_and(|(before, after)| after - before < CLOSEST_MS);
        if is_close {
            self.0.remove(index);
        }
        is_close
    }

    fn drop_oldest(&mut self) {
        if self.0.len() > POINTS_KEPT {
            self.0.pop_front();
        }
    }

    /// The known points that were not sent yet, oldest first. They are marked as sent.
    pub(super) fn take_unsent(&mut self) -> impl Iterator<Item = Point> + '_ {
        let take = |point: &mut Point| std::mem::take(&mut point.is_unsent).then_some(*point);
        self.0.iter_mut().filter_map(take).filter(Point::is_known)
    }

    /// The known points that were sent, oldest first.
    pub(super) fn sent(&self) -> impl Iterator<Item = Point> + '_ {
        self.0.iter().filter(|point| !point.is_unsent && point.is_known()).copied()
    }

    #[cfg(test)]
    pub(super) fn timestamps(&self) -> Vec<u64> {
        self.0.iter().map(|point| point.timestamp_ms()).collect()
    }
}
