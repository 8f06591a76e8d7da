//! Computes the true state of hosts, services and settings at each moment of a story. The simulated
//! hub gets its input from this [`World`], and the oracle compares the hub's output with it.

use std::ops::Range;

use resources_observer::test_support::ChannelFault;
use resources_store::test_support::DiskFault;

use crate::bus::UNWRITTEN;
use crate::story::{Channel, Component, Event, EventKind, HOUR, Host, Job, MINUTE, Setup, Story};

/// The Unix time of the story's time 0, in milliseconds.
pub(crate) const EPOCH_MS: u64 = 1_790_812_800_000;

/// After a boot, containers and their checks fail for up to this long.
pub(crate) const STARTING: u64 = 70;

/// After a boot, the hub may wait this long for the containers and their checks.
const SETTLING: u64 = 200;

/// After a boot with a clock that is before the host's last sample, the observer takes the new
/// samples for a backlog for this long: the time after which a host is offline.
pub(crate) const MISTAKEN_FOR_BACKLOG: u64 = 100;

/// How long an action of the observer takes to reach the broker, including the simulation's steps.
const PUBLISH_DELAY: u64 = 30;

/// How long an action of the observer takes to reach its own file.
const STORE_DELAY: u64 = 10;

/// A host that is back online sends its first sample within this time.
pub(crate) const FIRST_SAMPLE: u64 = 15;

/// How long a reinstalled host lacks its containers.
const WITHOUT_CONTAINERS: u64 = HOUR;
/// How long the dashboard takes to move the settings of a renamed host.
const MOVING_SETTINGS: u64 = 6;

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct HostState {
    pub(crate) has_full_cpu: bool,
    pub(crate) disk_percentage: u8,
    /// Whether the disk was full in the last hours, so that its alert may stay until `clear`.
    pub(crate) was_disk_full: bool,
    /// Whether it is switched off or asleep.
    pub(crate) is_off: bool,
    pub(crate) is_cut_off: bool,
    pub(crate) is_removed: bool,
    /// When the host last booted in this story.
    pub(crate) booted: Option<u64>,
    pub(crate) is_starting: bool,
    pub(crate) is_settling: bool,
    pub(crate) renames: u8,
    pub(crate) is_silenced: bool,
    pub(crate) is_quiet: bool,
    pub(crate) lacks_containers: bool,
}

impl HostState {
    pub(crate) const fn is_online(&self) -> bool {
        !self.is_off && !self.is_cut_off && !self.is_removed
    }
}

