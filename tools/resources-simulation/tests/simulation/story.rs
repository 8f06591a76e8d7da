//! Defines a [`Story`]: the setup of a hub, and the events that happen to it. A story can be
//! printed as plain lines and parsed again.

use std::fmt;
use std::ops::Range;
use std::str::FromStr;

use crate::zone::Zone;

/// Durations are in seconds, and times in seconds since the start of day 0, in UTC.
pub(crate) const MINUTE: u64 = 60;
pub(crate) const HOUR: u64 = 60 * MINUTE;
pub(crate) const DAY: u64 = 24 * HOUR;

/// The four hosts of every story. The hub runs the checks, and is only off in a power cut. `nas`
/// has the containers, and is the target of all checks but the first. `pi` depends on `gw`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Host {
    Hub,
    Nas,
    Gw,
    Pi,
}

impl Host {
    pub(crate) const ALL: [Self; 4] = [Self::Hub, Self::Nas, Self::Gw, Self::Pi];

    /// The host's name after it was renamed `renames` times.
    pub(crate) fn name(self, renames: u8) -> String {
        if renames == 0 { self.to_string() } else { format!("{self}-{renames}") }
    }
}

/// The notification channels. `Phone` gets every alert, `OnCall` gets the alerts that nobody
/// acknowledges, and `Pager` opens incidents.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Channel {
    Phone,
    OnCall,
    Pager,
}

impl Channel {
    pub(crate) const ALL: [Self; 3] = [Self::Phone, Self::OnCall, Self::Pager];

    pub(crate) const fn name(self) -> &'static str {
        ["phone", "on-call", "pager"][self as usize]
    }
}

/// The monitored jobs. `backup` has a cron schedule, and `sync` a period. `photos` runs at a local
/// time of day, but has a period and the default grace time. It never fails, and reports no start.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Job {
    Backup,
    Sync,
    Photos,
}

impl Job {
    pub(crate) const ALL: [Self; 3] = [Self::Backup, Self::Sync, Self::Photos];
    /// The time from the start of a run to its end.
    pub(crate) const RUN: u64 = 5 * MINUTE;
    pub(crate) const GRACE: u64 = 20 * MINUTE;

    pub(crate) const fn name(self) -> &'static str {
        ["backup", "sync", "photos"][self as usize]
    }

    pub(crate) const fn period(self) -> u64 {
        [DAY, 8 * HOUR, DAY][self as usize]
    }

    /// The start of the job's first run at or after `time`.
    pub(crate) fn next_run(self, time: u64, zone: Zone) -> u64 {
        match self {
            Self::Backup => zone.next(3 * HOUR, time),
            Self::Sync => 3 * HOUR + time.saturating_sub(3 * HOUR).next_multiple_of(self.period()),
            Self::Photos => {
                // Every other day it is ten minutes later.
                let runs =
                    [10 * MINUTE, 0].map(|delay| zone.next(14 * HOUR + 30 * MINUTE, time - delay));
                let runs = runs.map(|run| run + (run / DAY + 1) % 2 * 10 * MINUTE);
                if runs[0] >= time { runs[0] } else { runs[1] }
            }
        }
    }
}

/// A process of the hub that a story can kill.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Component {
    Observer,
    Web,
    Analyzer,
    Broker,
}

impl Component {
    pub(crate) const ALL: [Self; 4] = [Self::Observer, Self::Web, Self::Analyzer, Self::Broker];
}

/// The kind of an event. Most kinds last for the event's length, and are undone at its end.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum EventKind {
    FullCpu(Host),
    NearlyFullDisk(Host),
    FullDisk(Host),
    ContainerFails(usize),
    CheckFails(usize),
    /// A domain has two weeks left, and is renewed at the end of the event.
    DomainIsDue,
    Dropout(Host),
    SiteGoesDark,
    Reboot(Host),
    Crash(Host),
    Sleep(Host),
    /// `nas` is off for the event's length, and then lacks its containers for an hour.
    Reinstall,
    JobFails(Job),
    JobHangs(Job),
    JobDoesNotRun(Job),

    /// With a length, the acknowledgements are taken back at its end.
    Acknowledge,
    Silence(Host),
    SilenceChecks,
    /// A maintenance window of all checks and jobs, which is planned `Event::PLANNING` ahead.
    Maintenance,
    /// Like `Maintenance`, but repeated on the next days at the same local time.
    NightlyMaintenance,
    /// A later window of `NightlyMaintenance`. Only [`Story::all_events`] has these.
    RepeatedMaintenance,
    QuietHours(Host),
    MarkOftenOff(Host),
    Pause(Host),
    Rename(Host),
    Remove(Host),
    RaiseThreshold(Host),
    /// To 95 %, so that a nearly full disk is between `clear` and `raise`.
    RaiseDiskThreshold(Host),
    LengthenHold(Host),
    LengthenPeriod,
    PauseCheck,
    RemoveRoute,
    /// Moves check 0 to a group that the pager's route leaves out.
    MoveCheck,

    Kill(Component),
    StopServices,
    KillAll,
    /// The hub's host is off. Other hosts lose power in events of their own.
    PowerCut,
    BrokerLosesData,
    Restore,
    HubDiskIsFull,
    HubDiskIsReadOnly,
    ChannelFails(Channel),
    ChannelRefuses(Channel),
    ClockIsOff(i64),
}

