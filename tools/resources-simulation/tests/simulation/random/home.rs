//! Adds the life of an ordinary home to a story: routines that go on for days, single problems, and
//! short scenes that a storm then disturbs.

use super::Author;
use crate::story::{Channel, Component, DAY, Event, EventKind, HOUR, Host, Job, MINUTE};

impl Author {
    pub(super) fn add_routines(&mut self, length: u64) {
        match self.rng.u8(..8) {
            0 => self.add_nightly_backup(length),
            1..=3 => self.add_nightly_update(length),
            4..=6 => self.add_desktop(length),
            _ => {}
        }
        for day in 1..=length / DAY {
            let (at, host) = (day * DAY + self.rng.u64(..DAY), self.pick(&Host::ALL[1..]));
            let (length, kind) = (self.rng.u64(4 * MINUTE..HOUR), self.problem(host));
            self.add(at, length, kind);
        }
    }

    fn problem(&mut self, host: Host) -> EventKind {
        self.pick(&[
            EventKind::FullCpu(host),
            EventKind::NearlyFullDisk(host),
            EventKind::Dropout(host),
            EventKind::ContainerFails(0),
            EventKind::CheckFails(0),
        ])
    }

    /// The start of each of `count` days in a row, within `length`.
    fn days(&mut self, count: u64, length: u64) -> Vec<u64> {
        let first = self.rng.u64(1..length / DAY - count);
        (first..first + count).map(|day| day * DAY).collect()
    }

    /// A backup keeps a CPU busy each night, and a runaway process does so on two days.
    fn add_nightly_backup(&mut self, length: u64) {
        let kind = EventKind::FullCpu(self.pick(&Host::ALL));
        (1..length / DAY).for_each(|day| self.add(day * DAY + 2 * HOUR, 20 * MINUTE, kind));
        for (day, hours) in [(self.rng.u64(4..8), 12), (self.rng.u64(9..length / DAY), 10)] {
            self.add(day * DAY + 8 * HOUR, hours * HOUR, kind);
        }
    }

    /// A container is updated each night, which its check notices. Then it really fails.
    fn add_nightly_update(&mut self, length: u64) {
        let days = self.days(4, length);
        for (day, length) in
            days.iter().map(|day| (day + 4 * HOUR, 50)).chain([(days[3] + 15 * HOUR, 20 * MINUTE)])
        {
            self.add(day, length, EventKind::ContainerFails(1));
            self.add(day, length, EventKind::CheckFails(1));
        }
    }

    /// `pi` is a desktop that is off at night, or a laptop that sleeps. It is marked as such during
    /// the first night.
    fn add_desktop(&mut self, length: u64) {
        let (days, kind) = (
            self.days(4, length),
            self.pick(&[EventKind::Reboot(Host::Pi), EventKind::Sleep(Host::Pi)]),
        );
        self.add(days[0] + 22 * HOUR, 4 * DAY, EventKind::MarkOftenOff(Host::Pi));
        days.iter().for_each(|day| self.add(day + 21 * HOUR, 10 * HOUR, kind));
    }

