//! Reports this month's network traffic, which hosting providers bill.
//!
//! The collector is on by default. If counting began only when somebody needed it, the count would
//! be incomplete until the next month. It costs little: one small addition to a sample per minute,
//! and one small file write per hour.

mod calendar;
mod count;
mod interfaces;

use std::time::Duration;

use resources_core::service::now_ms;
use resources_model::contract::{Item, ItemState, List, MAX_INTEGER};
use resources_model::quantity::decimal_size;

use self::count::{Count, Month, Reading};
use crate::collect::{CollectSettings, CollectorArgs, Direction};
use crate::filter::NameFilter;
use crate::lists::{Collector, ColumnDescription, Description, Host, ReadError, column};

const KIND: &str = "traffic";

/// The share of the quota from which the state is a warning, in percent.
const WARNING_FROM: f64 = 90.0;

/// The seconds between two writes of the count. A crash of the host loses at most this much
/// traffic.
const SAVE_PERIOD: u64 = 3600;

const COLUMNS: &[ColumnDescription] = &[
    column("received", "B", "Received this month.", 2e11..=2e11),
    column("transmitted", "B", "Transmitted this month.", 6e11..=6e11),
    column("total", "B", "Both together.", 8e11..=8e11),
    column("quota_used", "%", "The share of the quota that is used, if one is set.", 40.0..=40.0),
];

#[derive(Default)]
pub(super) struct Traffic {
    settings: CollectorArgs,
    networks: NameFilter,
    count: Option<Count>,
    /// The uptime at the last write.
    saved: Option<u64>,
    /// Whether part of the month is missing and the count is not stored, which calls for a hint.
    needs_spool_dir: bool,
}

impl Collector for Traffic {
    fn describe(&self) -> Description {
        Description {
            kind: KIND,
            title: "Monthly traffic",
            item_title: "Traffic this",
            help: "Traffic on the host's physical interfaces this month, from `/sys/class/net`. \
                   It has a state only with `--traffic-quota`.",
            period: Duration::from_secs(60),
            columns: COLUMNS,
            states: &[
                (ItemState::Warning, "90 % of the quota is used"),
                (ItemState::Failed, "the quota is exceeded"),
            ],
            examples: &["month"],
        }
    }

    fn configure(&mut self, settings: &CollectSettings) {
        (self.settings, self.networks) =
            (settings.collector_args.clone(), settings.networks.clone());
    }

    fn investigate(&self, _: &Item) -> Option<String> {
        Some("ip -s -h link".to_owned())
    }

    fn read(&mut self, host: &mut Host) -> Result<Vec<Item>, ReadError> {
        self.read_at(host, now_ms() / 1000).map(|item| vec![item])
    }

    fn annotate(&self, list: &mut List) {
        let hint = "To keep the count across reboots, give the tracker a directory with \
                    --spool-dir";
        list.hint = self.needs_spool_dir.then(|| hint.into());
    }

    fn stop(&mut self, host: &mut Host) {
        if self.saved.take().is_some() {
            self.read(host).ok();
        }
    }
}

impl Traffic {
    fn read_at(&mut self, host: &mut Host, time: u64) -> Result<Item, ReadError> {
        let named = self.settings.traffic_interfaces.as_ref();
        let names = interfaces::select(host, named, &self.networks)?;
        if names.is_empty() && named.is_some() {
            let reason = "no interface matches --traffic-interfaces; see `ip link` for their names";
            return Err(ReadError::Failed(reason.to_owned()));
        } else if names.is_empty() && self.count.is_none() {
            return Err(ReadError::Absent);
        }
        let uptime = host.text("/proc/uptime")?;
        let uptime = uptime.split(['.', ' ']).next().and_then(|seconds| seconds.parse().ok());
        let uptime = uptime.ok_or_else(|| ReadError::Failed("/proc/uptime has no time".into()))?;
        let reading = Reading {
            boot: host.text("/proc/sys/kernel/random/boot_id").unwrap_or_default(),
            time,
            uptime,
            counters: names.iter().filter_map(|name| interfaces::counters(host, name)).collect(),
        };
        let day = self.settings.traffic_day.unwrap_or(1);
        let before = self.count.take().or_else(|| host.store.load(KIND));
        let count = self.count.insert(match before {
            Some(count) => count.advanced(reading, day),
            None => Count::new(reading, day),
        });
        if self.saved.is_none_or(|saved| uptime.abs_diff(saved) >= SAVE_PERIOD) {
            self.saved = Some(uptime);
            host.store.save(KIND, count);
        }
        self.needs_spool_dir = !count.month.is_whole() && !host.store.is_persistent();
        Ok(item(&count.month, &self.settings).with_fact("interfaces", &names.join(", ")))
    }
}

/// Compares the month's traffic with the bandwidth quota: a warning near it, failed above it.
fn item(month: &Month, settings: &CollectorArgs) -> Item {
    let [received, transmitted] = month.bytes.map(|bytes| bytes.min(MAX_INTEGER / 2) as f64);
    let (billed, words) = match settings.traffic_direction {
        Direction::Total => (received + transmitted, "in total"),
        Direction::Received => (received, "received"),
        Direction::Larger if received > transmitted => (received, "received"),
        Direction::Transmitted | Direction::Larger => (transmitted, "transmitted"),
    };
    let quota = settings.traffic_quota.map(|bytes| bytes as f64);
    let used = quota.map(|quota| billed / quota * 100.0);
    let mut item = Item::new("month")
        .with_value(received)
        .with_value(transmitted)
        .with_value(received + transmitted)
        .with_value(used.map(|used| (used * 100.0).round() / 100.0));
    item.state = used.and_then(|used| match used {
        _ if used > 100.0 => Some(ItemState::Failed),
        _ if used >= WARNING_FROM => Some(ItemState::Warning),
        // A month that was only partly counted cannot be called `Ok`, so it has no state. It is not
        // `Unknown`, because that would keep last month's alert raised all month.
        _ => month.is_whole().then_some(ItemState::Ok),
    });
    item = match item.state {
        Some(ItemState::Failed) => {
            item.with_problem("exceeds its quota", (used >= Some(200.0)).into())
        }
        Some(ItemState::Warning) => item.with_problem("is close to its quota", 0),
        _ => item,
    };
    let share = quota.map(|quota| {
        format!("{} {words}, of a quota of {}, ", decimal_size(billed), decimal_size(quota))
    });
    let mut text = format!("{}since {}", share.unwrap_or_default(), calendar::date(month.since));
    if !month.is_whole() {
        text += &format!("; not the whole month, which began on {}", calendar::date(month.start));
    }
    if let hours @ 1.. = month.gap / 3600 {
        text += &format!("; without {hours} h in which the host was off or the tracker stopped");
    }
    item.with_text(&text)
}

#[cfg(test)]
mod tests;
