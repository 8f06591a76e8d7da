//! What is known of one container over time, and the state that follows from it. No I/O, no clock.

use std::collections::VecDeque;
use std::time::UNIX_EPOCH;

use resources_model::contract::{Item, ItemState};

use super::api::{Container, Event, Labels, RestartPolicy, Text};

/// The values of an item. The tracker decides on kills for lack of memory, as it also has the kernel's
/// counters: `killed_ms` is the last such kill that the engine reported, and `sigkill_ms` the last end by
/// `SIGKILL` that nobody asked the engine for.
pub(super) const COLUMNS: &[&str] = &["restarts", "killed_ms", "sigkill_ms"];

/// So many restarts within the window are a loop.
const LOOP_RESTARTS: usize = 3;
const LOOP_WINDOW_MS: u64 = 10 * 60_000;

/// Podman calls a container exited for a moment before it restarts it.
const RESTART_TAKES_MS: u64 = 5_000;

/// An exit this near to a request to stop is intended. A container may take its time to shut down.
const STOP_TAKES_MS: u64 = 2 * 60_000;

const SIGKILL: i64 = 128 + 9;
const SIGTERM: i64 = 128 + 15;

#[derive(Debug, Clone, Default)]
pub(super) struct History {
    /// `None` while only events are known.
    container: Option<Container>,
    /// The times of the last restarts by its policy; at most [`LOOP_RESTARTS`].
    restarts_ms: VecDeque<u64>,
    /// The last restart of a loop. A loop ends after a whole window without one.
    looped_ms: Option<u64>,
    /// The start of a run that was first seen after many restarts. It may be part of a loop.
    doubted_ms: Option<u64>,
    /// When somebody last asked the engine to stop it, since it was started.
    stop_ms: Option<u64>,
    /// Its last exit code. An engine forgets that at a restart.
    exit_code: Option<i64>,
    killed_ms: Option<u64>,
    sigkill_ms: Option<u64>,
}

impl History {
    pub(super) fn note(&mut self, event: &Event, now_ms: u64) {
        match &*event.action {
            "start" => self.stop_ms = None,
            "kill" | "stop" => {
                self.stop_ms = Some(now_ms);
                // Podman reports a stop after the exit.
                self.sigkill_ms.take_if(|ms| now_ms.abs_diff(*ms) <= RESTART_TAKES_MS);
            }
            "oom" => self.killed_ms = Some(now_ms),
            "die" | "died" => self.note_exit(event.exit_code(), now_ms),
            _ => {}
        }
    }

    pub(super) fn update(&mut self, container: Container, now_ms: u64) {
        let (count, state) = (container.restart_count, &container.state);
        let is_new = time_ms(&container.created).is_some_and(|ms| ms + LOOP_WINDOW_MS > now_ms);
        let before = match &self.container {
            Some(before) => before.restart_count,
            None if is_new || &*state.status == "restarting" => 0,
            None => {
                self.doubted_ms =
                    time_ms(&state.started_at).filter(|_| count as usize >= LOOP_RESTARTS);
                count
            }
        };
        // A start by a person resets the count.
        if count < before {
            self.restarts_ms.clear();
            (self.looped_ms, self.doubted_ms) = (None, None);
        }
        self.restarts_ms.extend((before..count).take(LOOP_RESTARTS).map(|_| now_ms));
        self.restarts_ms.drain(..self.restarts_ms.len().saturating_sub(LOOP_RESTARTS));
        let is_recent = |ms: &u64| is_in_window(*ms, now_ms);
        let is_often = self.restarts_ms.iter().filter(|ms| is_recent(ms)).count() >= LOOP_RESTARTS;
        if count > before
            && (is_often || self.looped_ms.iter().chain(&self.doubted_ms).any(is_recent))
        {
            self.looped_ms = Some(now_ms);
        }
        let has_ended = matches!(&*state.status, "exited" | "stopped" | "restarting");
        if let Some(ended_ms) = time_ms(&state.finished_at).filter(|_| has_ended) {
            if state.stopped_by_user {
                (self.stop_ms, self.sigkill_ms) = (Some(ended_ms), None);
            }
            // Of an exit before the inspector's time nobody knows whether it was asked for.
            if self.container.as_ref().is_some_and(|before| &*before.state.status == "running") {
                self.note_exit(Some(state.exit_code), ended_ms);
            }
            self.exit_code = Some(state.exit_code);
            // The flag stays set after a kill that the container survived.
            if state.oom_killed && state.exit_code == SIGKILL && !self.is_intended(ended_ms) {
                self.killed_ms = self.killed_ms.max(Some(ended_ms));
            }
        }
        self.container = Some(container);
    }