impl EventKind {
    /// All kinds of events, in categories. A random story first picks a category, and then a kind
    /// in it.
    pub(crate) fn categories() -> Vec<Vec<Self>> {
        let all = |kind: fn(Host) -> Self| Host::ALL.map(kind).to_vec();
        let remote = |kind: fn(Host) -> Self| all(kind)[1..].to_vec();
        let jobs = [Self::JobFails, Self::JobHangs, Self::JobDoesNotRun];
        vec![
            all(Self::FullCpu),
            [all(Self::NearlyFullDisk), all(Self::FullDisk)].concat(),
            [0, 1].map(Self::ContainerFails).into(),
            vec![Self::CheckFails(0), Self::CheckFails(1), Self::DomainIsDue],
            [remote(Self::Dropout), remote(Self::Sleep), vec![Self::SiteGoesDark]].concat(),
            [remote(Self::Reboot), remote(Self::Crash), vec![Self::Reinstall]].concat(),
            jobs.iter().flat_map(|kind| [Job::Backup, Job::Sync].map(kind)).collect(),
            vec![Self::Acknowledge],
            [all(Self::Silence), vec![Self::SilenceChecks]].concat(),
            [remote(Self::QuietHours), vec![Self::Maintenance, Self::NightlyMaintenance]].concat(),
            [remote(Self::Pause), remote(Self::Remove), remote(Self::MarkOftenOff)].concat(),
            all(Self::Rename),
            [Self::RaiseThreshold, Self::RaiseDiskThreshold, Self::LengthenHold]
                .into_iter()
                .flat_map(all)
                .chain([Self::RemoveRoute, Self::LengthenPeriod, Self::PauseCheck, Self::MoveCheck])
                .collect(),
            Component::ALL.map(Self::Kill).into(),
            vec![
                Self::Kill(Component::Observer),
                Self::StopServices,
                Self::KillAll,
                Self::PowerCut,
            ],
            vec![Self::BrokerLosesData],
            vec![Self::Restore],
            vec![Self::HubDiskIsFull, Self::HubDiskIsReadOnly],
            [Self::ChannelFails, Self::ChannelRefuses]
                .iter()
                .flat_map(|it| Channel::ALL.map(it))
                .collect(),
            [-5_400, -120, 120, 5_400].map(Self::ClockIsOff).into(),
        ]
    }

    /// The host that the event happens to.
    pub(crate) const fn host(self) -> Option<Host> {
        match self {
            Self::FullCpu(host)
            | Self::NearlyFullDisk(host)
            | Self::FullDisk(host)
            | Self::Dropout(host)
            | Self::Reboot(host)
            | Self::Crash(host)
            | Self::Sleep(host)
            | Self::QuietHours(host)
            | Self::MarkOftenOff(host)
            | Self::Silence(host)
            | Self::Pause(host)
            | Self::Rename(host)
            | Self::Remove(host)
            | Self::RaiseDiskThreshold(host)
            | Self::LengthenHold(host)
            | Self::RaiseThreshold(host) => Some(host),
            Self::ContainerFails(_) | Self::Reinstall => Some(Host::Nas),
            Self::PowerCut => Some(Host::Hub),
            _ => None,
        }
    }

    /// The host that is off during the event, and boots at its end.
    pub(crate) const fn booting_host(self) -> Option<Host> {
        match self {
            Self::Reboot(_) | Self::Crash(_) | Self::Reinstall | Self::PowerCut => self.host(),
            _ => None,
        }
    }

    pub(crate) const fn is_maintenance(self) -> bool {
        matches!(self, Self::Maintenance | Self::NightlyMaintenance | Self::RepeatedMaintenance)
    }

    pub(crate) const fn is_silence(self) -> bool {
        matches!(self, Self::Silence(_) | Self::SilenceChecks) || self.is_maintenance()
    }

    /// Whether the observer's file can be out of date afterwards.
    pub(crate) const fn sets_state_back(self) -> bool {
        matches!(self, Self::Restore | Self::HubDiskIsFull | Self::HubDiskIsReadOnly)
    }

