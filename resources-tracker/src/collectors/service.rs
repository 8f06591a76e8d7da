//! Reports the systemd units that have failed or keep crashing, and the wanted units, which
//! `--services-wanted` requires to be active. [`crate::collect::services`] watches them on D-Bus.

use std::time::{Duration, Instant};

use resources_core::service::now_ms;
use resources_model::contract::{Item, ItemState};

use crate::collect::services::{KIND, UnconfirmedRecovery, Unit};
use crate::lists::{Collector, Description, Host, ReadError, shell_word};

/// An upgrade disconnects systemd from D-Bus for a moment. If it stays away for this long, its
/// units count as unknown.
const MAX_ABSENCE: Duration = Duration::from_secs(30);

const LOOPING: &str = "keeps restarting";

/// The inspector's list of recent failures, with their log lines.
const JOURNAL: &str = "journal";

/// The journal records a failure at most this long before the unit's state changes.
const SAME_FAILURE_MS: u64 = 2_000;

#[derive(Default)]
pub(super) struct Service {
    has_failures: bool,
    /// When the inspector wrote the log lines that the last reading used.
    logs_ms: Option<u64>,
}

impl Collector for Service {
    fn describe(&self) -> Description {
        Description {
            kind: KIND,
            title: "Services",
            item_title: "",
            help: "systemd units that have failed or keep crashing, and the units in \
                   `--services-wanted`. systemd announces each change on D-Bus, so it appears in \
                   the next sample.",
            period: Duration::from_secs(60),
            columns: &[],
            states: &[
                (
                    ItemState::Failed,
                    "the unit has failed or keeps crashing, or it is wanted but is not running or \
                     does not exist",
                ),
                (ItemState::Unknown, "a wanted unit is starting or stopping"),
            ],
            examples: &["cron.service", "ssh.service"],
        }
    }

    fn investigate(&self, item: &Item) -> Option<String> {
        Some(format!("sudo journalctl -u {} -n 50", shell_word(&item.name)))
    }

    fn read(&mut self, host: &mut Host) -> Result<Vec<Item>, ReadError> {
        self.has_failures = false;
        let mut items = items(host, Instant::now())?;
        self.has_failures = items.iter().any(|item| item.state == Some(ItemState::Failed));
        if self.has_failures {
            self.logs_ms = host.logs_written_ms(JOURNAL);
            add_log_lines(&mut items, host);
        }
        Ok(items)
    }

    fn has_update(&self, host: &Host) -> bool {
        let has_new_lines = self.has_failures && host.logs_written_ms(JOURNAL) != self.logs_ms;
        has_new_lines || host.services.lock().has_update
    }
}

fn items(host: &Host, now: Instant) -> Result<Vec<Item>, ReadError> {
    let mut systemd = host.services.lock();
    systemd.has_update = false;
    if let Some(error) = &systemd.error {
        return Err(ReadError::Failed(error.clone()));
    }
    if systemd.away_since.is_some_and(|since| now >= since + MAX_ABSENCE) {
        let reason = "systemd no longer answers on D-Bus; run `systemctl daemon-reexec`";
        return Err(ReadError::Failed(reason.into()));
    }
    // End the restart loops whose time is up. The D-Bus thread cannot do that, because it wakes
    // only for signals, and no signal announces that a unit has run for long enough.
    let (units, now_ms) = (systemd.units.as_mut().ok_or(ReadError::Absent)?, now_ms());
    for unit in &mut *units {
        unit.unconfirmed.take_if(
            |it| matches!(it, UnconfirmedRecovery::Loop { until_ms } if now_ms >= *until_ms),
        );
    }
    Ok(units.iter().filter(|unit| unit.is_wanted || unit.has_problem()).map(item).collect())
}

/// Attaches the log lines that the inspector has read to the items of their units.
fn add_log_lines(items: &mut [Item], host: &Host) {
    let journal = host.inspection(JOURNAL).filter(|it| it.list.error.is_none());
    let failures = journal.map(|it| it.list.items).unwrap_or_default();
    let systemd = host.services.lock();
    let is_looping = |name: &str| {
        systemd.units.iter().flatten().any(|unit| unit.name == name && unit.keeps_restarting())
    };
    for failure in failures {
        let Some(item) = items.iter_mut().find(|item| item.name == failure.name) else { continue };
        // Attach the lines only if they belong to the current failure. In a restart loop the
        // inspector is always a few runs behind, so older lines are accepted there.
        if is_looping(&item.name)
            || failure.since_ms.map(|ms| ms.saturating_add(SAME_FAILURE_MS)) >= item.since_ms
        {
            item.log_lines = failure.log_lines;
        }
    }
}

fn cause(unit: &Unit) -> String {
    match (unit.exit, &*unit.result) {
        (Some((1, status @ 1..)), _) => format!("exited with status {status}"),
        (Some((2 | 3, signal)), "signal" | "core-dump" | "start-limit-hit") => {
            format!("was killed by signal {signal}")
        }
        (_, "oom-kill") => "was killed for lack of memory".to_owned(),
        (_, "") => "failed".to_owned(),
        (_, result) => format!("failed with result {result}"),
    }
}

