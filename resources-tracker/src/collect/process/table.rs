//! Reads the CPU and memory usage of every process from `/proc/<pid>/stat`. The CPU time of
//! children that exited between two readings counts for their parent.
//!
//! That one file has all values, whereas sysinfo opens four files per process.

use std::collections::HashMap;
use std::ffi::CStr;
use std::fs::File;
use std::io::{self, Read as _, Write as _};
use std::path::Path;

use resources_model::contract::Process;
use rustix::fs::{Mode, OFlags, openat};

use super::children::{LastReading, keep_unseen};
use crate::collect::backend::ProcessTable;
use crate::collect::{CpuUse, ProcessUse};

/// How much of the file is read. It is enough for the first 24 fields, as a name has at most 64
/// bytes and a number 20.
const LINE_BYTES: usize = 1024;

/// A share up to this percentage is capped at 100 %. Such an overshoot can occur because processes
/// are read a moment after the CPU. A higher share is implausible, and the process is dropped
/// later.
const MAX_OVERSHOOT_PERCENTAGE: f64 = 105.0;

/// Between full scans, the exited children of a top process are counted only if they used at least
/// this percentage of the CPU. Counting them requires a check of which children have exited, and a
/// smaller share is not worth that cost.
const CHECK_CHILDREN_FROM: f64 = 0.5;

/// The fields of one process.
#[derive(Debug, PartialEq, Eq)]
struct Line<'a> {
    name: &'a [u8],
    /// The CPU time that the process has used since it started.
    ticks: u64,
    /// The CPU time of its exited children.
    children_ticks: u64,
    parent: u32,
    /// The start time in ticks, which distinguishes the process from a later one with the same id.
    started: u64,
    resident_pages: u64,
}

/// Remembers the counters of each process at its last reading.
#[derive(Debug, Default)]
pub(in crate::collect) struct Table {
    /// The counters by process id. Processes that exited since the last full scan are still
    /// included.
    before: HashMap<u32, LastReading>,
    /// The elapsed ticks of all cores at the last full scan.
    total_ticks: u64,
}

impl Table {
    /// Scans all processes once, as the baseline for the next reading.
    pub(in crate::collect) fn prime(total_ticks: u64) -> Self {
        let mut table = Self::default();
        table.read(&CpuUse { total_ticks, ..CpuUse::default() });
        table
    }

    fn read_each(&self, pids: impl IntoIterator<Item = u32>, count: usize, cpu: &CpuUse) -> Scan {
        let mut reading = Scan { now: HashMap::with_capacity(count), ..Scan::default() };
        let Ok(proc) = File::open("/proc") else { return reading };
        let mut buffer = [0; LINE_BYTES];
        let page_bytes = rustix::param::page_size() as u64;
        for pid in pids {
            // The process may have exited since it was listed.
            let Ok(text) = read_line(&proc, pid, &mut buffer) else { continue };
            let Some(line) = parse(text) else { continue };
            let Line { started, ticks, parent, children_ticks, .. } = line;
            let new = LastReading { started, total_ticks: self.total_ticks, ..Default::default() };
            let before = *self.before.get(&pid).filter(|it| it.started == started).unwrap_or(&new);
            let (total_ticks, last_children_ticks) = (cpu.total_ticks, children_ticks);
            let now = LastReading { parent, ticks, total_ticks, last_children_ticks, ..before };
            reading.now.insert(pid, now);
            if children_ticks > before.children_ticks {
                reading.gained.insert(pid, children_ticks - before.children_ticks);
            }
            let percentage = share(
                ticks.saturating_sub(before.ticks),
                total_ticks.saturating_sub(before.total_ticks),
            );
            // Skip idle kernel threads, which have no memory.
            if percentage > 0.0 || line.resident_pages > 0 {
                reading.processes.push(ProcessUse {
                    pid: u64::from(pid),
                    name: String::from_utf8_lossy(line.name).into(),
                    percentage,
                    memory_bytes: line.resident_pages.saturating_mul(page_bytes),
                });
            }
        }
        reading
    }
}

impl ProcessTable for Table {
    fn count(&self) -> usize {
        self.before.len()
    }

    /// Scans all processes. Returns the usage of each since its last reading, or since its start if
    /// that was later.
    fn read(&mut self, cpu: &CpuUse) -> Vec<ProcessUse> {
        let mut reading = self.read_each(pids(), self.before.len(), cpu);
        keep_unseen(&mut reading.gained, &self.before, |pid, before| {
            reading.now.get(&pid).is_none_or(|now| now.started != before.started)
        });
        let processes = reading.take_processes(cpu.total_ticks.saturating_sub(self.total_ticks));
        reading.now.values_mut().for_each(|now| now.children_ticks = now.last_children_ticks);
        self.before = reading.now;
        self.total_ticks = cpu.total_ticks;
        processes
    }

