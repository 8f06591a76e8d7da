//! Defines [`Subject`], a thing that an alert can be about, and derives from the world's state
//! whether the subject has a problem and whether the hub can see that.

use resources_model::alert_subject::AlertSubject;
use resources_model::contract::{AlertKind, HostName};

use crate::story::{Channel, Component, EventKind, Host, Job, MINUTE, Setup};
use crate::world::{JobState, Settings, State};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Subject {
    Cpu(Host),
    Disk(Host),
    Offline(Host),
    Restart(Host),
    Clock(Host),
    Container(usize),
    /// The list of all containers.
    Containers,
    Check(usize),
    Domain,
    Job(Job),
    Pipeline,
    HubDisk,
    Pings,
    Channel(Channel),
}

impl Subject {
    pub(crate) fn all(setup: &Setup) -> Vec<Self> {
        let per_host = [Self::Cpu, Self::Disk, Self::Offline, Self::Restart, Self::Clock];
        let mut all: Vec<Self> =
            per_host.iter().flat_map(|subject| Host::ALL.map(subject)).collect();
        all.extend(
            (0..setup.containers).map(Self::Container).chain((0..setup.checks).map(Self::Check)),
        );
        all.extend(Job::ALL.map(Self::Job).into_iter().chain(Channel::ALL.map(Self::Channel)));
        all.extend([Self::Containers, Self::Domain, Self::Pipeline, Self::HubDisk, Self::Pings]);
        all
    }

    /// The subject of an alert; `None` for an alert that no story can cause.
    pub(crate) fn of(host: &HostName, kind: AlertKind, resource: Option<&str>) -> Option<Self> {
        let story_host = || Host::ALL.into_iter().find(|it| host.as_str().starts_with(&it.name(0)));
        let number = |name: &str| name.trim_start_matches(char::is_alphabetic).parse().ok();
        Some(match (AlertSubject::new(host.as_str(), kind, resource), kind) {
            (AlertSubject::Metric("cpu"), _) => Self::Cpu(story_host()?),
            (AlertSubject::Metric("disk:/"), _) => Self::Disk(story_host()?),
            (AlertSubject::Host, AlertKind::Silent | AlertKind::Stopped) => {
                Self::Offline(story_host()?)
            }
            (AlertSubject::Host, AlertKind::Restarted) => Self::Restart(story_host()?),
            (AlertSubject::Host, AlertKind::Clock) => Self::Clock(story_host()?),
            (AlertSubject::Item("container", name), _) => Self::Container(number(name)?),
            (AlertSubject::List("container"), _) => Self::Containers,
            (AlertSubject::Check(name), _) => match name.strip_prefix("job:") {
                Some(name) => Self::Job(Job::ALL.into_iter().find(|job| job.name() == name)?),
                None => Self::Check(number(name)?),
            },
            (AlertSubject::Domain(_), _) => Self::Domain,
            (AlertSubject::Pipeline, _) => Self::Pipeline,
            (AlertSubject::HubDisk | AlertSubject::HubDatabase, _) => Self::HubDisk,
            (AlertSubject::HubPings, _) => Self::Pings,
            (AlertSubject::Channel(name), _) => {
                Self::Channel(Channel::ALL.into_iter().find(|it| it.name() == name)?)
            }
            _ => return None,
        })
    }

    pub(crate) const fn host(self) -> Option<Host> {
        match self {
            Self::Cpu(host)
            | Self::Disk(host)
            | Self::Offline(host)
            | Self::Restart(host)
            | Self::Clock(host) => Some(host),
            Self::Container(_) | Self::Containers => Some(Host::Nas),
            _ => None,
        }
    }

    /// Whether a problem of this subject means that something is down, and not that a value is off.
    pub(crate) const fn is_outage(self) -> bool {
        matches!(self, Self::Offline(_) | Self::Container(_) | Self::Check(_) | Self::Job(_))
    }

    /// Whether the subject runs on `nas`, and so needs a while to start after a boot.
    pub(crate) const fn is_served(self) -> bool {
        matches!(self, Self::Container(_) | Self::Check(1..))
    }

