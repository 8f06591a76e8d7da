//! Reports the batteries that power the host, and whether it has mains power.

use std::time::Duration;

use resources_model::contract::{Item, ItemState};

use crate::lists::{
    Collector, ColumnDescription, Description, Host, ReadError, column, shell_word,
};

const SUPPLIES: &str = "/sys/class/power_supply";

const COLUMNS: &[ColumnDescription] = &[
    column("charge", "%", "Charge level.", 60.0..=100.0),
    column("health", "%", "Capacity, relative to a new battery.", 85.0..=95.0),
    column("power", "W", "Charging or discharging power.", 0.0..=15.0),
];

#[derive(Default)]
pub(super) struct Battery;

impl Collector for Battery {
    fn describe(&self) -> Description {
        Description {
            kind: "battery",
            title: "Batteries",
            item_title: "Battery",
            help: "The host's batteries, from `/sys/class/power_supply`. Batteries of mice and \
                   keyboards are ignored.",
            period: Duration::from_secs(30),
            columns: COLUMNS,
            states: &[
                (ItemState::Unknown, "it cannot be read, or reports no charge"),
                (ItemState::Warning, "the host has no mains power, or the battery reports a fault"),
                (ItemState::Failed, "it is discharging and at 10 % or less, or it is dead"),
            ],
            examples: &["BAT0"],
        }
    }

    fn investigate(&self, item: &Item) -> Option<String> {
        Some(format!("cat {SUPPLIES}/{}/uevent", shell_word(&item.name)))
    }

    fn read(&mut self, host: &mut Host) -> Result<Vec<Item>, ReadError> {
        let (mut batteries, mut has_mains) = (Vec::new(), false);
        for name in host.names(SUPPLIES)? {
            let supply = Supply { host, name };
            match supply.is_battery(&mut has_mains) {
                Ok(false) => {}
                is_battery => batteries.push((supply, is_battery)),
            }
        }
        if batteries.is_empty() {
            return Err(ReadError::Absent);
        }
        let item = |(supply, is_battery): (Supply<'_>, Result<bool, ReadError>)| {
            let item = is_battery.and_then(|_| supply.item(has_mains));
            item.unwrap_or_else(|error| error.item("battery", &supply.name))
        };
        Ok(batteries.into_iter().map(item).collect())
    }
}

struct Supply<'a> {
    host: &'a Host,
    name: String,
}