/// Decides a systemd unit's state. A wanted unit is also failed while it is stopped or missing.
fn item(unit: &Unit) -> Item {
    use ItemState::{Failed, Ok, Unknown};

    let (state, text) = match (&*unit.active_state, &*unit.load_state) {
        _ if unit.unconfirmed == Some(UnconfirmedRecovery::Rerun) => {
            (Failed, &*format!("{}, and has been started again", cause(unit)))
        }
        _ if unit.unconfirmed.is_some() => (Failed, &*cause(unit)),
        _ if unit.is_running() => (Ok, &*unit.sub_state),
        ("failed", _) => (Failed, &*cause(unit)),
        _ if unit.awaits_restart() && unit.result == "success" => {
            (Ok, "finished, and waits for its next run")
        }
        // With `Restart=`, a unit that keeps crashing may never reach systemd's state `failed`. So
        // waiting for a restart after a crash also counts as failed.
        _ if unit.awaits_restart() => {
            (Failed, &*format!("{}, and waits for its restart", cause(unit)))
        }
        // `Unknown` neither raises nor clears an alert, so a restart or a boot notifies nobody.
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
    // A unit that systemd has given up on is worse than one that is still being restarted.
    if unit.active_state == "failed" || unit.unconfirmed == Some(UnconfirmedRecovery::Rerun) {
        item.severity = unit.has_looped.into();
    } else if unit.keeps_restarting() {
        item = item.with_problem(LOOPING, 0);
    } else if state == Failed {
        item = item.with_problem("is not running", 0);
    }
    // systemd reports the name as the description of a unit that has none.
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
                "failed with result timeout, and waits for its restart",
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
    fn a_running_unit_is_listed_as_looping_until_it_is_steady() {
        let (_root, host) = Host::with_files(&[]);
        let listed = [u64::MAX, 0].map(|until_ms| {
            let (active_state, unconfirmed) =
                ("active".into(), Some(UnconfirmedRecovery::Loop { until_ms }));
            host.services.lock().units =
                Some(vec![Unit { active_state, unconfirmed, ..Unit::default() }]);
            let item = items(&host, Instant::now()).unwrap().pop();
            (item.and_then(|item| item.problem), host.services.failed().len())
        });
        assert_eq!(listed, [(Some(LOOPING.into()), 1), (None, 0)]);
    }

    #[test]
    fn a_unit_in_a_restart_loop_gets_the_log_lines_of_an_earlier_crash() {
        let (_root, mut host) =
            Host::with_files(&[("inspector/journal.logs", r#"{"a": ["oops"]}"#)]);
        let mut list = resources_model::contract::List::new(JOURNAL, 600_000);
        list.items.push(Item::new("a"));
        list.items[0].since_ms = Some(1000);
        host.write_inspection(&list);
        let unit = Unit {
            name: "a".into(),
            active_state: "active".into(),
            since_ms: Some(9000),
            unconfirmed: Some(UnconfirmedRecovery::Loop { until_ms: u64::MAX }),
            ..Unit::default()
        };
        host.services.lock().units = Some(vec![unit]);
        let items = Service::default().read(&mut host).unwrap();
        assert_eq!(items[0].log_lines.lines().concat(), "oops");
    }

    #[test]
    fn the_units_become_unknown_when_systemd_stays_off_the_bus() {
        let ((_root, host), now) = (Host::with_files(&[]), Instant::now());
        host.services.lock().units = Some(Vec::new());
        host.services.lock().away_since = Some(now);
        assert_eq!(items(&host, now), Ok(Vec::new()));
        assert!(matches!(items(&host, now + MAX_ABSENCE), Err(ReadError::Failed(_))));
    }

    #[test]
    fn there_is_no_list_until_systemd_has_replied_and_an_error_while_it_is_unreachable() {
        let (_root, mut host) = Host::with_files(&[]);
        assert_eq!(Service::default().read(&mut host), Err(ReadError::Absent));
        host.services.lock().units = Some(Vec::new());
        host.services.lock().has_update = true;
        assert!(Service::default().has_update(&host));
        assert_eq!(Service::default().read(&mut host), Ok(Vec::new()));
        assert!(!Service::default().has_update(&host));
        host.services.lock().error = Some("away".into());
        assert_eq!(Service::default().read(&mut host), Err(ReadError::Failed("away".into())));
    }

    #[test]
    fn a_failed_unit_has_its_exit_status_and_only_the_log_lines_of_this_failure() {
        let ((_root, mut host), mut service) = (Host::with_files(&[]), Service::default());
        let (name, active_state) = ("a".into(), "failed".into());
        let unit = Unit {
            name,
            active_state,
            exit: Some((1, 3)),
            since_ms: Some(9000),
            ..Unit::default()
        };
        host.services.lock().units = Some(vec![unit]);
        assert_eq!(
            service.read(&mut host).unwrap()[0].text.as_deref(),
            Some("exited with status 3")
        );
        host.write("inspector/journal.logs", r#"{"a": ["disk full"]}"#);
        assert!(service.has_update(&host));
        for (since_ms, lines) in [(1000, ""), (8990, "disk full")] {
            let mut list = resources_model::contract::List::new(JOURNAL, 600_000);
            list.items.push(Item::new("a"));
            list.items[0].since_ms = Some(since_ms);
            host.write_inspection(&list);
            assert_eq!(service.read(&mut host).unwrap()[0].log_lines.lines().concat(), lines);
        }
    }
}
