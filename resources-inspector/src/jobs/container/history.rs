//! Tracks one container over time, and derives its state. This module does no I/O and reads no
//! clock.

use std::time::UNIX_EPOCH;

use resources_model::contract::{Item, ItemState, LogLines};

use super::responses::{Container, Event, Labels, RestartPolicy, Text};
use super::restarts::{LOOP_RESTARTS, LOOP_WINDOW_MS, Restarts, STEADY_MS, is_in_window};

/// The values of an item. `killed_ms` is the last OOM kill that the engine reported, and
/// `sigkill_ms` is the last exit by `SIGKILL` that nobody requested from the engine. The tracker
/// decides from these what was an OOM kill, as it also has the kernel's counters.
pub(super) const COLUMNS: &[&str] = &["restarts", "killed_ms", "sigkill_ms"];

pub(super) const LOOPING: &str = "keeps restarting";

/// A running container is reported as `Unknown` for at most this long, because a lasting unknown
/// state raises an alert.
const UNKNOWN_MS: u64 = 5 * 60_000;

/// How long a restart may take. Podman reports the container as exited during that time.
const RESTART_TAKES_MS: u64 = 5_000;

/// An exit within this time of a stop request is intended. A container may be slow to shut down.
const STOP_TAKES_MS: u64 = 2 * 60_000;

const SIGHUP: i64 = 128 + 1;
const SIGINT: i64 = 128 + 2;
const SIGKILL: i64 = 128 + 9;
const SIGTERM: i64 = 128 + 15;

#[derive(Debug, Clone, Default)]
pub(super) struct History {
    /// The last response about the container, or else its entry in the engine's list; `None` while
    /// only events are known.
    container: Option<Container>,
    has_responded: bool,
    /// The state and the time of the last activity, as of the last response.
    rank: Option<(Option<ItemState>, Option<u64>)>,
    restarts: Restarts,
    /// When the container last started, if it already had many restarts when the inspector first
    /// saw it. Whether it is still in a restart loop is then not known yet.
    unconfirmed_run_ms: Option<u64>,
    /// When somebody last asked the engine to stop the container. It is cleared when the container
    /// starts.
    stop_ms: Option<u64>,
    /// Whether somebody has sent the container a signal since it was started. Docker then does not
    /// restart it, even with the restart policy `unless-stopped`.
    was_signalled: bool,
    /// The last exit code, which an engine forgets at a restart.
    exit_code: Option<i64>,
    /// The time of the last OOM kill that the engine reported.
    killed_ms: Option<u64>,
    /// The time of the last exit by `SIGKILL` that nobody requested from the engine.
    sigkill_ms: Option<u64>,
    /// Whether the inspector has seen the container exit. If the container exited before the
    /// inspector started, it is unknown whether somebody requested that.
    has_seen_exit: bool,
    /// The number of failed health checks before a pause. After a pause Docker reports `unhealthy`
    /// until the next check, which changes this number.
    streak_at_pause: Option<u32>,
    /// Identifies the failure that `log_lines` belong to: the last exit, the last kill, and whether
    /// the container is unhealthy.
    logged: Option<(Option<u64>, Option<u64>, bool)>,
    pub(super) log_lines: LogLines,
}

impl History {
    pub(super) fn record_event(&mut self, event: &Event, now_ms: u64) {
        self.was_signalled |= &*event.action == "kill";
        match &*event.action {
            "start" => (self.stop_ms, self.was_signalled) = (None, false),
            "kill" if event.is_reload() => {}
            "kill" | "stop" => {
                self.stop_ms = Some(now_ms);
                // Podman reports a stop only after the exit, so the `SIGKILL` that was just
                // recorded was requested after all.
                self.sigkill_ms.take_if(|ms| now_ms.abs_diff(*ms) <= RESTART_TAKES_MS);
            }
            "oom" => self.killed_ms = Some(now_ms),
            "die" | "died" => self.record_exit(event.exit_code(), now_ms),
            _ => {}
        }
    }

