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

use resources_model::contract::{Item, ItemState};
use resources_service::now_ms;

use self::devices::Device;
use self::disks::Disks;
use self::report::DriveResponse;
use crate::host::Host;
use crate::job::{Job, JobError};
use crate::program::Program;
use crate::turns::{SKIPPED, Turns};

pub(crate) use self::devices::{SmartDevice, SmartDevices};

const KIND: &str = "smart";

/// The timeout for `smartctl`. A disk that has to spin up takes about ten seconds.
const TIMEOUT: Duration = Duration::from_secs(20);

/// How long an unused hard disk is not queried. Some disks count a query as activity and would
/// never spin down, and some USB bridges spin up their disk for any command.
const REST_MS: u64 = 2 * 3_600_000;

const NO_PROGRAM: &str = "smartctl is not installed; install the package smartmontools";

pub(super) struct Smart {
    /// The devices that the operator has named with `--smart-device`.
    named: Vec<SmartDevice>,
    /// The last usable result of `smartctl --scan`.
    scanned: Vec<SmartDevice>,
    /// The stored state, which is loaded at the first inspection.
    disks: Option<Disks>,
    /// The last query of each device that is present, by [`Device::key`].
    last_queries: HashMap<String, LastQuery>,
    turns: Turns,
}

/// The circumstances of a device's last query.
#[derive(Debug, Default)]
struct LastQuery {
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
        // Four minutes here, plus the default hold time of one minute, raise the alert within five
        // minutes of a failure.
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
        Self {
            named,
            scanned: Vec::new(),
            disks: None,
            last_queries: HashMap::new(),
            turns: Turns::default(),
        }
    }

    fn inspect_at(&mut self, host: &Host, now_ms: u64) -> Result<Vec<Item>, JobError> {
        let smartctl = host.program("smartctl");
        // Unlike `--scan-open`, this opens no disk.
        let scan = smartctl.as_ref().map(|it| it.run(&["--json=c", "--scan"], TIMEOUT));
        if let Some(Ok(output)) = &scan
            && let Some(scanned) = report::scanned(&output.stdout)
        {
            self.scanned = scanned;
        }
        let retry = self.period();
        let devices = devices::all(host, &self.scanned, &self.named);
        let disks = self.disks.get_or_insert_with(|| host.load(KIND).unwrap_or_default());
        self.last_queries.retain(|key, _| devices.iter().any(|device| device.key == *key));
        let labels: Vec<String> = devices.iter().map(Device::label).collect();
        let results = self.turns.each(&labels, retry, |at| {
            let device = &devices[at];
            let last_query = self.last_queries.entry(device.key.clone()).or_default();
            let response = match &smartctl {
                None => DriveResponse::Unreadable(NO_PROGRAM.to_owned()),
                Some(_) if device.is_suspended(host) => DriveResponse::Asleep,
                Some(_)
                    if last_query.may_rest(device, host, now_ms) && !disks.has_failed(device) =>
                {
                    if last_query.was_asleep {
                        DriveResponse::Asleep
                    } else {
                        DriveResponse::Idle
                    }
                }
                Some(smartctl) => last_query.query(smartctl, device, host, now_ms),
            };
            if let DriveResponse::Failed(reason) = response { Err(reason) } else { Ok(response) }
        });
        let responses = results.into_iter().map(|result| match result {
            Some(result) => result.unwrap_or_else(DriveResponse::Failed),
            None => DriveResponse::Unreadable(SKIPPED.to_owned()),
        });
        let responses = devices.iter().zip(responses).collect();
        let before = disks.clone();
        for ignored in self.named.iter().filter(|it| it.is_ignored()) {
            disks.expect_none_at(&devices::without_link(host, ignored).path);
        }
        if smartctl.is_none() {
            // Without `smartctl`, the disks behind a RAID controller cannot be found. They must not
            // be reported as having disappeared.
            disks.expect_none_behind_controllers();
        }
        let mut items = disks.evaluate(responses, now_ms);
        if let Some(Err(reason)) = scan {
            let reason = format!("{reason}; check the controllers with `journalctl -k`");
            if items.is_empty() {
                return Err(JobError::Failed(reason));
            }
            items.push(Item::new("other drives").with_state(ItemState::Unknown).with_text(&reason));
        }
        if *disks != before {
            host.store(KIND, disks);
        }
        if items.is_empty() { Err(JobError::Absent) } else { Ok(items) }
    }
}

impl LastQuery {
    /// Whether the query can be skipped, because the hard disk has not been used since its last
    /// query and `REST_MS` has not passed yet.
    fn may_rest(&self, device: &Device, host: &Host, now_ms: u64) -> bool {
        self.activity.is_some()
            && self.activity == device.activity(host)
            && now_ms.abs_diff(self.at_ms) < REST_MS
    }

    fn query(
        &mut self,
        smartctl: &Program,
        device: &Device,
        host: &Host,
        now_ms: u64,
    ) -> DriveResponse {
        let sat = (self.needs_sat == Some(true)).then_some("sat");
        let mut response = query(smartctl, &device.path, device.kind.as_deref().or(sat));
        // Try `-d sat` only once, as a bridge that does not know the command may need a reset.
        if response.is_unsupported() && self.needs_sat.is_none() && device.may_need_sat() {
            let second = query(smartctl, &device.path, Some("sat"));
            let helps = matches!(second, DriveResponse::Report(_) | DriveResponse::Asleep);
            self.needs_sat = Some(helps);
            if helps {
                response = second;
            }
        }
        // Deep sleep may also mean that a disk does not respond. But USB enclosures put their disks
        // into deep sleep on their own, so there it counts as ordinary sleep.
        if device.is_removable && response == DriveResponse::DeepSleep {
            response = DriveResponse::Asleep;
        }
        self.at_ms = now_ms;
        self.was_asleep = response == DriveResponse::Asleep;
        let has_responded = self.was_asleep || matches!(response, DriveResponse::Report(_));
        self.activity = device.activity(host).filter(|_| has_responded);
        response
    }
}

/// Reads a drive's SMART data with `-n standby`, so that a sleeping drive is not woken up.
fn query(smartctl: &Program, path: &str, kind: Option<&str>) -> DriveResponse {
    let mut arguments = vec!["--json=c", "-a", "-n", "standby"];
    arguments.extend(kind.into_iter().flat_map(|kind| ["-d", kind]));
    arguments.push(path);
    // The exit code is ignored. It is a bit mask, and most of its bits come with a full report.
    smartctl
        .run(&arguments, TIMEOUT)
        .map_or_else(DriveResponse::Failed, |it| DriveResponse::parse(&it.stdout))
}

/// Parses arbitrary text as each kind of output of `smartctl`, for the fuzzer.
pub(crate) fn fuzz(text: &str) -> Vec<Item> {
    report::scanned(text);
    Disks::default().evaluate(vec![(&Device::at("/dev/sda", None), DriveResponse::parse(text))], 0)
}

#[cfg(test)]
mod tests;