    /// The engine no longer says how it is.
    pub(super) fn doubt(&mut self) {
        self.container.iter_mut().for_each(|container| container.state.status = Text::default());
    }

    fn note_exit(&mut self, code: Option<i64>, at_ms: u64) {
        self.exit_code = code.or(self.exit_code);
        if code == Some(SIGKILL) && !self.is_intended(at_ms) {
            self.sigkill_ms = Some(at_ms);
        }
    }

    fn is_intended(&self, ended_ms: u64) -> bool {
        self.stop_ms.is_some_and(|stop_ms| stop_ms.abs_diff(ended_ms) <= STOP_TAKES_MS)
    }

    /// Its item, with `prefix` before its name. `None` for a container of Kubernetes, which the tracker
    /// names by its pod.
    pub(super) fn item(&self, prefix: &str, now_ms: u64) -> Option<Item> {
        let container = self.container.as_ref()?;
        let config = container.config.clone().unwrap_or_default();
        let Labels { project, stack, task, pod: None } = config.labels.unwrap_or_default() else {
            return None;
        };
        let name = container.name.trim_start_matches('/');
        // Each task of a swarm has another id at the end of its name.
        let name =
            task.and_then(|task| name.strip_suffix(&*task)?.strip_suffix('.')).unwrap_or(name);
        let (state, text) = self.judge(container, now_ms);
        let mut item = Item::new(&format!("{prefix}{name}")).with_text(&text);
        let has_ended = !matches!(&*container.state.status, "running" | "paused" | "restarting");
        item.state = state;
        item.since_ms = match state {
            _ if has_ended => time_ms(&container.state.finished_at),
            Some(ItemState::Ok) => time_ms(&container.state.started_at),
            _ => None,
        };
        let times = [self.killed_ms, self.sigkill_ms].map(|time| time.map(|ms| ms as f64));
        item.values = vec![Some(container.restart_count.into()), times[0], times[1]];
        let health =
            container.state.health.as_ref().filter(|_| &*container.state.status == "running");
        let exit_code = self.exit_code.filter(|_| has_ended || container.restart_count > 0);
        let facts = [
            ("image", Some(config.image)),
            ("project", project.or(stack)),
            ("health", health.map(|health| health.status.clone())),
            ("exit_code", exit_code.map(|code| code.to_string().into())),
        ];
        for (name, text) in facts {
            if let Some(text) = text.filter(|text| !text.is_empty()) {
                item = item.with_fact(name, &text);
            }
        }
        Some(item).filter(|item| !item.name.is_empty())
    }

