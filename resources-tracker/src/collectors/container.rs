//! Reports containers and guests, which are LXC containers and Proxmox virtual machines. Their
//! metrics come from cgroups. Their names and states come from the inspector, which queries the
//! container engines.
//!
//! [`runs`] reads the running containers from the kernel, through [`cgroups`] and [`usage`]. This
//! module joins them with the inspector's list, and decides what is listed under each name.
//! [`kills`] decides which container the OOM killer hit.

mod cgroups;
mod description;
mod disk_io;
mod kills;
mod runs;
mod usage;

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use resources_core::service::now_ms;
use resources_model::contract::{Item, ItemState, List};

use self::kills::{Kills, Unexplained};
use self::runs::{NameSource, Run, Runs};
use super::oom;
use crate::lists::{Collector, Description, Host, Inspection, ReadError, shell_word};

/// A container gets metrics only once it has settled, by running for this long. Short jobs
/// therefore leave no series in history.
const SETTLED: Duration = Duration::from_secs(30);

/// How long the name of a settled container is remembered while no container has it, for example
/// during an update. A new container with a remembered name gets metrics immediately.
const REMEMBERED: Duration = Duration::from_secs(3600);

/// The first reading is repeated after this time, because rates need two readings. `--once` prints
/// only the first list, which would otherwise have no rates.
const FIRST_RATES: Duration = Duration::from_millis(500);

const NO_INSPECTOR: &str = "Names, health and restarts need the inspector: run `systemctl enable --now \
                            resources-inspector` on this host.";
const NO_ENGINE: &str = "The inspector cannot reach the container engine for some containers, so \
                         they have no names or health status. For Podman, enable `podman.socket` \
                         for the user who runs them.";

type RunsById<'a> = BTreeMap<String, &'a mut Run>;

#[derive(Default)]
pub(super) struct Container {
    runs: Runs,
    names: BTreeMap<Box<str>, NameState>,
    /// The kernel's total of OOM kills at the last reading.
    total_kills: Option<u32>,
    unexplained: Unexplained,
    /// The guessed names of killed containers by id, until an engine reports their real names.
    guessed: BTreeMap<String, Box<str>>,
    hint: Option<&'static str>,
    has_read: bool,
}

/// The state of one container name, which outlives the containers that have that name.
#[derive(Default)]
struct NameState {
    /// When the name was last listed with metrics or as failed.
    settled: Option<Instant>,
    kills: Kills,
    /// Whether the OOM killer has ever hit a container of this name. Such a container is reported
    /// as `Ok` even if no engine reports its state, because the alert about the kill is cleared
    /// only by that state.
    was_killed: bool,
}

impl Collector for Container {
    fn describe(&self) -> Description {
        description::CONTAINER
    }

    fn investigate(&self, item: &Item) -> Option<String> {
        let engine = item.facts.get("engine")?.to_lowercase();
        if !matches!(&*engine, "docker" | "podman") {
            return None;
        }
        let user = item.facts.get("uid").and(item.name.split_once('/'));
        let sudo =
            user.map_or("sudo ".into(), |(user, _)| format!("sudo -iu {} ", shell_word(user)));
        let Some(id) = id(item) else { return Some(format!("{sudo}{engine} info")) };
        let is_unhealthy = item.facts.get("health").is_some_and(|it| &**it == "unhealthy");
        let action =
            if is_unhealthy { "inspect -f '{{json .State.Health}}'" } else { "logs --tail 50" };
        // Prefer the name, which is easy to type and outlives the container. But use the id if the
        // name has a dot: it may be that of a swarm task, which is listed without its task id, and
        // the engine would not know that shortened name.
        let name = user.map_or(&*item.name, |(_, name)| name);
        Some(format!(
            "{sudo}{engine} {action} {}",
            shell_word(if name.contains('.') { id } else { name })
        ))
    }

    fn read(&mut self, host: &mut Host) -> Result<Vec<Item>, ReadError> {
        let is_first = !std::mem::replace(&mut self.has_read, true);
        let items = self.read_at(host, Instant::now(), now_ms());
        if !is_first || self.runs.all.is_empty() {
            return items;
        }
        std::thread::sleep(FIRST_RATES);
        self.read_at(host, Instant::now(), now_ms())
    }

    fn annotate(&self, list: &mut List) {
        list.hint = self.hint.map(Into::into);
        list.group_by = Some("project".into());
        for column in list.columns.iter_mut().filter(|it| matches!(&*it.name, "cpu" | "memory")) {
            column.part_of = Some(column.name.clone());
        }
    }
}

