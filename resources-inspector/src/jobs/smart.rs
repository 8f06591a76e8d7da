//! Reports the health of drives, using `smartctl`.
//!
//! [`devices`] finds the devices to query, [`report`] parses the result of a query, [`disks`]
//! remembers each drive over time, and [`verdict`] derives a drive's state.

mod devices;
mod disks;
mod report;
mod verdict;

use std::collections::HashMap;
use std::time::Duration;

use resources_model::contract::Item;
use resources_service::now_ms;

use self::devices::Device;
use self::disks::Disks;
use self::report::Answer;
use crate::host::Host;
use crate::job::{Job, JobError};
use crate::program::Program;

pub(crate) use self::devices::{SmartDevice, SmartDevices};

const KIND: &str = "smart";

/// The timeout for `smartctl`. A disk that has to spin up takes about ten seconds.
const LIMIT: Duration = Duration::from_secs(20);

/// How long an unused hard disk is not queried. Some disks count a query as activity and would
/// never spin down, and some USB bridges spin up their disk for any command.
const REST_MS: u64 = 2 * 3_600_000;

const NO_PROGRAM: &str = "smartctl is not installed; install the package smartmontools";

pub(super) struct Smart {
    named: Vec<SmartDevice>,
    /// The last usable result of `--scan`.
    scanned: Vec<SmartDevice>,
    /// The stored state, which is loaded at the first inspection.
    disks: Option<Disks>,
    /// The last query of each device that is present, by [`Device::key`].
    visits: HashMap<String, Visit>,
}

/// The circumstances of a device's last query.
#[derive(Debug, Default)]
struct Visit {
    at_ms: u64,
    /// The device's I/O counters at that time, if it responded.
    activity: Option<String>,
    was_asleep: bool,
    /// Whether the device needs `-d sat`; `None` until that has been tried.
    needs_sat: Option<bool>,
}

impl Job for Smart {
    fn kind(&self) -> &'static str {
        KIND
    }

    fn columns(&self) -> &'static [&'static str] {
        disks::COLUMNS
    }

    fn period(&self) -> Duration {
        // With the default hold time of a minute, an alert is raised within five minutes.
        Duration::from_secs(4 * 60)
    }

    fn detect(&self, host: &Host) -> Option<String> {
        let count = match devices::all(host, &[], &self.named).len() {
            0 => return None,
            1 => "1 disk".to_owned(),
            count => format!("{count} disks"),
        };
        let has_program = host.program("smartctl").is_some();
        Some(if has_program { count } else { count + " (once smartmontools is installed)" })
    }

    fn inspect(&mut self, host: &Host) -> Result<Vec<Item>, JobError> {
        self.inspect_at(host, now_ms())
    }
}

impl Smart {
    /// Creates the job with the devices that the operator has named.
    pub(super) fn new(named: &[SmartDevices]) -> Self {
        let named = named.iter().flat_map(|devices| devices.0.clone()).collect();
        Self { named, scanned: Vec::new(), disks: None, visits: HashMap::new() }
    }

    fn inspect_at(&mut self, host: &Host, now_ms: u64) -> Result<Vec<Item>, JobError> {
        let smartctl = host.program("smartctl");
        if let Some(smartctl) = &smartctl {
            // Unlike `--scan-open`, this opens no disk.
            let output = smartctl.run(&["--json=c", "--scan"], LIMIT).map_err(|reason| {
                JobError::Failed(format!("{reason}; check the controllers with `journalctl -k`"))
            })?;
            if let Some(scanned) = report::scanned(&output.stdout) {
                self.scanned = scanned;
            }
        }
        let devices = devices::all(host, &self.scanned, &self.named);
        let disks = self.disks.get_or_insert_with(|| host.load(KIND).unwrap_or_default());
        self.visits.retain(|place, _| devices.iter().any(|device| device.place == *place));
        let answers = devices.iter().map(|device| {
            let visit = self.visits.entry(device.place.clone()).or_default();
            let answer = match &smartctl {
                None => Answer::Unreadable(NO_PROGRAM.to_owned()),
                Some(_) if device.is_suspended(host) => Answer::Asleep,
                Some(_) if visit.may_rest(device, host, now_ms) && !disks.has_failed(device) => {
                    if visit.was_asleep {
                        Answer::Asleep
                    } else {
                        Answer::Idle
                    }
                }
                Some(smartctl) => visit.ask(smartctl, device, host, now_ms),
            };
            (device, answer)
        });
        let answers = answers.collect();
        let before = disks.clone();
        for ignored in self.named.iter().filter(|it| it.is_ignored()) {
            disks.expect_none_at(&devices::without_link(host, ignored).path);
        }
        if smartctl.is_none() {
            // Only `smartctl --scan` finds the disks behind a RAID controller.
            disks.expect_none_behind_controllers();
        }
        let items = disks.judge(answers, now_ms);
        if *disks != before {
            host.store(KIND, disks);
        }
        if items.is_empty() { Err(JobError::Absent) } else { Ok(items) }
    }
}

impl Visit {
    fn may_rest(&self, device: &Device, host: &Host, now_ms: u64) -> bool {
        self.activity.is_some()
            && self.activity == device.activity(host)
            && now_ms.abs_diff(self.at_ms) < REST_MS
    }

    fn ask(&mut self, smartctl: &Program, device: &Device, host: &Host, now_ms: u64) -> Answer {
        let sat = (self.needs_sat == Some(true)).then_some("sat");
        let mut answer = ask(smartctl, &device.path, device.kind.as_deref().or(sat));
        // Try `-d sat` only once, as a bridge that does not know the command may need a reset.
        if answer.is_unsupported() && self.needs_sat.is_none() && device.may_need_sat() {
            let second = ask(smartctl, &device.path, Some("sat"));
            let helps = matches!(second, Answer::Report(_) | Answer::Asleep);
            self.needs_sat = Some(helps);
            if helps {
                answer = second;
            }
        }
        // USB enclosures put their disks into deep sleep on their own.
        if device.is_removable && answer == Answer::DeepSleep {
            answer = Answer::Asleep;
        }
        self.at_ms = now_ms;
        self.was_asleep = answer == Answer::Asleep;
        let has_answered = self.was_asleep || matches!(answer, Answer::Report(_));
        self.activity = device.activity(host).filter(|_| has_answered);
        answer
    }
}

fn ask(smartctl: &Program, path: &str, kind: Option<&str>) -> Answer {
    let mut arguments = vec!["--json=c", "-a", "-n", "standby"];
    arguments.extend(kind.into_iter().flat_map(|kind| ["-d", kind]));
    arguments.push(path);
    // The exit code is ignored. It is a bit mask, and most of its bits come with a full report.
    smartctl.run(&arguments, LIMIT).map_or_else(Answer::Silent, |it| Answer::parse(&it.stdout))
}

/// Parses arbitrary text as each kind of output of `smartctl`, for the fuzzer.
pub(crate) fn fuzz(text: &str) -> Vec<Item> {
    report::scanned(text);
    Disks::default().judge(vec![(&Device::at("/dev/sda", None), Answer::parse(text))], 0)
}

#[cfg(test)]
mod tests;