/// The settings that events change. The rules file is generated from them.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Settings {
    pub(crate) renames: [u8; 4],
    pub(crate) is_paused: [bool; 4],
    pub(crate) is_often_off: [bool; 4],
    /// The start and the end of each host's quiet hours.
    pub(crate) quiet: [Option<[u64; 2]>; 4],
    pub(crate) has_high_threshold: [bool; 4],
    pub(crate) has_high_disk_threshold: [bool; 4],
    pub(crate) has_long_hold: [bool; 4],
    pub(crate) has_long_period: bool,
    pub(crate) is_check_paused: bool,
    pub(crate) is_check_moved: bool,
    pub(crate) lacks_route: bool,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum JobState {
    #[default]
    Up,
    /// The hub may have missed the job's ping. An alert is allowed, but not required.
    Unclear,
    /// The run that was due at this time has failed, or its ping was lost.
    Down(u64),
    /// Like `Down`, but only because of the job's period.
    Late(u64),
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct State {
    pub(crate) hosts: [HostState; 4],
    pub(crate) container_fails: [bool; 2],
    pub(crate) check_fails: [bool; 2],
    pub(crate) is_domain_due: bool,
    pub(crate) jobs: [JobState; 3],
    pub(crate) are_checks_silenced: bool,
    pub(crate) is_maintenance: bool,
    pub(crate) settings: Settings,
    pub(crate) is_down: [bool; 4],
    pub(crate) disk_fault: Option<DiskFault>,
    pub(crate) channel_fails: [bool; 3],
    pub(crate) channel_refuses: [bool; 3],
    pub(crate) clock_offset: i64,
    /// Whether the hub's clock has jumped in the last minute.
    pub(crate) has_stepped: bool,
    /// Whether the hub has just booted with a clock that is before its last sample.
    pub(crate) has_booted_into_the_past: bool,
    /// Whether the analyzer is down and, at some time since, the hub expected samples from at most
    /// one host. The hub then cannot tell the stalled analyzer from that host being offline.
    pub(crate) is_stall_ambiguous: bool,
}

impl State {
    pub(crate) const fn host(&self, host: Host) -> &HostState {
        &self.hosts[host as usize]
    }

    pub(crate) fn name(&self, host: Host) -> String {
        host.name(self.host(host).renames)
    }

    pub(crate) const fn runs(&self, component: Component) -> bool {
        !self.is_down[component as usize]
    }

    pub(crate) const fn works(&self, channel: Channel) -> bool {
        self.fault_of(channel).is_none()
    }

    pub(crate) const fn fault_of(&self, channel: Channel) -> Option<ChannelFault> {
        match (self.channel_fails[channel as usize], self.channel_refuses[channel as usize]) {
            (true, _) => Some(ChannelFault::Unreachable),
            (_, true) => Some(ChannelFault::BadRequest),
            _ => None,
        }
    }

    /// Whether the rules let `host` be offline without an alert.
    pub(crate) const fn may_be_off(&self, host: Host) -> bool {
        self.settings.is_paused[host as usize]
            || self.settings.is_often_off[host as usize]
            || self.host(host).is_quiet
    }

    /// The Unix time, in milliseconds, that the hub's clock shows at `time`.
    pub(crate) const fn hub_ms(&self, time: u64) -> u64 {
        // A jump by whole seconds could repeat a timestamp, and with it an alert's id.
        let fraction_ms = if self.clock_offset == 0 { 0 } else { 250 };
        (EPOCH_MS + time * 1_000 + fraction_ms).saturating_add_signed(self.clock_offset * 1_000)
    }

    fn at(time: u64, events: &[Event]) -> Self {
        let mut state = Self::default();
        for event in events.iter().take_while(|event| event.at <= time + Event::PLANNING) {
            if let EventKind::QuietHours(host) = event.kind
                && time < event.end() + Event::PLANNING
            {
                state.settings.quiet[host as usize] = Some([event.at, event.end()]);
            }
            if event.at <= time {
                state.apply_lasting(event, time);
            }
            if event.span().contains(&time) {
                state.apply(event.kind);
            }
        }
        state.has_booted_into_the_past = events.iter().any(|cut| {
            cut.kind == EventKind::PowerCut
                && (cut.end()..first_read(cut, events) + MISTAKEN_FOR_BACKLOG).contains(&time)
                // The cut may lose the samples since the clock was set back.
                && [cut.at - 1, cut.at - UNWRITTEN - FIRST_SAMPLE]
                    .iter()
                    .any(|at| state.hub_ms(cut.end()) <= Self::at(*at, events).hub_ms(at + 1))
        });
        state
    }

    /// Applies the effects of `event` that can outlast it. The event has begun by `time`.
    fn apply_lasting(&mut self, event: &Event, time: u64) {
        let since_end = time.checked_sub(event.end());
        for component in Component::ALL {
            self.is_down[component as usize] |=
                event.downtime(component).is_some_and(|it| it.contains(&time));
        }
        if let Some((host, uptime)) = event.kind.booting_host().zip(since_end) {
            let host = &mut self.hosts[host as usize];
            host.booted = Some(event.end());
            (host.is_starting, host.is_settling) = (uptime < STARTING, uptime < SETTLING);
            host.lacks_containers |=
                event.kind == EventKind::Reinstall && uptime < WITHOUT_CONTAINERS;
        }
        match (event.kind, since_end) {
            (EventKind::Rename(host), _) => {
                self.hosts[host as usize].renames += 1;
                self.settings.renames[host as usize] +=
                    u8::from(since_end >= Some(MOVING_SETTINGS));
            }
            (EventKind::FullDisk(host), _) => {
                self.hosts[host as usize].was_disk_full = since_end < Some(6 * HOUR);
            }
            // Removing a host ends its earlier silences.
            (EventKind::Remove(host), _) => self.hosts[host as usize].is_silenced = false,
            (EventKind::ClockIsOff(_), _) => {
                self.has_stepped |= since_end.unwrap_or(time - event.at) < MINUTE;
            }
            _ => {}
        }
    }

    /// Applies the effects that last only as long as the event.
    fn apply(&mut self, kind: EventKind) {
        let mut other = HostState::default();
        let host = kind.host().map_or(&mut other, |host| &mut self.hosts[host as usize]);
        match kind {
            EventKind::FullCpu(_) => host.has_full_cpu = true,
            EventKind::NearlyFullDisk(_) => host.disk_percentage = host.disk_percentage.max(92),
            EventKind::FullDisk(_) => host.disk_percentage = 100,
            EventKind::ContainerFails(number) => self.container_fails[number] = true,
            EventKind::DomainIsDue => self.is_domain_due = true,
            EventKind::CheckFails(number) => self.check_fails[number] = true,
            EventKind::Dropout(_) => host.is_cut_off = true,
            EventKind::SiteGoesDark => {
                [Host::Gw, Host::Pi]
                    .iter()
                    .for_each(|it| self.hosts[*it as usize].is_cut_off = true);
            }
            EventKind::Sleep(_) => host.is_off = true,
            _ if kind.booting_host().is_some() => host.is_off = true,
            _ if kind.is_maintenance() => {
                (self.are_checks_silenced, self.is_maintenance) = (true, true);
            }
            EventKind::QuietHours(_) => host.is_quiet = true,
            EventKind::MarkOftenOff(host) => self.settings.is_often_off[host as usize] = true,
            EventKind::Silence(_) => host.is_silenced = true,
            EventKind::SilenceChecks => self.are_checks_silenced = true,
            EventKind::Pause(host) => self.settings.is_paused[host as usize] = true,
            EventKind::Remove(_) => host.is_removed = true,
            EventKind::RaiseThreshold(host) => {
                self.settings.has_high_threshold[host as usize] = true;
            }
            EventKind::RaiseDiskThreshold(host) => {
                self.settings.has_high_disk_threshold[host as usize] = true;
            }
            EventKind::LengthenHold(host) => self.settings.has_long_hold[host as usize] = true,
            EventKind::LengthenPeriod => self.settings.has_long_period = true,
            EventKind::PauseCheck => self.settings.is_check_paused = true,
            EventKind::MoveCheck => self.settings.is_check_moved = true,
            EventKind::RemoveRoute => self.settings.lacks_route = true,
            EventKind::HubDiskIsFull => self.disk_fault = Some(DiskFault::Full),
            EventKind::HubDiskIsReadOnly => self.disk_fault = Some(DiskFault::ReadOnly),
            EventKind::ChannelFails(channel) => self.channel_fails[channel as usize] = true,
            EventKind::ChannelRefuses(channel) => self.channel_refuses[channel as usize] = true,
            EventKind::ClockIsOff(by) => self.clock_offset = by,
            _ => {}
        }
    }
}

#[derive(Debug)]
pub(crate) struct World {
    pub(crate) setup: Setup,
    pub(crate) events: Vec<Event>,
    /// The simulated time. It begins early enough for each job to have run before the first event,
    /// and ends an hour after the last event.
    pub(crate) span: Range<u64>,
    /// Each time at which something happens, with the state from then on.
    pub(crate) states: Vec<(u64, State)>,
}

impl World {
    pub(crate) fn new(story: &Story) -> Self {
        let events = story.all_events();
        let first = events.first().map_or(24 * HOUR, |event| event.at);
        let last = events.iter().map(Event::end).max().unwrap_or(first);
        let span = first - 9 * HOUR..last + HOUR;
        let mut world = Self { setup: story.setup, events, span, states: Vec::new() };
        let jobs = Job::ALL.map(|job| world.states_of(job));
        let mut times = vec![world.span.start];
        times.extend(world.events.iter().flat_map(edges));
        let boots = world.events.iter().filter(|it| it.kind.booting_host().is_some());
        times.extend(boots.map(|it| first_read(it, &world.events) + MISTAKEN_FOR_BACKLOG));
        times.extend(jobs.iter().flatten().map(|(time, _)| *time));
        times.retain(|time| world.span.contains(time));
        times.sort_unstable();
        times.dedup();
        for time in times {
            let job_at = |changes: &Vec<(u64, JobState)>| {
                changes.iter().rfind(|(at, _)| *at <= time).map(|(_, it)| *it).unwrap_or_default()
            };
            let state =
                State { jobs: jobs.each_ref().map(job_at), ..State::at(time, &world.events) };
            world.states.push((time, state));
        }
        world.mark_ambiguous_stalls();
        world
    }

    fn mark_ambiguous_stalls(&mut self) {
        let (mut online_since, mut stalled_since, mut is_ambiguous) = ([None; 4], None, false);
        for (time, state) in &mut self.states {
            for (since, host) in online_since.iter_mut().zip(&state.hosts) {
                *since = since.or(Some(*time)).filter(|_| host.is_online());
            }
            stalled_since =
                stalled_since.or(Some(*time)).filter(|_| !state.runs(Component::Analyzer));
            // The hub expects samples from a returning host only if one arrived before the stall.
            let is_expected = |(since, host): &(&Option<u64>, Host)| {
                !state.may_be_off(*host)
                    && since.is_some_and(|since| Some(since + FIRST_SAMPLE) <= stalled_since)
            };
            let expected = online_since.iter().zip(Host::ALL).filter(is_expected);
            is_ambiguous = stalled_since.is_some() && (is_ambiguous || expected.count() <= 1);
            state.is_stall_ambiguous = is_ambiguous;
        }
    }

    /// The kind of failure of the run of `job` that is due at `run`, if that run fails.
    pub(crate) fn failure_of(&self, job: Job, run: u64) -> Option<EventKind> {
        self.events.iter().find(|it| it.at == run && it.kind.job() == Some(job)).map(|it| it.kind)
    }

    /// The changes of the state of `job`, each with its time.
    fn states_of(&self, job: Job) -> Vec<(u64, JobState)> {
        let mut changes: Vec<(u64, JobState)> = Vec::new();
        let zone = self.setup.zone;
        let mut run = job.next_run(self.span.start, zone);
        while run < self.span.end + 3 * HOUR {
            let end = run + Job::RUN;
            let is_blurred = self.events.iter().any(|event| match event.kind {
                EventKind::ClockIsOff(_) => {
                    event.at < run + 3 * HOUR
                        && run < event.end() + job.period().max(8 * HOUR) + 3 * HOUR
                }
                // The ping may still be waiting in the broker when the data is lost.
                EventKind::BrokerLosesData => (run..run + 3 * HOUR).contains(&event.at),
                _ => false,
            });
            let is_deaf = |time: Range<u64>| {
                let components = [Component::Web, Component::Broker];
                let mut downtimes =
                    self.events.iter().flat_map(|it| components.map(|of| it.downtime(of)));
                downtimes
                    .any(|down| down.is_some_and(|it| it.start <= time.end && time.start < it.end))
            };
            let (failure, due) = (self.failure_of(job, run), end + Job::GRACE);
            let was_up = changes.last().is_none_or(|(_, state)| *state == JobState::Up);
            let maintenance = self.events.iter().find(|it| {
                it.kind.is_maintenance() && it.at <= due + MINUTE && run < it.end() + job.period()
            });
            let is_missed = failure == Some(EventKind::JobDoesNotRun(Job::Sync));
            let next_end = end + job.period();
            let is_edited = self.events.iter().any(|it| {
                it.kind == EventKind::LengthenPeriod && it.at < next_end && end < it.end()
            });
            if is_blurred || self.may_forget(end) {
                // The hub may take the run for a success, so a later alert counts as a new one.
                changes.retain(|(at, _)| *at < run - 3 * HOUR);
                let unclear = JobState::Unclear;
                changes.extend([
                    (run - 3 * HOUR, unclear),
                    (end, JobState::Up),
                    (end + 1, unclear),
                ]);
            } else if failure.is_none() && !is_deaf(end..end) {
                changes.extend((!was_up).then_some((end, JobState::Up)));
            } else if job == Job::Photos {
                // The hub expects it a period after the last run, which may be before this one starts.
                let expected =
                    job.next_run(run - job.period() - 2 * HOUR, zone) + Job::RUN + job.period();
                changes.push((run.min(expected), JobState::Unclear));
            } else if (job == Job::Sync && is_edited && is_deaf(run - job.period()..next_end))
                || (is_missed && is_edited && !was_up)
            {
                changes.push((run, JobState::Unclear));
            } else if let Some(window) = maintenance.filter(|it| run < it.end() || job == Job::Sync)
            {
                // A job with a period gets that period from the end of the maintenance.
                let is_postponed = is_missed
                    && was_up
                    && (window.at < run && end < window.end())
                    && !is_deaf(window.at - job.period()..due);
                changes.extend((!is_postponed).then_some((run, JobState::Unclear)));
            } else if is_deaf(run - job.period()..due) {
                changes.extend([(run, JobState::Unclear), (due, JobState::Down(run))]);
            } else if is_missed {
                changes.push((due, JobState::Late(run)));
            } else {
                let failed = match failure {
                    Some(EventKind::JobFails(_)) => end,
                    _ => run + Job::GRACE,
                };
                changes.push((failed, JobState::Down(run)));
            }
            run = job.next_run(run + 1, zone);
        }
        changes
    }

    /// Whether the observer may lose what it did at `time`: its file will be outdated, and it stops
    /// before the broker has the result, or the broker loses it.
    pub(crate) fn may_forget(&self, time: u64) -> bool {
        let downtimes =
            |component| self.events.iter().filter_map(move |event| event.downtime(component));
        let mut recorded = time + PUBLISH_DELAY;
        while let Some(down) = downtimes(Component::Broker)
            .find(|it| it.start < recorded && recorded < it.end + PUBLISH_DELAY)
        {
            recorded = down.end + PUBLISH_DELAY;
        }
        let is_lost = |event: &Event| {
            let mut losses = self.events.iter().filter(|it| it.kind == EventKind::BrokerLosesData);
            losses.any(|loss| (time..=event.end()).contains(&loss.at))
                || downtimes(Component::Observer).any(|down| (time..recorded).contains(&down.start))
        };
        self.events
            .iter()
            .any(|it| it.kind.sets_state_back() && it.span().contains(&time) && is_lost(it))
    }

    /// Whether the observer stops before it has stored a delivery at `time`, and cannot repeat the
    /// delivery after its restart because `channel` then fails.
    pub(crate) fn may_seem_undelivered(&self, channel: Channel, time: u64) -> bool {
        let mut downtimes =
            self.events.iter().filter_map(|event| event.downtime(Component::Observer));
        downtimes.any(|down| {
            (time..=time + STORE_DELAY).contains(&down.start) && !self.at(down.end).works(channel)
        })
    }

    pub(crate) fn at(&self, time: u64) -> &State {
        &self.states[self.states.partition_point(|(at, _)| *at <= time).max(1) - 1].1
    }

    /// Returns the spans of time in which the state satisfies `holds`.
    pub(crate) fn spans(&self, holds: impl Fn(&State) -> bool) -> Vec<Range<u64>> {
        let mut spans: Vec<Range<u64>> = Vec::new();
        let ends = self.states.iter().skip(1).map(|(at, _)| *at).chain([self.span.end]);
        for ((start, _), end) in self.states.iter().zip(ends).filter(|((_, state), _)| holds(state))
        {
            match spans.last_mut().filter(|last| last.end == *start) {
                Some(last) => last.end = end,
                None => spans.push(*start..end),
            }
        }
        spans
    }

    /// The last time up to `latest` at which the hub's clock showed `hub_ms`.
    pub(crate) fn time_of(&self, hub_ms: u64, latest: u64) -> u64 {
        self.times_of(hub_ms, latest).max().unwrap_or(latest)
    }

    /// All times up to `latest` at which the hub's clock showed `hub_ms`. There can be several if
    /// the clock was set back.
    pub(crate) fn times_of(&self, hub_ms: u64, latest: u64) -> impl Iterator<Item = u64> {
        let shown = hub_ms.saturating_sub(EPOCH_MS) / 1_000;
        let offsets = self.events.iter().filter_map(|event| match event.kind {
            EventKind::ClockIsOff(by) => Some(by),
            _ => None,
        });
        let times = offsets.chain([0]).map(move |by| (shown.saturating_add_signed(-by), by));
        times
            .filter(move |(time, by)| *time <= latest && self.at(*time).clock_offset == *by)
            .map(|(time, _)| time)
    }
}

/// When the observer can read the first sample after `boot`.
fn first_read(boot: &Event, events: &[Event]) -> u64 {
    let components = [Component::Broker, Component::Analyzer, Component::Observer];
    let downtimes = events.iter().flat_map(|it| components.map(|of| it.downtime(of))).flatten();
    downtimes.filter(|it| it.contains(&boot.end())).map(|it| it.end).fold(boot.end(), u64::max)
}

/// The times at which `event` changes the state.
fn edges(event: &Event) -> Vec<u64> {
    let later = match event.kind {
        EventKind::Reinstall => {
            [STARTING, SETTLING, WITHOUT_CONTAINERS].map(|it| event.end() + it).into()
        }
        kind if kind.booting_host().is_some() => {
            [STARTING, SETTLING].map(|it| event.end() + it).into()
        }
        EventKind::Maintenance | EventKind::NightlyMaintenance => vec![event.at - Event::PLANNING],
        EventKind::QuietHours(_) => vec![event.at - Event::PLANNING, event.end() + Event::PLANNING],
        EventKind::Rename(_) => vec![event.end() + MOVING_SETTINGS],
        EventKind::Restore => vec![event.end() + Event::RESTORING],
        EventKind::ClockIsOff(_) => vec![event.at + MINUTE, event.end() + MINUTE],
        _ => Vec::new(),
    };
    [vec![event.at, event.end()], later].concat()
}
