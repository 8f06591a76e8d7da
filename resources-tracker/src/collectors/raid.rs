//! Reports the arrays of the kernel's software RAID, md.
//!
//! The source is `/proc/mdstat`, which lists all arrays in one file. The files in sysfs are less
//! useful: `array_state` stays `clean` although a disk is dead, and `mismatch_cnt` can be above 0
//! on healthy mirrors.

use std::time::Duration;

use resources_model::contract::{Item, ItemState, List};

use crate::lists::{
    Collector, ColumnDescription, Description, Host, ReadError, column, shell_word,
};

const COLUMNS: &[ColumnDescription] = &[
    column("disks", "", "Expected members.", 2.0..=2.0),
    column("active", "", "Members that are working and in sync.", 2.0..=2.0),
    column("failed", "", "Members that failed and were not removed.", 0.0..=0.0),
    column("spare", "", "Spare members.", 0.0..=0.0),
    column("progress", "%", "Progress of a running rebuild, resync, reshape or check.", 0.0..=0.0),
];

#[derive(Default)]
pub(super) struct Raid {
    /// The name of each array, and the members that it had when it was last complete. They are
    /// remembered so that a missing member can be named, as the kernel no longer lists it.
    members: Vec<(String, Vec<String>)>,
}

/// One array, parsed from its paragraph in `/proc/mdstat`.
#[derive(Default)]
struct Array<'a> {
    name: &'a str,
    /// `active`, `inactive` or `broken`.
    status: &'a str,
    level: &'a str,
    /// The members that are neither failed nor spare. One of them may still be rebuilding.
    members: Vec<&'a str>,
    failed: Vec<&'a str>,
    spares: u32,
    /// The number of expected members and of working members; `None` for levels without redundancy.
    counts: Option<(u32, u32)>,
    /// The current operation, such as `recovery` or `check`, and its progress in percent. A delayed
    /// operation has no progress.
    work: Option<(&'a str, Option<f64>)>,
    /// Whether this entry is what mdadm calls a container: not an array, but a holder for the
    /// metadata of Intel (IMSM) or DDF arrays. It is always inactive, and is not reported.
    is_container: bool,
}

impl Collector for Raid {
    fn describe(&self) -> Description {
        Description {
            kind: "raid",
            title: "RAID arrays",
            item_title: "RAID array",
            help: "Software RAID (md) arrays, from `/proc/mdstat`.",
            period: Duration::from_secs(15),
            columns: COLUMNS,
            states: &[
                (ItemState::Failed, "it is degraded, including during a rebuild, or is inactive"),
                (ItemState::Warning, "it is complete, but a failed member is still attached"),
                (ItemState::Unknown, "the kernel does not report how many members are working"),
            ],
            examples: &["md0"],
        }
    }

    fn investigate(&self, item: &Item) -> Option<String> {
        Some(format!("sudo mdadm --detail /dev/{}", shell_word(&item.name)))
    }

    fn read(&mut self, host: &mut Host) -> Result<Vec<Item>, ReadError> {
        let items = self.items(&host.text("/proc/mdstat")?);
        // If this host is a system container, such as LXC, these are the outer host's arrays. They
        // are skipped, because the outer host reports them itself.
        if items.is_empty() || host.is_system_container() {
            return Err(ReadError::Absent);
        }
        Ok(items)
    }
}

impl Raid {
    fn items(&mut self, mdstat: &str) -> Vec<Item> {
        let mut before = std::mem::take(&mut self.members);
        let mut items = Vec::new();
        for array in parse(mdstat).iter().filter(|array| !array.is_container) {
            let known = before.iter_mut().find(|(name, _)| name == array.name);
            let members = match known {
                Some((_, members)) if array.is_degraded() => std::mem::take(members),
                _ => array.members.iter().map(|member| (*member).to_owned()).collect(),
            };
            items.push(array.item(&members));
            self.members.push((array.name.to_owned(), members));
        }
        items
    }
}

fn parse(mdstat: &str) -> Vec<Array<'_>> {
    let mut arrays: Vec<Array<'_>> = Vec::new();
    for line in mdstat.lines() {
        if let Some((name, rest)) = line.split_once(" : ").filter(|_| line.starts_with("md")) {
            arrays.push(Array::new(name, rest));
        } else if let Some(array) = arrays.last_mut() {
            array.read_detail(line);
        }
    }
    arrays
}

impl<'a> Array<'a> {
    /// Parses a line such as `md0 : active (auto-read-only) raid1 sdb1[1](F) sda1[0]`.
    fn new(name: &'a str, rest: &'a str) -> Self {
        let mut words = rest.split_whitespace();
        let mut array = Self { name, status: words.next().unwrap_or_default(), ..Self::default() };
        for word in words {
            match word.split_once('[') {
                Some((member, flags)) if flags.contains("(F)") => array.failed.push(member),
                Some((_, flags)) if flags.contains("(S)") => array.spares += 1,
                Some((member, _)) => array.members.push(member),
                None if word.starts_with('(') => {}
                None => array.level = word,
            }
        }
        array
    }