    pub(super) fn update(&mut self, container: Container, now_ms: u64) {
        self.container.take_if(|_| !self.has_responded);
        let (count, state) = (container.restart_count, &container.state);
        let is_new = time_ms(&container.created).is_some_and(|ms| ms + LOOP_WINDOW_MS > now_ms);
        // `before` is the restart count that is already accounted for. If the container is seen for
        // the first time, its restarts count as recent only if it is restarting now or is new.
        let before = match &self.container {
            Some(before) => before.restart_count,
            None if &*state.status == "restarting" => 0,
            None if is_new && (self.has_seen_exit || (count as usize) < LOOP_RESTARTS) => 0,
            None => {
                self.unconfirmed_run_ms =
                    time_ms(&state.started_at).filter(|_| count as usize >= LOOP_RESTARTS);
                count
            }
        };
        // A lower restart count means that somebody started the container by hand, which resets the
        // count. Its earlier crashes are then forgotten.
        if count < before {
            (self.restarts, self.unconfirmed_run_ms) = (Restarts::default(), None);
        }
        let has_ended = matches!(&*state.status, "exited" | "stopped" | "restarting");
        if let Some(ended_ms) = time_ms(&state.finished_at).filter(|_| has_ended) {
            if state.stopped_by_user {
                (self.stop_ms, self.sigkill_ms) = (Some(ended_ms), None);
            }
            if self.container.as_ref().is_some_and(|before| &*before.state.status == "running") {
                self.record_exit(Some(state.exit_code), ended_ms);
            }
            self.exit_code = Some(state.exit_code);
            // `oom_killed` also stays set after a kill that the container survived, so check the
            // exit code too.
            if state.oom_killed && state.exit_code == SIGKILL && !self.is_intended(ended_ms) {
                self.killed_ms = self.killed_ms.max(Some(ended_ms));
            }
        }
        // A job that succeeds and is restarted by its policy has not crashed.
        if self.exit_code == Some(0) {
            self.unconfirmed_run_ms = None;
        } else if count > before {
            (before..count).take(LOOP_RESTARTS).for_each(|_| self.restarts.add(now_ms));
            let is_old_loop =
                self.container.is_none() && !is_new && count as usize >= LOOP_RESTARTS;
            if is_old_loop || self.unconfirmed_run_ms.is_some_and(|ms| is_in_window(ms, now_ms)) {
                self.restarts.continue_loop();
            }
        }
        let streak = state.health.as_ref().and_then(|health| health.failing_streak);
        if &*state.status == "paused" && self.is_running() && !self.is_unhealthy() {
            self.streak_at_pause = streak;
        }
        self.streak_at_pause.take_if(|at_pause| Some(*at_pause) != streak);
        let active_ms = time_ms(&state.finished_at).max(time_ms(&container.created));
        let active_ms = if &*state.status == "paused" { Some(u64::MAX) } else { active_ms };
        (self.container, self.has_responded) = (Some(container), true);
        self.rank = self.container.as_ref().map(|it| (self.evaluate(it, now_ms).0, active_ms));
    }

    /// Takes the name from the engine's list, for a container that has not responded yet.
    pub(super) fn introduce(&mut self, listed: Container) {
        if !self.has_responded && !listed.name.is_empty() {
            self.container = Some(listed);
        }
    }

    pub(super) const fn has_name(&self) -> bool {
        self.container.is_some()
    }

    /// Orders containers by importance: by their state, and then by their last activity.
    pub(super) fn rank(&self) -> (Option<ItemState>, Option<u64>) {
        self.rank.unwrap_or((Some(ItemState::Unknown), None))
    }

    /// Forgets the container's status, because the engine no longer reports it.
    pub(super) fn forget_status(&mut self) {
        self.rank = None;
        self.container.iter_mut().for_each(|container| container.state.status = Text::default());
    }

    fn record_exit(&mut self, code: Option<i64>, at_ms: u64) {
        self.has_seen_exit = true;
        self.exit_code = code.or(self.exit_code);
        if code == Some(SIGKILL) && !self.is_intended(at_ms) {
            self.sigkill_ms = Some(at_ms);
        }
    }

    fn is_intended(&self, ended_ms: u64) -> bool {
        self.stop_ms.is_some_and(|stop_ms| stop_ms.abs_diff(ended_ms) <= STOP_TAKES_MS)
    }

    /// Keeps a crashed container failed after a restart of the inspector. `failed` contains the
    /// names of the containers that had failed before that restart.
    pub(super) fn resume(&mut self, failed: &[Box<str>]) {
        let name = self.container.as_ref().map(|it| it.name.trim_start_matches('/'));
        if failed.iter().any(|it| Some(&**it) == name) {
            (self.has_seen_exit, self.was_signalled) = (true, true);
        }
    }

    pub(super) fn is_task(&self) -> bool {
        self.container.as_ref().and_then(Container::labels).is_some_and(|it| it.task.is_some())
    }

    pub(super) fn is_running(&self) -> bool {
        self.container.as_ref().is_some_and(|it| &*it.state.status == "running")
    }