    /// A container that does not run on purpose has no state.
    fn judge(&self, container: &Container, now_ms: u64) -> (Option<ItemState>, String) {
        use ItemState::{Failed, Ok, Unknown, Warning};
        let (state, count) = (&container.state, container.restart_count);
        let health = state.health.as_ref().map_or("", |health| &health.status);
        let ended_ms = time_ms(&state.finished_at).unwrap_or_default();
        let is_on_its_way = matches!(&*state.status, "running" | "restarting")
            || (!self.is_intended(ended_ms) && now_ms.abs_diff(ended_ms) < RESTART_TAKES_MS);
        let is_looping = self.looped_ms.is_some_and(|ms| is_in_window(ms, now_ms));
        let is_doubted = self.doubted_ms.is_some_and(|ms| is_in_window(ms, now_ms));
        let code = state.exit_code;
        if let Some(failure) = self.failure(container, ended_ms) {
            return (Some(Failed), failure);
        }
        if is_looping && is_on_its_way {
            let code = self.exit_code.map(|code| format!(", last with exit code {code}"));
            return (
                Some(Failed),
                format!("in a restart loop: {count} restarts{}", code.unwrap_or_default()),
            );
        }
        let (state, text) = match (&*state.status, health) {
            ("running", "unhealthy") => (Some(Failed), "unhealthy: its health check fails"),
            ("running", "starting") => (Some(Unknown), "starting: its health is not known yet"),
            ("running", _) if is_doubted => {
                (Some(Unknown), "running after many restarts; it may be in a loop")
            }
            ("running", "healthy") => (Some(Ok), "healthy"),
            ("running", _) => (Some(Ok), "running"),
            ("restarting", _) => {
                return (Some(Warning), format!("restarting after exit code {code}"));
            }
            ("exited" | "stopped", _) if self.is_intended(ended_ms) => (None, "stopped"),
            ("exited" | "stopped", _) => return (None, format!("exited with code {code}")),
            ("created" | "configured" | "initialized", _) => (None, "not started"),
            ("dead", _) => (Some(Warning), "dead: the engine could not remove it"),
            (status @ ("paused" | "stopping" | "removing"), _) => (None, status),
            _ => (Some(Unknown), "the engine does not say how it is"),
        };
        (state, text.to_owned())
    }

    /// Why it is down although its policy should keep it running. An engine restarts every other exit,
    /// so any other container with a policy that is down was stopped on purpose.
    fn failure(&self, container: &Container, ended_ms: u64) -> Option<String> {
        let RestartPolicy { name, maximum_retry_count: most } =
            container.host_config.as_ref()?.restart_policy.as_ref()?;
        let (state, count) = (&container.state, container.restart_count);
        let is_down = matches!(&*state.status, "exited" | "stopped" | "created");
        if !is_down || matches!(&**name, "" | "no" | "never") {
            return None;
        }
        if state.has_error && !state.stopped_by_user {
            return Some(
                "cannot be started, despite its restart policy; `inspect` has the reason".into(),
            );
        }
        let code = state.exit_code;
        let has_given_up = &**name == "on-failure" && (1..=count).contains(most);
        (has_given_up && ![0, SIGTERM].contains(&code) && !self.is_intended(ended_ms)).then(|| {
            format!(
                "exited with code {code}, and its restart policy gave up after {count} attempts"
            )
        })
    }
}

const fn is_in_window(at_ms: u64, now_ms: u64) -> bool {
    now_ms.abs_diff(at_ms) < LOOP_WINDOW_MS
}

/// A time of RFC 3339. `None` for the year 1, which stands for never.
fn time_ms(text: &Option<Text>) -> Option<u64> {
    let text = text.as_deref()?;
    // Podman writes the local zone, which the library does not read.
    let (time, offset_ms) = match text.strip_suffix('Z') {
        Some(time) => (time, 0),
        None => {
            let (time, zone) = text.split_at_checked(text.len().checked_sub(6)?)?;
            let (hours, minutes) = zone.split_once(':')?;
            let minutes: i64 = format!("{}{minutes}", hours.get(..1)?).parse().ok()?;
            (time, (hours.parse::<i64>().ok()? * 60 + minutes) * 60_000)
        }
    };
    let since = humantime::parse_rfc3339_weak(time).ok()?.duration_since(UNIX_EPOCH).ok()?;
    u64::try_from(since.as_millis()).ok()?.checked_add_signed(-offset_ms)
}

#[cfg(test)]
mod tests;
