//! Adds the probable cause to an alert about a resource: the busiest processes or *items*
//! (containers, services and the like), or how fast a disk grows.

use std::cmp::Reverse;

use resources_model::contract::{
    AlertDetails, AlertKind, AlertMessage, AlertState, Analysis, Process, Usage,
};
use resources_model::metric::MetricName;
use thin_vec::ThinVec;

use super::Host;
use super::resource::disk_of;
use super::shares::{self, SharedResource};
use crate::defaults::COLUMNS;

/// How many processes an alert names.
const NAMED: usize = 3;

/// A process is only named if it has at least 1/50 of the used memory.
const MIN_MEMORY_DIVISOR: u64 = 50;
/// The longest process name, in bytes. Linux allows 15, but other senders have no limit.
const NAME_BYTES: usize = 64;

/// Keeps the busiest processes while an alert may be raised soon. Most samples list no processes,
/// so the sample that raises the alert probably cannot name them.
pub(super) fn remember_processes(host: &mut Host, analysis: &Analysis) {
    if analysis.processes.is_empty() {
        return;
    }
    let mut active = host.resources.iter().filter(|resource| resource.too_high.is_active());
    let may_raise = active.any(|resource| !resource.name.starts_with("disk:"))
        || host.problems.is_active("load")
        || host.is_unusual;
    host.busiest = if may_raise {
        let busiest = by_cpu(&analysis.processes);
        let mut largest = by_memory(&analysis.processes);
        largest.retain(|process| !busiest.contains(process));
        busiest.into_iter().chain(largest).collect()
    } else {
        ThinVec::new()
    };
}

/// Adds what is known about the cause to a `message` that follows from `analysis`.
pub(super) fn add_to(host: &Host, message: &mut AlertMessage, analysis: &Analysis) {
    let AlertMessage { alert, note, item, .. } = message;
    let (Some(resource), AlertState::Raised) = (alert.resource.as_deref(), alert.state) else {
        return;
    };
    // The current processes do not explain how past hours deviated.
    if alert.kind == AlertKind::Unusual && item.is_some() {
        return;
    }
    let listed = if analysis.processes.is_empty() { &*host.busiest } else { &analysis.processes };
    let mut details = alert.details.take().unwrap_or_default();
    let cause = match resource {
        "cpu" | "load" => {
            details.processes = by_cpu(listed);
            largest_items(host, SharedResource::Cpu, analysis)
        }
        "memory" | "swap" => {
            details.processes = by_memory(listed);
            let used_bytes = analysis.memory.map_or(0, |memory| memory.used_bytes);
            details
                .processes
                .retain(|process| process.memory_bytes >= used_bytes / MIN_MEMORY_DIVISOR);
            largest_items(host, SharedResource::Memory, analysis)
        }
        _ => {
            if details.growth_bytes_per_hour.is_none() {
                add_cause_of_disk(host, resource, analysis, &mut details);
            }
            note_of_column(resource, &details).filter(|_| alert.kind == AlertKind::Level)
        }
    };
    *note = note.take().or(cause);
    alert.details = Some(details).filter(|details| **details != AlertDetails::default());
}

fn largest_items(host: &Host, shared: SharedResource, analysis: &Analysis) -> Option<Box<str>> {
    // Name no items while several hosts send under this name, as the newest list may be from the
    // wrong host.
    if host.runs_of_twins().next().is_some() {
        return None;
    }
    shares::describe(host.lists.shares(host.timestamp_ms), shared, analysis)
}

fn add_cause_of_disk(host: &Host, name: &str, analysis: &Analysis, details: &mut AlertDetails) {
    let Some(disk) = disk_of(analysis, name) else { return };
    let space = Usage { total_bytes: disk.total_bytes, used_bytes: disk.used_bytes };
    if disk.percentage() > space.percentage() {
        (details.value, details.unit) =
            (Some(disk.percentage().round()), Some("% of inodes".into()));
        return;
    }
    let resource = host.resources.iter().find(|resource| *resource.name == *name);
    let filling = resource.and_then(|resource| resource.filling.as_ref());
    details.growth_bytes_per_hour =
        filling.and_then(|filling| filling.growth_bytes_per_hour(disk, analysis.timestamp_ms));
}

/// The explanation that the default rule of an item's metric, such as a container's `memory_used`,
/// adds to its alerts.
fn note_of_column(resource: &str, details: &AlertDetails) -> Option<Box<str>> {
    let name = MetricName::of_resource(resource);
    let metric = (name.kind, name.column?, details.unit.as_deref()?);
    COLUMNS.iter().find(|it| (it.kind, it.column, it.unit) == metric)?.note.map(Into::into)
}

fn by_cpu(processes: &[Process]) -> Vec<Process> {
    let mut busy: Vec<&Process> = processes.iter().filter(|one| one.cpu_percentage > 0.0).collect();
    busy.sort_by(|one, other| other.cpu_percentage.total_cmp(&one.cpu_percentage));
    first(busy)
}

fn by_memory(processes: &[Process]) -> Vec<Process> {
    let mut largest: Vec<&Process> = processes.iter().collect();
    largest.sort_by_key(|process| Reverse(process.memory_bytes));
    first(largest)
}

fn first(processes: Vec<&Process>) -> Vec<Process> {
    let shortened = |process: &Process| {
        let name = &process.name[..process.name.floor_char_boundary(NAME_BYTES)];
        Process { name: name.into(), ..*process }
    };
    processes.into_iter().take(NAMED).map(shortened).collect()
}