impl Container {
    fn read_at(
        &mut self,
        host: &mut Host,
        now: Instant,
        now_ms: u64,
    ) -> Result<Vec<Item>, ReadError> {
        let inspection = host.inspection("container");
        // If the inspector reports only an error, so does this list. Listing only the running
        // containers would make every container that is down count as removed.
        if let Some(List { error: Some(error), .. }) = inspection
            .as_ref()
            .filter(|it| !it.is_stale && it.list.items.is_empty())
            .map(|it| &it.list)
        {
            return Err(ReadError::Failed(error.to_string()));
        }
        let reported = inspection.as_ref().map_or(&[][..], |it| &it.list.items);
        // If an engine reports a container that has just started and whose cgroup is not known yet,
        // `is_missing` forces a new search for cgroups.
        let is_missing = |item: &Item| {
            item.state.is_some()
                && item.since_ms.is_some_and(|ms| now_ms.abs_diff(ms) < SETTLED.as_millis() as u64)
                && self.runs.all.iter().all(|run| id(item) != Some(&run.cgroup.id))
        };
        let is_missing = reported.iter().any(is_missing);
        self.runs.read(host, is_missing, now)?;
        if inspection.is_none() && self.runs.all.is_empty() && self.names.is_empty() {
            self.total_kills = None;
            return Err(ReadError::Absent);
        }
        let has_baseline = self.total_kills.is_some();
        self.count_kills(host, inspection.as_ref(), now_ms);
        self.hint = None;
        let mut items = self.join(inspection.as_ref(), now, now_ms);
        let new_kills = self.add_kills(&mut items, inspection.as_ref(), now, now_ms);
        if has_baseline {
            host.kills_in_containers.fetch_add(new_kills, Ordering::Relaxed);
        }
        // Stopped containers come last, newest first, so that a shortened list loses the oldest.
        let is_stopped = |item: &Item| item.state.is_none() && item.values.is_empty();
        let mut stopped: Vec<Item> = items.extract_if(.., |item| is_stopped(item)).collect();
        stopped.sort_by_key(|item| Reverse(item.since_ms.unwrap_or(u64::MAX)));
        items.sort_by(|one, other| one.name.cmp(&other.name));
        let mut omitted = inspection.as_ref().map_or(0, |it| it.list.omitted);
        // A container that is too new to have values looks stopped. It must not come last in a list
        // that may lack running containers, as readers would take that list for complete.
        if omitted > 0 && reported.iter().all(|item| item.state.is_some()) {
            omitted = omitted.saturating_add(stopped.len().try_into().unwrap_or(u32::MAX));
        } else {
            items.append(&mut stopped);
        }
        host.omitted.set(omitted);
        match inspection.and_then(|it| it.list.error) {
            Some(error) if items.is_empty() => Err(ReadError::Failed(error.into())),
            _ => Ok(items),
        }
    }

    fn count_kills(&mut self, host: &mut Host, inspection: Option<&Inspection>, now_ms: u64) {
        let total = oom::since_boot(host).ok();
        let before = std::mem::replace(&mut self.total_kills, total);
        let explained: u64 = self.runs.all.iter().filter_map(|run| run.kills).sum();
        let rise = total.zip(before).map_or(0, |(total, before)| total.saturating_sub(before));
        self.unexplained.add(u64::from(rise).saturating_sub(explained), now_ms);
        // First account for the kills that engines report, so that no other container is suspected
        // of being their victim.
        if let Some(inspection) = inspection {
            let reported = inspection.list.items.iter();
            for at_ms in reported.filter_map(|item| inspection.value(item, "killed_ms")) {
                self.unexplained.explain(at_ms as u64);
            }
        }
    }

    /// Builds an item for each container that an engine reports, and for each other running
    /// container.
    fn join(&mut self, inspection: Option<&Inspection>, now: Instant, now_ms: u64) -> Vec<Item> {
        let mut all = std::mem::take(&mut self.runs.all);
        let mut runs: RunsById<'_> =
            all.iter_mut().map(|run| (run.cgroup.id.clone(), run)).collect();
        let mut items = match inspection {
            Some(inspection) => self.reported_items(inspection, &mut runs, now, now_ms),
            None => Vec::new(),
        };
        self.add_unreported(&mut items, runs, inspection, now, now_ms);
        self.runs.all = all;
        items
    }