    /// Whether an event of `kind` changes the rules so that the subject's alert ends.
    pub(crate) fn is_ended_by(self, kind: EventKind) -> bool {
        match kind {
            EventKind::Pause(host) => self.host() == Some(host),
            EventKind::MarkOftenOff(host) => self == Self::Offline(host),
            EventKind::RaiseThreshold(host) | EventKind::LengthenHold(host) => {
                self == Self::Cpu(host)
            }
            EventKind::RaiseDiskThreshold(host) => self == Self::Disk(host),
            EventKind::LengthenPeriod => self == Self::Job(Job::Sync),
            EventKind::PauseCheck => self == Self::Check(0),
            EventKind::RemoveRoute => self == Self::Channel(Channel::Pager),
            _ => false,
        }
    }

    /// Whether the settings let the subject's current state raise an alert.
    pub(crate) fn is_watched(self, state: &State) -> bool {
        let settings = &state.settings;
        let is_edited_away = match self {
            Self::Cpu(host) => {
                settings.has_high_threshold[host as usize] || settings.has_long_hold[host as usize]
            }
            Self::Disk(host) => {
                settings.has_high_disk_threshold[host as usize]
                    && state.host(host).disk_percentage < 95
            }
            Self::Offline(host) => settings.is_often_off[host as usize],
            Self::Check(0) => settings.is_check_paused,
            Self::Job(job) => {
                settings.has_long_period && matches!(state.jobs[job as usize], JobState::Late(_))
            }
            _ => false,
        };
        let is_left_out = |host| state.host(host).is_removed || settings.is_paused[host as usize];
        !is_edited_away && !self.host().is_some_and(is_left_out)
    }

    /// A value that changes whenever the subject's problem changes: the usage of a disk, or the
    /// time of a job's failed run. `None` unless there certainly is a problem that the hub must
    /// report.
    pub(crate) fn stage(self, state: &State) -> Option<u64> {
        let has_problem = match self {
            _ if !self.is_watched(state) => false,
            Self::Cpu(host) => state.host(host).has_full_cpu,
            Self::Disk(host) => {
                return Some(state.host(host).disk_percentage.into()).filter(|it| *it > 0);
            }
            Self::Offline(host) => !state.host(host).is_online(),
            Self::Container(number) => state.container_fails.get(number) == Some(&true),
            Self::Check(number) => {
                let nas = state.host(Host::Nas);
                state.check_fails.get(number) == Some(&true)
                    || (number > 0 && !nas.is_online() && !nas.is_removed)
            }
            Self::Job(job) => {
                return if let JobState::Down(run) | JobState::Late(run) = state.jobs[job as usize] {
                    Some(run)
                } else {
                    None
                };
            }
            Self::Domain => state.is_domain_due,
            Self::Pipeline => !state.runs(Component::Broker) || !state.runs(Component::Analyzer),
            Self::HubDisk => state.disk_fault.is_some(),
            Self::Pings => !state.runs(Component::Web),
            Self::Clock(host) => {
                host == Host::Hub && state.clock_offset != 0 && has_witnesses(state)
            }
            Self::Restart(_) | Self::Channel(_) | Self::Containers => false,
        };
        has_problem.then_some(0)
    }

    pub(crate) fn is_present(self, state: &State) -> bool {
        self.stage(state).is_some()
    }

    /// Whether an alert about the subject would be justified. This includes states in which the hub
    /// cannot tell whether there is a problem.
    pub(crate) fn is_possible(self, state: &State) -> bool {
        // Samples that the hub sees only later are evaluated by the rules of that later time, so
        // the current settings do not count.
        let state = &mut state.clone();
        if !self.is_visible(state) {
            state.settings = Settings::default();
        }
        let is_within_margin = matches!(self, Self::Disk(host) if {
            let host = state.host(host);
            host.was_disk_full && host.disk_percentage > 0 && !host.is_removed
        });
        self.is_present(state)
            || is_within_margin
            || self.is_watched(state)
                && match self {
                    Self::Offline(_) => state.is_stall_ambiguous,
                    Self::Restart(host) => {
                        let is_expected = state.settings.is_often_off[host as usize];
                        state.host(host).is_starting && !state.host(host).is_off && !is_expected
                    }
                    Self::Clock(host) => {
                        state.clock_offset != 0 && (host == Host::Hub || !has_witnesses(state))
                    }
                    _ if self.is_served() => state.host(Host::Nas).is_starting,
                    Self::Job(job) => state.jobs[job as usize] == JobState::Unclear,
                    Self::Containers => state.host(Host::Nas).lacks_containers,
                    Self::Channel(channel) => !state.works(channel),
                    _ => false,
                }
    }

