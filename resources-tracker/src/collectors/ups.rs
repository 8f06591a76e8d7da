//! Uninterruptible power supplies, as the server of NUT on this machine knows them.
//!
//! The battery of a UPS is an item of its own. An item has one alert, and that about a worn battery can
//! last for weeks, in which it would hide each power cut.

use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::time::Duration;

use resources_core::contract::{Item, ItemState, List};

use crate::collect::CollectSettings;
use crate::lists::{Collector, ColumnDescription, Description, Host, ReadError};
use crate::nut::{self, Device};

const KIND: &str = "ups";
const USUAL_PORT: u16 = 3493;
const TIME_LIMIT: Duration = Duration::from_secs(3);

/// How often the list is sent while nothing in it changes, in milliseconds.
const QUIET_PERIOD_MS: u64 = 30_000;

#[derive(Default)]
pub(super) struct Ups {
    /// The server that the settings name.
    server: Option<SocketAddr>,
    /// Whether the server on the usual port last had a UPS; loaded at the first reading. It is stored, as
    /// the tracker may start before NUT after a power cut, and the alert must not end as gone.
    had_ups: Option<bool>,
}

impl Collector for Ups {
    fn describe(&self) -> Description {
        Description {
            kind: KIND,
            title: "UPS",
            help: "Each UPS that the server of NUT on this machine knows, and its battery as the item \
                   `NAME battery`. The list is unknown while that server does not answer.",
            period: Duration::from_secs(2),
            columns: &[
                ColumnDescription {
                    name: "charge",
                    unit: "%",
                    help: "How full its battery is.",
                    typical: 100.0..=100.0,
                },
                ColumnDescription {
                    name: "runtime",
                    unit: "s",
                    help: "How long its battery lasts at this load.",
                    typical: 1500.0..=2100.0,
                },
                ColumnDescription {
                    name: "load",
                    unit: "%",
                    help: "The share of its capacity that is in use.",
                    typical: 20.0..=35.0,
                },
            ],
            states: &[
                (
                    ItemState::Failed,
                    "it is on battery or shuts down; for the battery: it must be replaced",
                ),
                (
                    ItemState::Warning,
                    "it calibrates, is overloaded, bypassed or off, or has an alarm or a low battery",
                ),
                (ItemState::Unknown, "NUT has no fresh status of it"),
            ],
            examples: &["rack"],
        }
    }

    fn configure(&mut self, settings: &CollectSettings) {
        self.server = settings.of_collectors.nut_address;
    }

    fn read(&mut self, host: &mut Host) -> Result<Vec<Item>, ReadError> {
        self.read_with(host, |address| nut::ask(address, TIME_LIMIT))
    }

    fn annotate(&self, list: &mut List) {
        list.every_ms = QUIET_PERIOD_MS;
    }
}

impl Ups {
    fn read_with(
        &mut self,
        host: &mut Host,
        ask: impl FnOnce(SocketAddr) -> io::Result<Vec<Device>>,
    ) -> Result<Vec<Item>, ReadError> {
        let had_ups = *self.had_ups.get_or_insert_with(|| host.store.load(KIND) == Some(true));
        let has_nut = || had_ups || host.path("/run/nut").exists();
        let usual = || has_nut().then(|| (Ipv4Addr::LOCALHOST, USUAL_PORT).into());
        let address = self.server.or_else(usual).ok_or(ReadError::Absent)?;
        let is_refused = |error: &io::Error| error.kind() == io::ErrorKind::ConnectionRefused;
        let answer = ask(address);
        let has_ups = answer.as_ref().map_or(had_ups, |devices| !devices.is_empty());
        if self.server.is_none() && has_ups != had_ups {
            self.had_ups = Some(has_ups);
            host.store.save(KIND, &has_ups);
        }
        let devices = match answer {
            Ok(devices) if devices.is_empty() => return Err(ReadError::Absent),
            // A machine with only the client of NUT has that folder, too.
            Err(error) if self.server.is_none() && !had_ups && is_refused(&error) => {
                return Err(ReadError::Absent);
            }
            devices => devices,
        };
        let devices = devices.map_err(|error| {
            ReadError::Failed(format!(
                "cannot ask NUT at {address}: {error}; check `systemctl status nut-server`, and \
                 RESOURCES_NUT_ADDRESS. If the UPS was removed, set RESOURCES_COLLECTORS_EXCLUDE=ups"
            ))
        })?;
        Ok(devices.iter().flat_map(items).collect())
    }
}

/// The UPS and its battery.
fn items(device: &Device) -> [Item; 2] {
    let variable = |name: &str| {
        let found = device.variables.iter().flatten().find(|(other, _)| other == name);
        found.map(|(_, value)| value.trim())
    };
    let number = |name| variable(name)?.parse().ok().filter(|it: &f64| (0.0..1e9).contains(it));
    let (charge, runtime) = (number("battery.charge"), number("battery.runtime"));
    let status = variable("ups.status").unwrap_or_default();
    let has = |word| status.split(' ').any(|other| other == word);
    let mut ups = Item::new(&device.name)
        .with_value(charge)
        .with_value(runtime)
        .with_value(number("ups.load"));
    if let Some(model) = variable("ups.model").or_else(|| variable("device.model")) {
        ups = ups.with_fact("model", model);
    }
    let battery = Item::new(&format!("{} battery", device.name));
    let Some((state, text)) = judge(has) else {
        let text = match &device.variables {
            Ok(_) => "reports neither mains power nor battery".to_owned(),
            Err(word) => {
                format!("NUT answers {word:.40}; check the cable and the driver of the UPS")
            }
        };
        return [ups, battery].map(|item| item.with_state(ItemState::Unknown).with_text(&text));
    };
    let mut text = text.to_owned();
    if has("OB") {
        text.extend(charge.map(|charge| format!(", {} % charge", charge as u64)));
        text.extend(runtime.map(|seconds| format!(", {} min left", seconds as u64 / 60)));
    }
    text.extend(variable("ups.alarm").filter(|_| has("ALARM")).map(|alarm| format!(": {alarm}")));
    let battery = if has("RB") {
        battery.with_state(ItemState::Failed).with_text("worn out; replace the battery")
    } else {
        battery.with_state(ItemState::Ok)
    };
    [ups.with_state(state).with_text(&text), battery]
}

/// The worst that the words of `ups.status` say.
fn judge(has: impl Fn(&'static str) -> bool) -> Option<(ItemState, &'static str)> {
    use ItemState::{Failed, Warning};
    let rules: [(&[&str], _, _); 10] = [
        (&["OB", "LB"], Failed, "on battery and almost empty"),
        (&["FSD"], Failed, "shuts its machines down"),
        // A UPS measures its runtime by running on battery while it has mains power.
        (&["CAL"], Warning, "calibrates its battery"),
        (&["OB"], Failed, "on battery"),
        (&["OVER"], Warning, "overloaded"),
        (&["OFF"], Warning, "its outlets are off"),
        (&["BYPASS"], Warning, "bypassed, so its battery protects nothing"),
        (&["OL", "LB"], Warning, "on mains power, with a low battery"),
        (&["OL", "ALARM"], Warning, "on mains power, with an alarm"),
        (&["OL"], ItemState::Ok, "on mains power"),
    ];
    let rule = rules.into_iter().find(|(words, ..)| words.iter().all(|word| has(word)));
    rule.map(|(_, state, text)| (state, text))
}

#[cfg(test)]
mod tests;