    /// Builds the items for the containers that engines report, and removes those containers from
    /// `runs`.
    fn reported_items(
        &mut self,
        inspection: &Inspection,
        runs: &mut RunsById<'_>,
        now: Instant,
        now_ms: u64,
    ) -> Vec<Item> {
        let Self { names, unexplained, guessed, .. } = self;
        let mut items = Vec::new();
        for found in &inspection.list.items {
            // An item without an id stands for an engine itself, or for a container of which only
            // the name is known. It has no cgroup to be matched with.
            let Some(id) = id(found) else {
                let unknown = |error| found.clone().with_state(ItemState::Unknown).with_text(error);
                items.push(inspection.list.error.as_deref().map_or_else(|| found.clone(), unknown));
                continue;
            };
            // An ordinary user's rootless engine can claim any id, so its containers are matched
            // only with that user's cgroups.
            let slice = found.facts.get("uid").map(|uid| format!("/user-{uid}.slice/"));
            let belongs_to_user =
                |run: &&mut Run| slice.as_ref().is_none_or(|it| run.cgroup.path.contains(it));
            let mut run =
                runs.get(id).is_some_and(belongs_to_user).then(|| runs.remove(id)).flatten();
            if (run.is_some() || slice.is_none())
                && let Some(named) = guessed.remove(id).and_then(|name| names.remove(&name))
            {
                names.insert(found.name.clone(), named);
            }
            let named = names.entry(found.name.clone()).or_default();
            let time_ms = |column| inspection.value(found, column).map(|ms| ms as u64);
            if let Some(run) = &mut run {
                (run.name, run.name_source) = (found.name.to_string(), NameSource::Engine);
                named.kills.counted(run.kills.unwrap_or(0), now_ms);
            }
            if let Some(at_ms) = time_ms("killed_ms") {
                named.kills.reported(at_ms);
            }
            if let Some(at_ms) = time_ms("sigkill_ms") {
                named.kills.suspected(at_ms, unexplained);
            }
            let mut item = found.clone().with_fact("id", short(id));
            let mut restarts = inspection.value(found, "restarts");
            if let Some(error) = &inspection.list.error {
                (item, restarts) = (item.with_state(ItemState::Unknown).with_text(error), None);
                item.since_ms = None;
                item.facts.remove("health");
            }
            let run = run.as_deref().filter(|run| !run.has_ended);
            items.push(named.fill(item, run, restarts, now, now_ms));
        }
        items
    }

    /// Adds items for `runs`, the containers that no engine reports.
    fn add_unreported(
        &mut self,
        items: &mut Vec<Item>,
        runs: RunsById<'_>,
        inspection: Option<&Inspection>,
        now: Instant,
        now_ms: u64,
    ) {
        let Self { names, unexplained, guessed, hint, .. } = self;
        // Without an engine's report, a container's exit is weak evidence of an OOM kill, since a
        // rollout ends many containers at once. So a container is suspected of having been killed
        // only if it is the only candidate.
        let is_only_end = runs.values().filter(|run| run.may_be_killed).count() == 1;
        for run in runs.into_values() {
            let named = names.entry(run.name.as_str().into()).or_default();
            named.kills.counted(run.kills.unwrap_or(0), now_ms);
            if is_only_end && run.may_be_killed && named.settled.is_some() {
                named.kills.suspected(now_ms, unexplained);
            }
            if run.name_source == NameSource::Guess && named.kills.count() > 0 {
                guessed.insert(run.cgroup.id.clone(), run.name.as_str().into());
            }
            // A container that has replaced another is listed once. A namesake under another
            // engine is a different container.
            let is_listed = |item: &Item| {
                let engine = item.facts.get("engine").map(|engine| &**engine);
                *item.name == run.name
                    && (run.name_source == NameSource::Engine
                        || engine.is_none_or(|engine| engine == run.cgroup.engine))
            };
            if run.has_ended || items.iter().any(is_listed) {
                continue;
            }
            let mut item =
                Item::new(&run.name).with_fact("engine", run.cgroup.engine).with_text("running");
            if !run.cgroup.is_guest {
                item = item.with_fact("id", short(&run.cgroup.id));
            }
            match &run.name_source {
                NameSource::Pod { namespace } => item = item.with_fact("project", namespace),
                NameSource::Engine if inspection.is_some() => {
                    item = item
                        .with_state(ItemState::Unknown)
                        .with_text("its engine no longer reports it");
                }
                NameSource::Guess | NameSource::Engine
                    if matches!(run.cgroup.engine, "Docker" | "Podman") =>
                {
                    match inspection {
                        None => *hint = Some(NO_INSPECTOR),
                        Some(it) if it.list.error.is_none() && run.age >= SETTLED => {
                            *hint = Some(NO_ENGINE);
                        }
                        Some(_) => {}
                    }
                }
                _ => {}
            }
            items.push(named.fill(item, Some(run), None, now, now_ms));
        }
    }

