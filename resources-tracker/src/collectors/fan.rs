//! Reports the fans that the kernel's hwmon drivers expose.
//!
//! Only the chip's alarm and fault flags make a fan failed. A speed of 0 alone is not a fault, as
//! the header may be unused, or the fan may stop while its device is cool. Some fans also run
//! slightly below their `min`.

use std::path::PathBuf;
use std::time::{Duration, Instant};

use resources_model::contract::{Item, ItemState};

use crate::collect::sensors::{Chip, Sensor, SleepGuard};
use crate::lists::{Collector, ColumnDescription, Description, Host, ReadError, column};

const COLUMNS: &[ColumnDescription] = &[
    column("speed", "rpm", "Fan speed.", 800.0..=1600.0),
    column(
        "min",
        "rpm",
        "The minimum speed that is set in the sensor chip, if any.",
        300.0..=300.0,
    ),
];

#[derive(Default)]
pub(super) struct Fan {
    chips: Vec<ChipState>,
}

/// The state of one chip from earlier readings.
#[derive(Default)]
struct ChipState {
    dir: PathBuf,
    guard: SleepGuard,
    items: Vec<Item>,
    /// The names of the fans that have been seen spinning, and so are connected.
    connected: Vec<Box<str>>,
}

impl Collector for Fan {
    fn describe(&self) -> Description {
        Description {
            kind: "fan",
            title: "Fans",
            item_title: "Fan",
            help: "The fans in `/sys/class/hwmon`. A stopped fan without an alarm has no state, \
                   because its header may be unused. A sleeping graphics card is not woken.",
            period: Duration::from_secs(30),
            columns: COLUMNS,
            states: &[
                (ItemState::Failed, "its chip reports an alarm or a fault"),
                (
                    ItemState::Unknown,
                    "it cannot be read, or it has an alarm but a `min` of 0 and has not spun \
                     since the tracker started, as is common for unused headers",
                ),
            ],
            examples: &["nct6798 fan1", "nct6798 fan2"],
        }
    }

    fn investigate(&self, _: &Item) -> Option<String> {
        Some("sensors".to_owned())
    }

    fn read(&mut self, host: &mut Host) -> Result<Vec<Item>, ReadError> {
        let (chips, now) = (host.chips("fan"), Instant::now());
        self.chips.retain(|known| chips.iter().any(|chip| chip.dir == known.dir));
        let mut items = Vec::new();
        for chip in &chips {
            let at = self.chips.iter().position(|known| known.dir == chip.dir);
            let at = at.unwrap_or_else(|| {
                self.chips.push(ChipState { dir: chip.dir.clone(), ..Default::default() });
                self.chips.len() - 1
            });
            items.extend_from_slice(self.chips[at].read(host, chip, now));
        }
        if items.is_empty() { Err(ReadError::Absent) } else { Ok(items) }
    }
}

impl ChipState {
    /// Measures the chip's fans. A sleeping device is not woken. If the device is awake, but a
    /// measurement now would keep it from going to sleep, returns the last items.
    fn read(&mut self, host: &Host, chip: &Chip, now: Instant) -> &[Item] {
        let fans = chip.sensors.iter();
        if self.guard.admits(chip, now) {
            self.items = fans.map(|fan| self.measure(host, fan)).collect();
        } else if chip.is_off() || self.items.is_empty() {
            // The device sleeps, which is normal, so its fans get no state. Only a fan that had
            // failed before stays failed.
            let item = |fan: &Sensor| {
                let failed = self
                    .items
                    .iter()
                    .find(|it| it.name == fan.label && it.state == Some(ItemState::Failed));
                failed
                    .cloned()
                    .unwrap_or_else(|| Item::new(&fan.label).with_text("its device sleeps"))
            };
            self.items = fans.map(item).collect();
        }
        &self.items
    }

    fn measure(&mut self, host: &Host, fan: &Sensor) -> Item {
        let speed = match host.measure(fan, "input") {
            Err(error @ (ReadError::Denied(_) | ReadError::Hangs(_))) => {
                return error.item("fan", &fan.label);
            }
            speed => speed.ok().filter(|speed| *speed >= 0.0),
        };
        let is_set = |flag| host.measure(fan, flag).is_ok_and(|value| value > 0.0);
        let (min, has_fault) = (host.measure(fan, "min").ok(), is_set("fault"));
        // The speed of a fan with a fault cannot be trusted.
        let speed = speed.filter(|_| !has_fault);
        let is_turning = speed.is_some_and(|speed| speed > 0.0);
        if is_turning && !self.connected.contains(&fan.label) {
            self.connected.push(fan.label.clone());
        }
        let may_be_empty = min == Some(0.0) && !self.connected.contains(&fan.label);
        let has_alarm = ["alarm", "min_alarm", "max_alarm"].into_iter().any(is_set);
        let item = Item::new(&fan.label).with_value(speed).with_value(min.filter(|min| *min > 0.0));
        let (state, text) = match speed {
            _ if has_fault => (ItemState::Failed, "its chip reports a fault"),
            _ if has_alarm && may_be_empty => {
                (ItemState::Unknown, "has an alarm, but may not be connected")
            }
            _ if has_alarm => (ItemState::Failed, "its chip reports an alarm"),
            None => (ItemState::Unknown, "its speed cannot be read"),
            Some(_) if is_turning => return item.with_state(ItemState::Ok),
            Some(_) => return item.with_text("stands still, or is not connected"),
        };
        let item = match state {
            ItemState::Failed if is_turning => item.with_problem("is outside its speed range", 0),
            ItemState::Failed => item.with_problem("has stopped working", 1),
            _ => item,
        };
        item.with_state(state).with_text(text)
    }
}

