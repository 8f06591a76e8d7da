//! The units of systemd that failed or are wanted. `collect/services` follows them on D-Bus.

use std::time::{Duration, Instant};

use resources_core::contract::{Item, ItemState};

use crate::collect::services::{KIND, Unit};
use crate::lists::{Collector, Description, Host, ReadError};

/// An upgrade takes systemd off the bus for a moment. After this time its units are unknown.
const LONGEST_ABSENCE: Duration = Duration::from_secs(30);

#[derive(Default)]
pub(super) struct Service;

impl Collector for Service {
    fn describe(&self) -> Description {
        Description {
            kind: KIND,
            title: "Services",
            help: "The units of systemd that failed, and those that `--services-wanted` names. systemd \
                   announces each change on D-Bus, and the next sample has it.",
            period: Duration::from_secs(60),
            columns: &[],
            states: &[
                (
                    ItemState::Failed,
                    "the unit failed, or is wanted and does not run or does not exist",
                ),
                (ItemState::Unknown, "a wanted unit is starting or stopping"),
            ],
            examples: &["cron.service", "ssh.service"],
        }
    }

    fn read(&mut self, host: &mut Host) -> Result<Vec<Item>, ReadError> {
        items(host, Instant::now())
    }

    fn has_news(&self, host: &Host) -> bool {
        host.services.lock().has_news
    }
}

fn items(host: &Host, now: Instant) -> Result<Vec<Item>, ReadError> {
    let mut known = host.services.lock();
    known.has_news = false;
    if let Some(error) = &known.error {
        return Err(ReadError::Failed(error.clone()));
    }
    if known.away_since.is_some_and(|since| now >= since + LONGEST_ABSENCE) {
        let reason = "systemd no longer answers on D-Bus; run `systemctl daemon-reexec`";
        return Err(ReadError::Failed(reason.into()));
    }
    Ok(known.units.as_ref().ok_or(ReadError::Absent)?.iter().map(item).collect())
}

fn item(unit: &Unit) -> Item {
    use ItemState::{Failed, Ok, Unknown};

    let (state, text) = match (&*unit.active_state, &*unit.load_state) {
        ("active" | "reloading" | "refreshing", _) => (Ok, &*unit.sub_state),
        ("failed", _) if unit.result.is_empty() => (Failed, "failed"),
        ("failed", _) => (Failed, &*format!("failed with result {}", unit.result)),
        // With `Restart=` a unit that keeps crashing may never be `failed`.
        _ if unit.sub_state.ends_with("auto-restart") => {
            (Failed, "ended, and waits for its restart")
        }
        // Neither raises nor clears an alert, so that a restart or a boot notifies nobody.
        ("activating", _) => (Unknown, "starting"),
        ("deactivating", _) => (Unknown, "stopping"),
        _ if unit.job.ends_with("start") => (Unknown, "waits to start"),
        (_, "not-found") => (Failed, "is wanted, but does not exist"),
        (_, "masked") => (Failed, "is wanted, but masked"),
        (_, "loaded") => (Failed, "is wanted, but not active"),
        _ => (Failed, "is wanted, but systemd cannot load it"),
    };
    let mut item = Item::new(&unit.name).with_state(state).with_text(text);
    item.since_ms = unit.since_ms;
    // A unit without a description has its name in that place.
    if unit.description.is_empty() || unit.description == unit.name {
        return item;
    }
    item.with_fact("description", &unit.description)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wanted_unit_is_failed_unless_it_is_active_or_on_its_way() {
        for (states, state, text) in [
            ("loaded active running -", ItemState::Ok, "running"),
            ("not-found active running -", ItemState::Ok, "running"),
            ("loaded failed failed -", ItemState::Failed, "failed with result timeout"),
            ("loaded inactive dead -", ItemState::Failed, "is wanted, but not active"),
            ("not-found inactive dead -", ItemState::Failed, "is wanted, but does not exist"),
            (
                "loaded activating auto-restart -",
                ItemState::Failed,
                "ended, and waits for its restart",
            ),
            ("loaded activating start-pre start", ItemState::Unknown, "starting"),
            ("loaded inactive dead start", ItemState::Unknown, "waits to start"),
        ] {
            let mut words = states.split(' ').map(str::to_owned);
            let [load_state, active_state, sub_state, job] =
                [(); 4].map(|()| words.next().unwrap());
            let result = "timeout".into();
            let item =
                item(&Unit { load_state, active_state, sub_state, job, result, ..Unit::default() });
            assert_eq!((item.state, item.text), (Some(state), Some(text.into())), "{states}");
        }
    }

    #[test]
    fn the_units_become_unknown_when_systemd_stays_off_the_bus() {
        let ((_root, host), now) = (Host::with_files(&[]), Instant::now());
        host.services.lock().units = Some(Vec::new());
        host.services.lock().away_since = Some(now);
        assert_eq!(items(&host, now), Ok(Vec::new()));
        assert!(matches!(items(&host, now + LONGEST_ABSENCE), Err(ReadError::Failed(_))));
    }

    #[test]
    fn there_is_no_list_until_systemd_has_answered_and_an_error_while_it_is_away() {
        let (_root, mut host) = Host::with_files(&[]);
        assert_eq!(Service.read(&mut host), Err(ReadError::Absent));
        host.services.lock().units = Some(Vec::new());
        host.services.lock().has_news = true;
        assert!(Service.has_news(&host));
        assert_eq!(Service.read(&mut host), Ok(Vec::new()));
        assert!(!Service.has_news(&host));
        host.services.lock().error = Some("away".into());
        assert_eq!(Service.read(&mut host), Err(ReadError::Failed("away".into())));
    }
}