    /// Whether the hub can see the subject's current state.
    pub(crate) fn is_visible(self, state: &State) -> bool {
        let is_from_hub =
            matches!(self, Self::Check(_) | Self::Domain) || self.host() == Some(Host::Hub);
        let has_samples = state.runs(Component::Broker)
            && state.runs(Component::Analyzer)
            && !(is_from_hub && state.has_booted_into_the_past);
        state.runs(Component::Observer)
            && !state.has_stepped
            && match self {
                Self::Pipeline | Self::HubDisk | Self::Channel(_) => true,
                Self::Pings => state.runs(Component::Broker),
                Self::Job(_) => state.runs(Component::Broker) && state.runs(Component::Web),
                Self::Offline(_) | Self::Check(_) | Self::Domain => has_samples,
                Self::Container(_) if state.host(Host::Nas).lacks_containers => false,
                _ => has_samples && self.host().is_some_and(|host| state.host(host).is_online()),
            }
    }

    /// Whether quiet hours or maintenance keep the subject from raising an alert.
    pub(crate) fn is_suspended(self, state: &State) -> bool {
        match self {
            Self::Check(_) | Self::Job(_) => state.is_maintenance,
            _ => self.host().is_some_and(|host| state.host(host).is_quiet),
        }
    }

    /// Whether the subject's alert may be delayed, because the host that it depends on is offline
    /// or a host has just booted.
    pub(crate) fn may_wait(self, state: &State) -> bool {
        match self {
            Self::Offline(Host::Pi) => !state.host(Host::Gw).is_online(),
            Self::Container(_) => state.host(Host::Nas).is_settling,
            Self::Check(_) => state.hosts.iter().any(|host| host.is_settling),
            _ => false,
        }
    }

    pub(crate) fn is_muted(self, state: &State) -> bool {
        match self {
            Self::Check(_) | Self::Job(_) => state.are_checks_silenced,
            Self::Domain => state.are_checks_silenced || state.is_maintenance,
            _ => self.host().is_some_and(|host| state.host(host).is_silenced),
        }
    }

    /// How long the subject's problem must last to raise an alert, according to the manual.
    pub(crate) const fn hold(self) -> u64 {
        match self {
            Self::Containers => 10 * MINUTE,
            Self::Cpu(_) | Self::Pings => 5 * MINUTE,
            // Ten intervals.
            Self::Offline(_) => 100,
            Self::Disk(_) | Self::Clock(_) => MINUTE,
            Self::Container(_) | Self::Pipeline => 15,
            Self::Channel(_)
            | Self::Check(_)
            | Self::Domain
            | Self::Job(_)
            | Self::Restart(_)
            | Self::HubDisk => 0,
        }
    }

    /// How long the subject's problem must be over to clear its alert, according to the manual.
    pub(crate) const fn clear_hold(self) -> u64 {
        match self {
            Self::Cpu(_)
            | Self::Disk(_)
            | Self::Container(_)
            | Self::Containers
            | Self::Clock(_) => MINUTE,
            _ => 0,
        }
    }

    /// The longest time from a change of the subject to the sample that shows it.
    pub(crate) const fn resolution(self) -> u64 {
        match self {
            Self::Check(_) | Self::Domain => 42,
            // A disk that takes no writes shows at the next commit.
            Self::HubDisk => 32,
            _ => 12,
        }
    }

    /// The longest time from the end of a problem until the hub has cleared its alert.
    pub(crate) const fn clearing_time(self) -> u64 {
        match self {
            Self::Restart(_) => 7 * MINUTE,
            _ if self.clear_hold() > 0 => self.clear_hold() + 30,
            _ => 50,
        }
    }
}

/// Whether enough other hosts are online to show that the hub's clock is the wrong one.
fn has_witnesses(state: &State) -> bool {
    state.hosts[1..].iter().filter(|host| host.is_online()).count() >= 2
}