    pub(super) fn started_ms(&self) -> Option<u64> {
        time_ms(&self.container.as_ref()?.state.started_at)
    }

    /// The status of the health check. It is empty while `unhealthy` is only left over from a
    /// pause.
    fn health(&self) -> &str {
        let health = self.container.as_ref().and_then(|it| it.state.health.as_ref());
        health.map_or("", |it| match &*it.status {
            "unhealthy" if it.failing_streak == Some(0) || self.streak_at_pause.is_some() => "",
            status => status,
        })
    }

    pub(super) fn is_unhealthy(&self) -> bool {
        self.health() == "unhealthy" && (self.is_running() || self.is_task())
    }

    /// Whether the current run has survived its startup.
    pub(super) fn is_steady(&self, now_ms: u64) -> bool {
        let has_lasted = self.started_ms().is_some_and(|ms| now_ms.abs_diff(ms) >= STEADY_MS);
        self.is_running() && (has_lasted || self.health() == "healthy")
    }

    /// When the container crashed, if it has no restart policy and is still down.
    pub(super) fn crashed_ms(&self) -> Option<u64> {
        let container = self.container.as_ref()?;
        let (state, host) = (&container.state, container.host_config.clone().unwrap_or_default());
        let ended_ms = time_ms(&state.finished_at)?;
        let stays_down = matches!(&*state.status, "exited" | "stopped")
            && matches!(&*host.restart_policy.unwrap_or_default().name, "" | "no" | "never")
            && host.auto_remove != Some(true);
        let is_routine = [0, SIGHUP, SIGINT, SIGTERM].contains(&state.exit_code)
            || self.is_intended(ended_ms)
            || container.is_interactive();
        // A swarm stops an unhealthy task itself, which looks routine but is a crash.
        (stays_down && self.has_seen_exit && (!is_routine || self.is_unhealthy()))
            .then_some(ended_ms)
    }

    /// Whether the container has a failure whose log lines have not been read yet. Also discards
    /// the log lines of a failure that is over.
    pub(super) fn takes_log_lines(&mut self, now_ms: u64) -> bool {
        let Some(container) = &self.container else { return false };
        let has_failed = self.evaluate(container, now_ms).0 >= Some(ItemState::Warning)
            || self.restarts.is_looping(false, now_ms)
            || self.killed_ms.max(self.sigkill_ms).is_some_and(|ms| is_in_window(ms, now_ms));
        let failure = (time_ms(&container.state.finished_at), self.killed_ms, self.is_unhealthy());
        if !has_failed {
            (self.logged, self.log_lines) = (None, LogLines::default());
        }
        has_failed && self.logged.replace(failure) != Some(failure)
    }

    /// Builds the container's item, with `prefix` before its name. Returns `None` for a Kubernetes
    /// container, which the tracker names by its pod.
    pub(super) fn item(&self, prefix: &str, now_ms: u64) -> Option<Item> {
        let container = self.container.as_ref()?;
        let config = container.config.clone().unwrap_or_default();
        let Labels { project, stack, task, pod: None } = config.labels.unwrap_or_default() else {
            return None;
        };
        let name = container.name.trim_start_matches('/');
        // Strip the task id, which differs for each task of a swarm service.
        let name =
            task.and_then(|task| name.strip_suffix(&*task)?.strip_suffix('.')).unwrap_or(name);
        let (state, text) = self.evaluate(container, now_ms);
        let mut item = Item::new(&format!("{prefix}{name}")).with_text(&text);
        let has_ended = !matches!(&*container.state.status, "running" | "paused" | "restarting");
        item.state = state;
        item.log_lines = self.log_lines.clone();
        match state {
            Some(ItemState::Failed) if self.is_looping(now_ms) => {
                item = item.with_problem(LOOPING, 1);
            }
            Some(ItemState::Failed) if has_ended => item.severity = 2,
            Some(ItemState::Failed) => item = item.with_problem("is unhealthy", 0),
            Some(ItemState::Warning) if has_ended => {
                item = item.with_problem("cannot be removed", 0);
            }
            Some(ItemState::Warning) => item = item.with_problem("is restarting", 0),
            _ => {}
        }
        item.since_ms = match state {
            _ if has_ended => time_ms(&container.state.finished_at),
            Some(ItemState::Ok) => time_ms(&container.state.started_at),
            _ => None,
        };
        let times = [self.killed_ms, self.sigkill_ms].map(|time| time.map(|ms| ms as f64));
        item.values =
            vec![self.has_responded.then(|| container.restart_count.into()), times[0], times[1]];
        let exit_code = self.exit_code.filter(|_| has_ended || container.restart_count > 0);
        let facts = [
            ("image", Some(config.image)),
            ("project", project.or(stack)),
            ("health", self.is_running().then(|| self.health().to_owned().into())),
            ("exit_code", exit_code.map(|code| code.to_string().into())),
        ];
        for (name, text) in facts {
            if let Some(text) = text.filter(|text| !text.is_empty()) {
                item = item.with_fact(name, &text);
            }
        }
        Some(item).filter(|item| !item.name.is_empty())
    }