#[cfg(test)]
mod tests {
    use ItemState::{Failed, Unknown};

    use super::*;

    /// Writes a chip's attributes, which are space-separated and look like `fan1_input=0`.
    fn write(host: &Host, chip: &str, attributes: &str) {
        for (file, text) in attributes.split(' ').filter_map(|it| it.split_once('=')) {
            host.write(&format!("/sys/class/hwmon/{chip}/{file}"), &format!("{text}\n"));
        }
    }

    #[test]
    fn only_an_alarm_or_a_fault_fails_a_fan() {
        for (attributes, state, values) in [
            ("fan1_input=900 fan1_min=300", Some(ItemState::Ok), [Some(900.0), Some(300.0)]),
            ("fan1_input=0 fan1_min=0 fan1_alarm=0", None, [Some(0.0), None]),
            ("fan1_input=0 fan1_alarm=1", Some(Failed), [Some(0.0), None]),
            ("fan1_input=0 fan1_min=300 fan1_alarm=1", Some(Failed), [Some(0.0), Some(300.0)]),
            ("fan1_input=90 fan1_min_alarm=1", Some(Failed), [Some(90.0), None]),
            ("fan1_input=900 fan1_fault=1", Some(Failed), [None, None]),
            ("fan1_input=", Some(Unknown), [None, None]),
        ] {
            let (_root, mut host) = Host::with_files(&[]);
            write(&host, "hwmon0", attributes);
            let item = Fan::default().read(&mut host).unwrap().remove(0);
            assert_eq!((item.state, item.values), (state, values.into()), "{attributes}");
        }
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn only_the_fans_of_a_chip_that_hangs_are_unknown_until_it_responds() {
        let ((_root, mut host), mut fan) = (Host::with_files(&[]), Fan::default());
        write(&host, "hwmon0", "name=stuck");
        write(&host, "hwmon1", "name=fine fan1_input=0 fan1_alarm=1");
        let input = "/sys/class/hwmon/hwmon0/fan1_input";
        host.hang(input);
        for _ in 0..2 {
            let items = fan.read(&mut host).unwrap();
            assert_eq!((items[0].state, items[1].state), (Some(Unknown), Some(Failed)));
            assert!(items[0].text.as_deref().unwrap().contains("hwmon0 does not respond"));
        }
        host.write(input, "900");
        std::fs::remove_file(host.path(input)).unwrap();
        host.write(input, "900");
        let begun = Instant::now();
        while fan.read(&mut host).unwrap()[0].state != Some(ItemState::Ok) {
            assert!(begun.elapsed() < Duration::from_secs(60));
        }
    }

    #[test]
    fn an_alarm_without_a_minimum_counts_once_the_fan_has_spun() {
        let ((_root, mut host), mut fan) = (Host::with_files(&[]), Fan::default());
        for (speed, alarm, state) in [(0, 1, Unknown), (900, 0, ItemState::Ok), (0, 1, Failed)] {
            write(&host, "hwmon0", &format!("fan1_min=0 fan1_input={speed} fan1_alarm={alarm}"));
            assert_eq!(fan.read(&mut host).unwrap()[0].state, Some(state));
        }
    }

    #[cfg(unix)]
    #[test]
    fn fans_are_named_by_chip_and_label_and_on_equal_chips_by_device() {
        let (_root, mut host) = Host::with_files(&[]);
        write(&host, "hwmon0", "name=coretemp temp1_input=40000");
        assert_eq!(Fan::default().read(&mut host), Err(ReadError::Absent));
        write(&host, "hwmon1", "name=dell fan1_input=1 fan1_label=CPU");
        for (chip, device) in [("hwmon2", "it87.2624"), ("hwmon3", "it87.2608")] {
            write(&host, chip, "name=it87 fan1_input=1");
            let link = host.path(&format!("/sys/class/hwmon/{chip}/device"));
            std::os::unix::fs::symlink(device, link).unwrap();
        }
        let items = Fan::default().read(&mut host).unwrap();
        let names: Vec<_> = items.iter().map(|item| &*item.name).collect();
        assert_eq!(names, ["dell CPU", "it87 fan1 (it87.2624)", "it87 fan1 (it87.2608)"]);
    }

    #[test]
    fn a_graphics_card_is_neither_woken_nor_kept_awake() {
        let ((_root, mut host), mut fan) = (Host::with_files(&[]), Fan::default());
        write(&host, "hwmon0", "name=amdgpu device/power/autosuspend_delay_ms=86400000");
        for (status, speed, state, shown) in [
            ("suspended", 1, None, None),
            ("active", 2, Some(ItemState::Ok), Some(2.0)),
            ("active", 3, Some(ItemState::Ok), Some(2.0)),
            ("suspended", 4, None, None),
        ] {
            let attributes = format!("device/power/runtime_status={status} fan1_input={speed}");
            write(&host, "hwmon0", &attributes);
            let item = fan.read(&mut host).unwrap().remove(0);
            assert_eq!((item.state, item.values.first().copied().flatten()), (state, shown));
        }
    }
}