    /// Reads only the `listed` processes. While the children of a process keep exiting, their share
    /// is averaged over the time since the last full scan.
    fn read_listed(&mut self, listed: &[Process], cpu: &CpuUse) -> Vec<ProcessUse> {
        let pids = listed.iter().filter_map(|process| u32::try_from(process.pid).ok());
        let mut reading = self.read_each(pids, listed.len(), cpu);
        let elapsed_ticks = cpu.total_ticks.saturating_sub(self.total_ticks);
        reading.gained.retain(|pid, ticks| {
            let last =
                |all: &HashMap<u32, LastReading>| all.get(pid).map(|p| p.last_children_ticks);
            last(&reading.now) != last(&self.before)
                && share(*ticks, elapsed_ticks) >= CHECK_CHILDREN_FROM
        });
        keep_unseen(&mut reading.gained, &self.before, |pid, _| !exists(pid));
        let processes = reading.take_processes(elapsed_ticks);
        self.before.extend(reading.now);
        processes
    }
}

/// The result of reading some or all processes.
#[derive(Debug, Default)]
struct Scan {
    /// The usage of each process, not yet including its children.
    processes: Vec<ProcessUse>,
    now: HashMap<u32, LastReading>,
    /// The ticks that each parent has inherited from exited children since the last full scan.
    gained: HashMap<u32, u64>,
}

impl Scan {
    /// Returns the processes, after adding the CPU that their children used within `elapsed_ticks`.
    fn take_processes(&mut self, elapsed_ticks: u64) -> Vec<ProcessUse> {
        for process in &mut self.processes {
            let gained = u32::try_from(process.pid).ok().and_then(|pid| self.gained.get(&pid));
            let children = share(gained.copied().unwrap_or(0), elapsed_ticks);
            // A share above 100 % cannot have been used in this period. It must be the whole
            // lifetime of a child that no reading could see, so ignore it.
            if children <= 100.0 && process.percentage <= 100.0 {
                process.percentage = (process.percentage + children).min(100.0);
            }
        }
        std::mem::take(&mut self.processes)
    }
}

fn exists(pid: u32) -> bool {
    Path::new(&format!("/proc/{pid}")).exists()
}

/// Converts ticks to a percentage of all cores.
fn share(used_ticks: u64, elapsed_ticks: u64) -> f64 {
    if elapsed_ticks == 0 {
        return 0.0;
    }
    #[expect(clippy::cast_precision_loss, reason = "ticks between readings are far below 2^53")]
    let percentage = used_ticks as f64 / elapsed_ticks as f64 * 100.0;
    // Both numbers are whole ticks, so allow for two ticks of rounding.
    if percentage <= MAX_OVERSHOOT_PERCENTAGE || used_ticks <= elapsed_ticks + 2 {
        percentage.min(100.0)
    } else {
        percentage
    }
}

fn pids() -> Vec<u32> {
    let entries = match std::fs::read_dir("/proc") {
        Ok(entries) => entries,
        Err(error) => {
            tracing::debug!(%error, "cannot list processes");
            return Vec::new();
        }
    };
    entries.filter_map(|entry| entry.ok()?.file_name().to_str()?.parse().ok()).collect()
}

/// Reads `stat` relative to the open directory `proc`, which spares the kernel a path lookup from
/// the root for each process.
fn read_line<'a>(proc: &File, pid: u32, buffer: &'a mut [u8; LINE_BYTES]) -> io::Result<&'a [u8]> {
    let mut path = io::Cursor::new([0; 16]);
    write!(path, "{pid}/stat\0")?;
    let path = CStr::from_bytes_until_nul(path.get_ref()).map_err(io::Error::other)?;
    let file = openat(proc, path, OFlags::RDONLY | OFlags::CLOEXEC, Mode::empty())?;
    let length = File::from(file).read(buffer)?;
    Ok(&buffer[..length])
}

/// Parses `<pid> (<name>) <state> …`. The name may contain anything, including parentheses.
fn parse(line: &[u8]) -> Option<Line<'_>> {
    let open = line.iter().position(|byte| *byte == b'(')?;
    let close = line.iter().rposition(|byte| *byte == b')')?;
    let name = line.get(open + 1..close)?;
    let mut fields = line.get(close + 2..)?.split(|byte| *byte == b' ');
    let number = |field: Option<&[u8]>| std::str::from_utf8(field?).ok()?.parse::<u64>().ok();
    // The field numbers are those of proc_pid_stat(5), where the state is field 3.
    let parent = u32::try_from(number(fields.nth(4 - 3))?).ok()?;
    let ticks = number(fields.nth(14 - 5))?.saturating_add(number(fields.next())?);
    // The following fields are signed, and are negative on some kernels.
    let mut signed = |skipped| Some(number(Some(fields.nth(skipped)?)).unwrap_or(0));
    let children_ticks = signed(0)?.saturating_add(signed(0)?);
    let started = signed(22 - 18)?;
    let resident_pages = signed(24 - 23)?;
    Some(Line { name, ticks, children_ticks, parent, started, resident_pages })
}

#[cfg(test)]
mod tests;