    pub(super) fn is_looping(&self, now_ms: u64) -> bool {
        let Some(container) = &self.container else { return false };
        let ended_ms = time_ms(&container.state.finished_at).unwrap_or_default();
        let is_up_or_restarting = matches!(&*container.state.status, "running" | "restarting")
            || (!self.is_intended(ended_ms) && now_ms.abs_diff(ended_ms) < RESTART_TAKES_MS);
        is_up_or_restarting && self.restarts.is_looping(self.is_steady(now_ms), now_ms)
    }

    /// Derives the state and its text. A container that was stopped on purpose has no state.
    /// A container is failed if it crashed, is in a restart loop, or fails its health check.
    fn evaluate(&self, container: &Container, now_ms: u64) -> (Option<ItemState>, String) {
        use ItemState::{Failed, Ok, Unknown, Warning};
        let state = &container.state;
        let ended_ms = time_ms(&state.finished_at).unwrap_or_default();
        let is_recent = |ms: u64| now_ms.abs_diff(ms) < UNKNOWN_MS;
        let is_unconfirmed = self.unconfirmed_run_ms.is_some_and(is_recent);
        let code = state.exit_code;
        if let Some(failure) = self.failure(container, ended_ms) {
            return (Some(Failed), failure);
        }
        if self.crashed_ms().is_some() {
            let cause = if self.is_unhealthy() { "was unhealthy and " } else { "" };
            return (Some(Failed), format!("{cause}exited with status {code}"));
        }
        if self.is_looping(now_ms) {
            let exit = self.exit_code.map(|code| format!(": last exited with status {code}"));
            return (Some(Failed), format!("in a restart loop{}", exit.unwrap_or_default()));
        }
        let (state, text) = match (&*state.status, self.health()) {
            ("running", "unhealthy") => (Some(Failed), "unhealthy: its health check fails"),
            ("running", "starting") => (
                self.started_ms().is_none_or(is_recent).then_some(Unknown),
                "starting: its health is not known yet",
            ),
            ("running", _) if is_unconfirmed => {
                (Some(Unknown), "running after many restarts; it may be in a loop")
            }
            ("running", "healthy") => (Some(Ok), "healthy"),
            ("running", _) => (Some(Ok), "running"),
            ("restarting", _) if code == 0 => (Some(Ok), "finished, and waits for its next run"),
            ("restarting", _) => {
                return (Some(Warning), format!("restarting after exit status {code}"));
            }
            ("exited" | "stopped", _) if self.is_intended(ended_ms) => (None, "stopped"),
            ("exited" | "stopped", _) => return (None, format!("exited with status {code}")),
            ("created" | "configured" | "initialized", _) => (None, "not started"),
            ("dead", _) => (Some(Warning), "dead: the engine could not remove it"),
            (status @ ("paused" | "stopping" | "removing"), _) => (None, status),
            _ => (Some(Unknown), "the engine does not report its state; try `inspect` on it"),
        };
        (state, text.to_owned())
    }

    /// Explains why the container is down although it has a restart policy. Returns `None` if no
    /// reason is known why the policy did not restart it. Without such a reason, the container must
    /// have been stopped on purpose.
    fn failure(&self, container: &Container, ended_ms: u64) -> Option<String> {
        let RestartPolicy { name, maximum_retry_count: max_retries } =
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
        if [0, SIGTERM].contains(&code) || self.is_intended(ended_ms) {
            return None;
        }
        let why = match &**name {
            "on-failure" if (1..=count).contains(max_retries) => {
                format!("its restart policy gave up after {count} attempts")
            }
            "unless-stopped" if self.was_signalled => {
                "Docker does not restart it after `docker kill`".to_owned()
            }
            _ => return None,
        };
        Some(format!("exited with status {code}, and {why}"))
    }
}

/// Parses an RFC 3339 time. Returns `None` for the year 1, which means never.
fn time_ms(text: &Option<Text>) -> Option<u64> {
    let text = text.as_deref()?;
    // Podman writes a local UTC offset, which humantime cannot parse.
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