    fn read_detail(&mut self, line: &'a str) {
        for word in line.split_whitespace() {
            // Only the holder of the metadata has these words. The arrays that use it have
            // `external:/md127/0` instead.
            self.is_container |= matches!(word, "external:imsm" | "external:ddf");
            self.counts = self.counts.or_else(|| {
                let (disks, active) = word.strip_prefix('[')?.strip_suffix(']')?.split_once('/')?;
                disks.parse().ok().zip(active.parse().ok())
            });
        }
        // An operation looks like `[=>...]  recovery =  8.5% (…)` or `resync=DELAYED`.
        for work in ["recovery", "recover", "resync", "reshape", "check", "repair"] {
            let rest = line.split_once(work).and_then(|it| it.1.trim_start().strip_prefix('='));
            let Some(rest) = rest else { continue };
            let progress = rest.split_once('%').and_then(|(number, _)| number.trim().parse().ok());
            self.work = Some((work, progress.filter(|it| (0.0..=100.0).contains(it))));
        }
    }

    fn is_degraded(&self) -> bool {
        self.counts.map_or(!self.failed.is_empty(), |(disks, active)| active < disks)
    }

    /// Builds the array's item. `former` lists the members that the array had when it was last
    /// complete.
    /// A degraded or inactive RAID array is failed.
    fn item(&self, former: &[String]) -> Item {
        let (working, failed) = (self.members.len() as u32, self.failed.len() as u32);
        let is_plain = matches!(self.level, "raid0" | "linear");
        let counts = self.counts.or(is_plain.then_some((working + failed, working)));
        let is_inactive = self.status == "inactive";
        let is_rebuilding = self.work.is_some_and(|(work, _)| work.starts_with("recover"));
        let mut parts = Vec::new();
        let (state, remedy) = match counts {
            _ if self.status != "active" => {
                parts.push(self.status.to_owned());
                (ItemState::Failed, "; see `mdadm --detail`")
            }
            Some((disks, active)) if active < disks => {
                parts.push(format!("degraded, {active} of {disks} disks work"));
                (
                    ItemState::Failed,
                    if is_rebuilding { "" } else { "; add a disk with `mdadm --add`" },
                )
            }
            Some(_) if failed > 0 => (ItemState::Warning, "; the array is whole again"),
            Some(_) => (ItemState::Ok, ""),
            None => (ItemState::Unknown, "the kernel gives no count of its disks"),
        };
        parts.extend(self.failed.iter().map(|member| format!("{member} has failed")));
        let is_gone =
            |it: &&String| !self.members.contains(&&***it) && !self.failed.contains(&&***it);
        parts.extend(former.iter().filter(is_gone).map(|member| format!("{member} is missing")));
        if let Some((work, progress)) = self.work {
            let work = if work.starts_with("recover") { "rebuild" } else { work };
            parts.push(match progress {
                Some(progress) => format!("{work} at {progress} %"),
                None => format!("{work} waits"),
            });
        }
        let mut item = Item::new(self.name)
            .with_state(state)
            .with_value(counts.map(|(disks, _)| f64::from(disks)))
            .with_value(if is_inactive { Some(0.0) } else { counts.map(|it| f64::from(it.1)) })
            .with_value(f64::from(failed))
            .with_value(f64::from(self.spares))
            .with_value(self.work.and_then(|(_, progress)| progress));
        for (fact, text) in [("level", self.level), ("members", &self.members.join(" "))] {
            if !text.is_empty() {
                item = item.with_fact(fact, text);
            }
        }
        let mut remedy = remedy.to_owned();
        item = match (state, counts) {
            (ItemState::Failed, Some((disks, active))) if self.status == "active" => {
                // Some arrays, such as the system arrays of QNAP, are degraded by design.
                remedy += &format!(
                    ". To ignore {0} on all hosts, set `enabled = false` under \
                     `[default.states.\"raid:{0}\"]` in the rules file",
                    self.name
                );
                // Each missing disk adds two to the severity, and a running rebuild subtracts one.
                // If the rebuild fails, the severity rises again, which sends a new notification.
                item.with_problem(
                    "is degraded",
                    2 * (disks - active).min(49) - u32::from(is_rebuilding),
                )
            }
            (ItemState::Failed, _) => item.with_problem("is not running", 100),
            (ItemState::Warning, _) => item.with_problem("has a failed member", 0),
            _ => item,
        };
        let room = Item::MAX_TEXT.saturating_sub(remedy.len());
        let text = format!("{:.room$}{remedy}", parts.join(", "));
        if text.is_empty() { item } else { item.with_text(&text) }
    }
}

/// Parses arbitrary text as `/proc/mdstat`, for the fuzzer.
pub(crate) fn fuzz(text: &str) -> List {
    let mut list = Raid::default().describe().list();
    list.items = Raid::default().items(text);
    list
}

#[cfg(test)]
mod tests;