    /// Adds a few events that belong together, and that chance alone would seldom combine.
    pub(super) fn add_scene(&mut self, start: u64) {
        let host = self.pick(&Host::ALL[1..]);
        match self.rng.u8(..11) {
            0 => {
                let length = self.rng.u64(40..150);
                self.add(start, length, EventKind::Reboot(Host::Nas));
            }
            1 | 2 => self.add_power_cut(start),
            // A disk is acknowledged, and then fills up.
            3 => {
                self.add(start, 40 * MINUTE, EventKind::NearlyFullDisk(host));
                self.add(start + 4 * MINUTE, 0, EventKind::Acknowledge);
                self.add(start + 8 * MINUTE, 20 * MINUTE, EventKind::FullDisk(host));
            }
            // A silence ends while the observer is down.
            4 => {
                let kind = self.pick(&[
                    EventKind::Kill(Component::Observer),
                    EventKind::StopServices,
                    EventKind::KillAll,
                ]);
                self.add(start, 10 * MINUTE, EventKind::Silence(host));
                self.add(start + MINUTE, 40 * MINUTE, EventKind::NearlyFullDisk(host));
                self.add(start + 9 * MINUTE, 3 * MINUTE, kind);
            }
            // A site is back just before its maintenance ends, and a job misses a run in it.
            5 => {
                let run = Job::Sync.next_run(start, self.story.setup.zone);
                let kind = self.pick(&[EventKind::Maintenance, EventKind::NightlyMaintenance]);
                self.add(run - 10 * MINUTE, 40 * MINUTE, kind);
                let length = 39 * MINUTE - self.rng.u64(1..20);
                self.add(run - 9 * MINUTE, length, EventKind::CheckFails(0));
                self.add(run, Job::RUN, EventKind::JobDoesNotRun(Job::Sync));
            }
            // The hub moves to new hardware, with an acknowledged alert.
            6 => {
                let restored = start + 10 * MINUTE + self.rng.u64(MINUTE..20 * MINUTE);
                self.add(start, HOUR, EventKind::NearlyFullDisk(host));
                self.add(start + 4 * MINUTE, 0, EventKind::Acknowledge);
                self.add(start + 10 * MINUTE, restored - start - 10 * MINUTE, EventKind::Restore);
                self.add(restored - 1, Event::RESTORING, EventKind::BrokerLosesData);
                if self.rng.bool() {
                    self.add(start + 10 * MINUTE + 5, 20, EventKind::Reboot(Host::Gw));
                }
            }
            // No channel works.
            7 => {
                Channel::ALL
                    .into_iter()
                    .for_each(|it| self.add(start, 30 * MINUTE, EventKind::ChannelFails(it)));
                self.add(start + MINUTE, 45 * MINUTE, EventKind::FullCpu(host));
            }
            8 | 9 => self.add_edit(start, host),
            // Somebody silences a host before the hub's clock is corrected.
            _ => {
                self.add(start, 10 * MINUTE, EventKind::ClockIsOff(-5_400));
                self.add(start + 4 * MINUTE, 30 * MINUTE, EventKind::Silence(host));
                self.add(start + 5 * MINUTE, 40 * MINUTE, EventKind::NearlyFullDisk(host));
            }
        }
    }

    /// Somebody answers a problem with an edit, while its alert is pending, open or acknowledged.
    /// The edit may be undone while the problem lasts.
    fn add_edit(&mut self, start: u64, host: Host) {
        let (problem, edit) = self.pick(&[
            (EventKind::FullCpu(host), EventKind::RaiseThreshold(host)),
            (EventKind::FullCpu(host), EventKind::LengthenHold(host)),
            (EventKind::NearlyFullDisk(host), EventKind::RaiseDiskThreshold(host)),
            (EventKind::FullDisk(host), EventKind::RaiseDiskThreshold(host)),
            (EventKind::JobDoesNotRun(Job::Sync), EventKind::LengthenPeriod),
            (EventKind::CheckFails(0), EventKind::PauseCheck),
            (EventKind::CheckFails(0), EventKind::MoveCheck),
        ]);
        let run = problem.job().map(|job| job.next_run(start, self.story.setup.zone));
        self.add(run.unwrap_or(start), run.map_or(40 * MINUTE, |_| Job::RUN), problem);
        let began = run.map_or(start, |run| run + Job::RUN + Job::GRACE - MINUTE);
        let edited = began + self.pick(&[30, 3 * MINUTE, 12 * MINUTE]);
        if self.rng.bool() {
            self.add(edited - 20, 0, EventKind::Acknowledge);
        }
        let length = self.rng.u64(MINUTE..HOUR);
        self.add(edited, length, edit);
    }

    /// All hosts lose power, and boot one by one. The hub may have no clock battery.
    fn add_power_cut(&mut self, start: u64) {
        let length = self.rng.u64(2 * MINUTE..3 * HOUR);
        if self.rng.bool() {
            self.add(start - 5 * MINUTE, length + 40 * MINUTE, EventKind::Silence(Host::Nas));
        }
        self.add(start, length, EventKind::PowerCut);
        for host in &Host::ALL[1..] {
            let delays = self.pick(&[0..90, 0..90, 5 * MINUTE..40 * MINUTE]);
            let delay = self.rng.u64(delays);
            self.add(start, length + delay - 30, EventKind::Crash(*host));
        }
        if self.rng.bool() {
            let (wrong, by) = (self.rng.u64(MINUTE..10 * MINUTE), self.pick(&[-5_400, -120]));
            self.add(start + length - 1, wrong, EventKind::ClockIsOff(by));
        }
    }
}
