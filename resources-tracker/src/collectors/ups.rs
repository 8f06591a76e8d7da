//! Reports the uninterruptible power supplies that the NUT server on this host manages.
//!
//! The battery of a UPS is reported as a separate item, because an item can have only one alert. An
//! alert about a worn battery can last for weeks, and on the UPS's own item it would hide every
//! power cut in that time.

mod status;

use std::collections::BTreeMap;
use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::time::{Duration, Instant};

use resources_model::contract::{Item, ItemState, List};

use self::status::Trend;
use crate::collect::CollectSettings;
use crate::lists::{
    Collector, ColumnDescription, Description, Host, ReadError, column, shell_word,
};
use crate::nut::{self, Device};

const KIND: &str = "ups";
const USUAL_PORT: u16 = 3493;
const QUERY_TIMEOUT: Duration = Duration::from_secs(3);

/// How often the list is sent while nothing in it changes, in milliseconds.
const QUIET_PERIOD_MS: u64 = 30_000;

const COLUMNS: &[ColumnDescription] = &[
    column("charge", "%", "Battery charge level.", 100.0..=100.0),
    column("runtime", "s", "Remaining battery runtime at the current load.", 1500.0..=2100.0),
    column("load", "%", "Load, as a share of its capacity.", 20.0..=35.0),
];

#[derive(Default)]
pub(super) struct Ups {
    /// The server from `--nut-address`, if that is set.
    server: Option<SocketAddr>,
    /// Whether the server on the default port last had a UPS; loaded at the first reading. It is
    /// stored on disk because the tracker may start before NUT after a power cut. Without this
    /// memory, the UPS would then count as removed, which would end its alert.
    had_ups: Option<bool>,
    /// The state from earlier readings, by the name of the UPS.
    trends: BTreeMap<String, Trend>,
}

impl Collector for Ups {
    fn describe(&self) -> Description {
        Description {
            kind: KIND,
            title: "UPS",
            item_title: "UPS",
            help: "Each UPS of the NUT server on this host, with its battery as `NAME battery`. \
                   The state is unknown while that server does not respond.",
            period: Duration::from_secs(2),
            columns: COLUMNS,
            states: &[
                (
                    ItemState::Failed,
                    "it is on battery or shutting down; for the battery: it is worn out or \
                     missing, or failed its test",
                ),
                (
                    ItemState::Warning,
                    "it is calibrating, overloaded, bypassed or off, or has an alarm or a low \
                     battery",
                ),
                (ItemState::Unknown, "NUT has no current status for it"),
            ],
            examples: &["rack"],
        }
    }

    fn configure(&mut self, settings: &CollectSettings) {
        self.server = settings.collector_args.nut_address;
    }

    fn investigate(&self, item: &Item) -> Option<String> {
        let name = item.name.strip_suffix(" battery").unwrap_or(&item.name);
        let server = self.server.map(|address| format!("@{address}")).unwrap_or_default();
        Some(format!("upsc {}", shell_word(&format!("{name}{server}"))))
    }

    fn read(&mut self, host: &mut Host) -> Result<Vec<Item>, ReadError> {
        self.read_with(host, |address| nut::query(address, QUERY_TIMEOUT))
    }

    fn annotate(&self, list: &mut List) {
        list.every_ms = QUIET_PERIOD_MS;
    }
}

impl Ups {
    fn read_with(
        &mut self,
        host: &mut Host,
        query: impl FnOnce(SocketAddr) -> io::Result<Vec<Device>>,
    ) -> Result<Vec<Item>, ReadError> {
        let had_ups = *self.had_ups.get_or_insert_with(|| host.store.load(KIND) == Some(true));
        let has_nut = || had_ups || host.path("/run/nut").exists();
        let usual = || has_nut().then(|| (Ipv4Addr::LOCALHOST, USUAL_PORT).into());
        let address = self.server.or_else(usual).ok_or(ReadError::Absent)?;
        let is_refused = |error: &io::Error| error.kind() == io::ErrorKind::ConnectionRefused;
        let response = query(address);
        let has_ups = response.as_ref().map_or(had_ups, |devices| !devices.is_empty());
        if self.server.is_none() && has_ups != had_ups {
            self.had_ups = Some(has_ups);
            host.store.save(KIND, &has_ups);
        }
        let devices = match response {
            Ok(devices) if devices.is_empty() => return Err(ReadError::Absent),
            // `/run/nut` also exists on a host that has only the NUT client. So a refused
            // connection is not an error, unless a server was configured or had a UPS before.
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
        self.trends.retain(|name, _| devices.iter().any(|device| device.name == *name));
        let items =
            |it: &Device| self.trends.entry(it.name.clone()).or_default().items(it, Instant::now());
        Ok(devices.iter().flat_map(items).collect())
    }
}

#[cfg(test)]
mod tests;
