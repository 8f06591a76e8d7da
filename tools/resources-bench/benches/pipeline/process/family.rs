//! Lists all processes, and adds up the CPU time and memory of those that belong to one program.

use std::fs;
use std::time::Duration;

use super::Process;

/// The sums of some processes and all their descendants.
#[derive(Debug, Default)]
pub(crate) struct Family {
    /// Includes the descendants that have ended.
    pub(crate) cpu: Duration,
    pub(crate) resident_bytes: u64,
}

impl Family {
    /// The family of each list of process ids.
    pub(crate) fn each<const N: usize>(ids: [&[u32]; N]) -> anyhow::Result<[Self; N]> {
        let all = all_processes()?;
        Ok(ids.map(|ids| {
            let (mut family, mut unseen) = (Self::default(), ids.to_vec());
            while let Some(id) = unseen.pop() {
                unseen.extend(all.iter().filter(|it| it.parent == id).map(|it| it.id));
                let stat = all.iter().find(|it| it.id == id);
                family.cpu += stat.map_or(Duration::ZERO, |it| it.own + it.children);
                family.resident_bytes +=
                    Process::new(id).memory().map_or(0, |it| it.resident_bytes);
            }
            family
        }))
    }
}

/// A line of `/proc/PID/stat`.
pub(crate) struct Stat {
    pub(crate) id: u32,
    pub(crate) name: String,
    parent: u32,
    /// The CPU time of the process itself.
    own: Duration,
    /// The CPU time of its children that have ended.
    pub(crate) children: Duration,
}

impl Stat {
    pub(crate) fn of(id: u32) -> Option<Self> {
        let text = fs::read_to_string(format!("/proc/{id}/stat")).ok()?;
        let (name, fields) = text.split_once('(')?.1.rsplit_once(") ")?;
        let fields: Vec<u32> = fields.split(' ').map(|it| it.parse().unwrap_or(0)).collect();
        let time =
            |at: usize| Some(Duration::from_millis(10) * fields.get(at..at + 2)?.iter().sum());
        Some(Self {
            id,
            name: name.to_owned(),
            parent: *fields.get(1)?,
            own: time(11)?,
            children: time(13)?,
        })
    }
}

pub(crate) fn all_processes() -> anyhow::Result<Vec<Stat>> {
    let ids =
        fs::read_dir("/proc")?.filter_map(|entry| entry.ok()?.file_name().to_str()?.parse().ok());
    Ok(ids.filter_map(Stat::of).collect())
}