impl Supply<'_> {
    /// Whether this is a battery of the host. A supply that is online sets `has_mains`.
    fn is_battery(&self, has_mains: &mut bool) -> Result<bool, ReadError> {
        if self.text("scope")? == "Device" {
            return Ok(false);
        }
        let is_battery = self.text("type")? == "Battery";
        *has_mains |= !is_battery && self.number("online").is_some_and(|online| online > 0.0);
        Ok(is_battery && self.text("present")? != "0")
    }

    /// Reads an attribute. The text is empty if the driver lacks it or cannot read it now.
    fn text(&self, attribute: &str) -> Result<String, ReadError> {
        match self.host.device_text(&format!("{SUPPLIES}/{}/{attribute}", self.name)) {
            Err(ReadError::Absent | ReadError::Failed(_)) => Ok(String::new()),
            other => other,
        }
    }

    fn number(&self, attribute: &str) -> Option<f64> {
        self.host.device_number(&format!("{SUPPLIES}/{}/{attribute}", self.name)).ok()
    }

    /// The attribute `part` as a percentage of `whole`. A driver reports either energy or charge.
    fn share(&self, part: &str, whole: &str) -> Option<f64> {
        ["energy_", "charge_"].into_iter().find_map(|prefix| {
            let whole = self.number(&[prefix, whole].concat()).filter(|whole| *whole > 0.0)?;
            Some((self.number(&[prefix, part].concat())? / whole * 100.0).round())
        })
    }

    fn watts(&self) -> Option<f64> {
        let from_current = || Some(self.number("current_now")? * self.number("voltage_now")? / 1e6);
        // Some drivers report a discharge as a negative value.
        self.number("power_now")
            .or_else(from_current)
            .map(|micro| (micro.abs() / 1e4).round() / 100.0)
    }

    fn item(&self, has_mains: bool) -> Result<Item, ReadError> {
        // Some batteries claim more than 100 %.
        let percentage = |value: Option<f64>| value.map(|value| value.clamp(0.0, 100.0));
        let charge = percentage(self.number("capacity").or_else(|| self.share("now", "full")));
        let status = self.text("status")?.to_ascii_lowercase();
        let health = self.text("health")?.to_ascii_lowercase();
        let item = Item::new(&self.name).with_value(charge);
        let with_state = |state, text: &str| item.with_state(state).with_text(text);
        let item = match (&*status, &*health) {
            (_, "dead") => with_state(ItemState::Failed, "dead").with_problem("is dead", 2),
            ("discharging", _) if charge.is_some_and(|charge| charge <= 10.0) => {
                with_state(ItemState::Failed, "discharging and almost empty")
                    .with_problem("is almost empty", charge.is_some_and(|it| it <= 5.0).into())
            }
            ("discharging", _) if !has_mains => {
                with_state(ItemState::Warning, "discharging: no mains power")
                    .with_problem("is discharging", 1)
            }
            (_, fault) if !["", "good", "unknown", "warm", "cool"].contains(&fault) => {
                with_state(ItemState::Warning, fault).with_problem("reports a fault", 0)
            }
            ("" | "unknown", _) if charge.is_none() => {
                with_state(ItemState::Unknown, "reports no charge")
            }
            // Many batteries have the status `Unknown` or `Not charging` at their charge limit.
            ("" | "unknown", _) => with_state(ItemState::Ok, "not charging"),
            (status, _) => with_state(ItemState::Ok, status),
        };
        Ok(item.with_value(percentage(self.share("full", "full_design"))).with_value(self.watts()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Reads a host with the given attributes, which are comma-separated and look like
    /// `BAT0/type=Battery`.
    fn read(attributes: &str) -> Result<Vec<Item>, ReadError> {
        let (_root, mut host) = Host::with_files(&[]);
        for (path, text) in attributes.split(", ").filter_map(|it| it.split_once('=')) {
            host.write(&format!("{SUPPLIES}/{path}"), &format!("{text}\n"));
        }
        Battery.read(&mut host)
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn only_a_battery_that_hangs_is_unknown() {
        let (_root, mut host) = Host::with_files(&[]);
        for (path, text) in [("A/type", "Battery"), ("B/type", "Battery"), ("B/health", "Dead")] {
            host.write(&format!("{SUPPLIES}/{path}"), text);
        }
        host.hang(&format!("{SUPPLIES}/A/capacity"));
        let states: Vec<_> = Battery.read(&mut host).unwrap().iter().map(|it| it.state).collect();
        assert_eq!(states, [Some(ItemState::Unknown), Some(ItemState::Failed)]);
    }

    #[test]
    fn a_mouse_and_an_empty_bay_are_no_batteries() {
        let others = "AC/type=Mains, M/type=Battery, M/scope=Device, B/type=Battery, B/present=0";
        assert_eq!(read(others), Err(ReadError::Absent));
        assert_eq!(read(""), Err(ReadError::Absent));
    }

    #[test]
    fn drivers_of_energy_and_of_charge_give_the_same_columns() {
        let items = read(
            "A/type=Battery, A/capacity=104, A/energy_full=45, A/energy_full_design=50, \
             A/power_now=7250000, B/type=Battery, B/charge_now=20, B/charge_full=40, \
             B/charge_full_design=0, B/current_now=-500000, B/voltage_now=12000000",
        );
        let values: Vec<_> = items.unwrap().into_iter().map(|item| item.values).collect();
        assert_eq!(values, [[Some(100.0), Some(90.0), Some(7.25)], [Some(50.0), None, Some(6.0)]]);
    }

    #[test]
    fn a_battery_gets_worse_at_five_percent_and_when_it_is_dead() {
        let severities = ["capacity=10", "capacity=5", "health=Dead"].map(|attribute| {
            read(&format!("B/type=Battery, B/status=Discharging, B/{attribute}")).unwrap()[0]
                .severity
        });
        assert_eq!(severities, [0, 1, 2]);
    }

    #[test]
    fn the_state_follows_mains_charge_and_health() {
        for (attributes, state) in [
            ("B/status=Not charging, B/capacity=80", ItemState::Ok),
            ("B/status=Charging, B/capacity=3", ItemState::Ok),
            ("B/status=Discharging, B/capacity=80, AC/online=1", ItemState::Ok),
            ("B/status=Discharging, B/capacity=80, AC/online=0", ItemState::Warning),
            ("B/status=Discharging, B/capacity=10, AC/online=1", ItemState::Failed),
            ("B/status=Full, B/health=Overheat", ItemState::Warning),
            ("B/status=Full, B/health=Dead", ItemState::Failed),
            ("B/status=Unknown, B/capacity=many", ItemState::Unknown),
        ] {
            let items = read(&format!("B/type=Battery, AC/type=Mains, {attributes}")).unwrap();
            assert_eq!(items[0].state, Some(state), "{attributes}");
        }
    }
}