    pub(crate) const fn job(self) -> Option<Job> {
        match self {
            Self::JobFails(job) | Self::JobHangs(job) | Self::JobDoesNotRun(job) => Some(job),
            _ => None,
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Event {
    pub(crate) at: u64,
    pub(crate) length: u64,
    pub(crate) kind: EventKind,
}

impl Event {
    /// How long the services are down while a backup is restored.
    pub(crate) const RESTORING: u64 = 30;
    /// How long before its start maintenance is planned, or quiet hours are added to the rules.
    pub(crate) const PLANNING: u64 = 5 * MINUTE;
    /// How many windows nightly maintenance has.
    pub(crate) const NIGHTS: u64 = 3;

    pub(crate) const fn end(&self) -> u64 {
        self.at + self.length
    }

    pub(crate) const fn span(&self) -> Range<u64> {
        self.at..self.end()
    }

    /// The time in which this event keeps `component` from running.
    pub(crate) fn downtime(&self, component: Component) -> Option<Range<u64>> {
        let has_state = matches!(component, Component::Observer | Component::Web);
        match self.kind {
            EventKind::Kill(killed) if killed == component => Some(self.span()),
            EventKind::StopServices if component != Component::Broker => Some(self.span()),
            EventKind::BrokerLosesData if component == Component::Broker => Some(self.span()),
            EventKind::KillAll | EventKind::PowerCut => Some(self.span()),
            EventKind::Restore if has_state => Some(self.end()..self.end() + Self::RESTORING),
            _ => None,
        }
    }
}

/// The settings that vary between stories.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Setup {
    pub(crate) containers: usize,
    pub(crate) checks: usize,
    /// The `group` of the phone's route; `None` for the default.
    pub(crate) group: Option<u64>,
    /// The `after` of the route to on-call.
    pub(crate) escalation: u64,
    /// The `repeat` of all rules.
    pub(crate) reminder: Option<u64>,
    pub(crate) zone: Zone,
    /// The local time of day at which the phone gets a daily summary.
    pub(crate) summary: Option<u64>,
}

impl Default for Setup {
    fn default() -> Self {
        Self {
            containers: 2,
            checks: 2,
            group: None,
            escalation: 10 * MINUTE,
            reminder: None,
            zone: Zone::Utc,
            summary: None,
        }
    }
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Story {
    pub(crate) setup: Setup,
    /// Sorted by time.
    pub(crate) events: Vec<Event>,
}

impl fmt::Display for Host {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(["hub", "nas", "gw", "pi"][*self as usize])
    }
}

impl fmt::Display for EventKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::FullCpu(host) => write!(f, "the CPU of {host} is full"),
            Self::NearlyFullDisk(host) => write!(f, "the disk of {host} is at 92 %"),
            Self::FullDisk(host) => write!(f, "the disk of {host} is at 100 %"),
            Self::ContainerFails(number) => write!(f, "container {number} fails"),
            Self::DomainIsDue => write!(f, "the domain needs renewal"),
            Self::CheckFails(number) => write!(f, "check {number} fails"),
            Self::Dropout(host) => write!(f, "{host} drops off the network"),
            Self::SiteGoesDark => f.write_str("gw and pi drop off the network"),
            Self::Reboot(host) => write!(f, "{host} reboots"),
            Self::Crash(host) => write!(f, "{host} crashes"),
            Self::Sleep(host) => write!(f, "{host} sleeps"),
            Self::Reinstall => f.write_str("nas is reinstalled without its containers"),
            Self::Maintenance => f.write_str("checks and jobs have planned maintenance"),
            Self::NightlyMaintenance => f.write_str("checks and jobs have nightly maintenance"),
            Self::RepeatedMaintenance => f.write_str("the maintenance is repeated"),
            Self::QuietHours(host) => write!(f, "{host} has quiet hours"),
            Self::MarkOftenOff(host) => write!(f, "{host} is marked as often switched off"),
            Self::JobFails(job) => write!(f, "the job {} fails", job.name()),
            Self::JobHangs(job) => write!(f, "the job {} hangs", job.name()),
            Self::JobDoesNotRun(job) => write!(f, "the job {} does not run", job.name()),
            Self::Acknowledge => f.write_str("somebody acknowledges all alerts"),
            Self::Silence(host) => write!(f, "{host} is silenced"),
            Self::SilenceChecks => f.write_str("checks and jobs are silenced"),
            Self::Pause(host) => write!(f, "{host} is paused"),
            Self::Rename(host) => write!(f, "{host} is renamed"),
            Self::Remove(host) => write!(f, "{host} is removed"),
            Self::RaiseThreshold(host) => write!(f, "the CPU threshold of {host} is raised"),
            Self::RaiseDiskThreshold(host) => write!(f, "the disk threshold of {host} is raised"),
            Self::LengthenHold(host) => write!(f, "the CPU hold of {host} is longer"),
            Self::LengthenPeriod => f.write_str("the job sync has a longer period"),
            Self::PauseCheck => f.write_str("check 0 is paused"),
            Self::MoveCheck => f.write_str("check 0 is in a group without the pager"),
            Self::RemoveRoute => f.write_str("the pager has no route"),
            Self::Kill(Component::Observer) => f.write_str("the observer is killed"),
            Self::Kill(Component::Web) => f.write_str("the web server is killed"),
            Self::Kill(Component::Analyzer) => f.write_str("the analyzer is killed"),
            Self::Kill(Component::Broker) => f.write_str("the broker is killed"),
            Self::StopServices => f.write_str("the services are stopped"),
            Self::KillAll => f.write_str("the services and the broker are killed"),
            Self::PowerCut => f.write_str("the hub loses power"),
            Self::BrokerLosesData => f.write_str("the broker is down and loses its data"),
            Self::Restore => f.write_str("a backup is made, and then restored"),
            Self::HubDiskIsFull => f.write_str("the observer's disk is full"),
            Self::HubDiskIsReadOnly => f.write_str("the observer's disk is read-only"),
            Self::ChannelFails(channel) => write!(f, "the channel {} fails", channel.name()),
            Self::ChannelRefuses(channel) => write!(f, "the channel {} refuses", channel.name()),
            Self::ClockIsOff(by) => write!(f, "the hub's clock is off by {by:+} s"),
        }
    }
}