    /// Marks containers with a recent OOM kill as failed, and adds items for the containers that a
    /// kill ended. Also forgets old names. Returns the number of new kills.
    fn add_kills(
        &mut self,
        items: &mut Vec<Item>,
        inspection: Option<&Inspection>,
        now: Instant,
        now_ms: u64,
    ) -> u32 {
        let mut new_kills = 0_u32;
        let reported = inspection.iter().flat_map(|it| &it.list.items);
        let ids: BTreeMap<&str, &str> =
            reported.filter_map(|item| Some((&*item.name, id(item)?))).collect();
        self.names.retain(|name, named| {
            named.kills.expire(ids.get(&**name).copied(), now_ms);
            let count = named.kills.count();
            new_kills = new_kills.saturating_add(named.kills.take_new());
            if named.kills.first_ms().is_some() {
                let at = items.iter().position(|item| item.name == *name);
                let item = at.map_or_else(|| Item::new(name), |at| items.swap_remove(at));
                items.push(killed(item, count, named.kills.first_ms()));
                (named.settled, named.was_killed) = (Some(now), true);
            } else if count > 0
                && let Some(item) = items.iter_mut().find(|item| item.name == *name)
            {
                item.values.resize(description::CONTAINER.columns.len() - 1, None);
                item.values.push(Some(count as f64));
            }
            named.settled.is_some_and(|settled| now < settled + REMEMBERED)
        });
        self.guessed.retain(|_, name| self.names.contains_key(name));
        new_kills
    }
}

impl NameState {
    /// Adds the metrics to `item`. A container that has not settled yet gets no metrics, and loses
    /// its state if that is `Ok`.
    fn fill(
        &mut self,
        mut item: Item,
        run: Option<&Run>,
        restarts: Option<f64>,
        now: Instant,
        now_ms: u64,
    ) -> Item {
        let is_ok = item.state == Some(ItemState::Ok);
        let reported_age = item
            .since_ms
            .filter(|_| is_ok)
            .map(|ms| Duration::from_millis(now_ms.saturating_sub(ms)));
        let age = run.map(|run| run.age).max(reported_age);
        item.values.clear();
        if item.state.is_none() && run.is_none() {
            return item;
        }
        if self.settled.is_none() && age < Some(SETTLED) && item.state != Some(ItemState::Failed) {
            if is_ok || item.state.is_none() {
                (item.state, item.text) = (None, Some("new: numbers follow after 30 s".into()));
            }
            return item;
        }
        self.settled = Some(now);
        if self.was_killed && item.state.is_none() && restarts.is_none() {
            item.state = Some(ItemState::Ok);
        }
        item.values.extend(run.map(|run| run.values).unwrap_or_default());
        item.values.extend([restarts, run.and_then(|run| run.kills).map(|_| 0.0)]);
        item
    }
}

/// Marks a container as failed because it ran out of memory and had a process OOM killed.
fn killed(mut item: Item, count: u64, since_ms: Option<u64>) -> Item {
    let columns = description::CONTAINER.columns.len();
    item.values.resize(columns - 1, None);
    let times = if count > 1 { format!(" {count} times") } else { String::new() };
    let mut text = format!("killed for lack of memory{times} in the last 10 minutes");
    if let Some(more) = item.text.as_deref().filter(|_| item.state != Some(ItemState::Ok)) {
        text = format!("{text}; {more}");
    }
    item.since_ms = since_ms;
    item.problem = Some("ran out of memory".into());
    item.with_value(count as f64).with_state(ItemState::Failed).with_text(&text)
}

fn id(item: &Item) -> Option<&str> {
    item.facts.get("id").map(|id| &**id)
}

/// Shortens an id as the engines do.
fn short(id: &str) -> &str {
    id.get(..12).unwrap_or(id)
}

#[cfg(test)]
mod tests;