/// Formats a time, as in `day 2 03:00:00`.
pub(crate) fn time_text(time: u64) -> String {
    let (day, hour, minute) = (time / DAY, time % DAY / HOUR, time % HOUR / MINUTE);
    format!("day {day} {hour:02}:{minute:02}:{:02}", time % MINUTE)
}

impl fmt::Display for Event {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} for {} s: {}", time_text(self.at), self.length, self.kind)
    }
}

/// Settings that have their default are left out.
impl fmt::Display for Story {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let settings = |setup: Setup| {
            let Setup { containers, checks, group, escalation, reminder, zone: _, summary } = setup;
            [
                ("containers", Some(containers as u64)),
                ("checks", Some(checks as u64)),
                ("group", group),
                ("escalation", Some(escalation)),
                ("reminder", reminder),
                ("summary", summary),
            ]
        };
        for (setting, default) in settings(self.setup).into_iter().zip(settings(Setup::default())) {
            if let (name, Some(value)) = setting
                && setting != default
            {
                writeln!(f, "{name} = {value}")?;
            }
        }
        if self.setup.zone != Zone::Utc {
            writeln!(f, "zone = {}", self.setup.zone.name())?;
        }
        self.events.iter().try_for_each(|event| writeln!(f, "{event}"))
    }
}

impl Story {
    /// The events, with the later windows of nightly maintenance, sorted by time.
    pub(crate) fn all_events(&self) -> Vec<Event> {
        let (mut events, zone) = (self.events.clone(), self.setup.zone);
        for first in self.events.iter().filter(|it| it.kind == EventKind::NightlyMaintenance) {
            events.extend((1..Event::NIGHTS).map(|night| Event {
                at: zone.next(zone.time_of_day(first.at), first.at + night * DAY - HOUR),
                kind: EventKind::RepeatedMaintenance,
                ..*first
            }));
        }
        events.sort();
        events
    }

    fn read_line(&mut self, line: &str) -> Option<()> {
        if let Some((name, value)) = line.split_once(" = ") {
            let setup = &mut self.setup;
            match name {
                "containers" => setup.containers = value.parse().ok()?,
                "checks" => setup.checks = value.parse().ok()?,
                "group" => setup.group = Some(value.parse().ok()?),
                "escalation" => setup.escalation = value.parse().ok()?,
                "reminder" => setup.reminder = Some(value.parse().ok()?),
                "summary" => setup.summary = Some(value.parse().ok()?),
                "zone" => setup.zone = Zone::ALL.into_iter().find(|it| it.name() == value)?,
                _ => return None,
            }
            return Some(());
        }
        let (times, text) = line.split_once(" s: ")?;
        let numbers: Vec<u64> = times.split([' ', ':']).filter_map(|it| it.parse().ok()).collect();
        let [day, hour, minute, second, length] = numbers.try_into().ok()?;
        let kind =
            EventKind::categories().concat().into_iter().find(|kind| kind.to_string() == text)?;
        let at = day * DAY + hour * HOUR + minute * MINUTE + second;
        self.events.push(Event { at, length, kind });
        Some(())
    }
}

impl FromStr for Story {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let mut story = Self::default();
        for line in text.lines().map(str::trim).filter(|line| !line.is_empty()) {
            story.read_line(line).ok_or_else(|| format!("{line:?} is no setting and no event"))?;
        }
        story.events.sort();
        Ok(story)
    }
}
