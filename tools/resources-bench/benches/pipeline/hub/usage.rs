//! Measures the CPU and memory of programs with their descendants, and the writes to the machine's
//! disk.

use std::fs;
use std::time::Duration;

use anyhow::{Context as _, ensure};
use serde::{Deserialize, Serialize};
use tokio::process::Command;
use tokio::time::sleep;

use crate::process::family::Family;

/// Where `machine.sh` mounts the disk.
pub(super) const DISK: &str = "/var/lib";

const SECTOR_BYTES: f64 = 512.0;

#[derive(Debug, Default, Clone, Copy, Serialize, Deserialize)]
pub(super) struct Usage {
    pub(super) cores: f64,
    pub(super) resident_bytes: u64,
    /// Known only for a whole machine.
    pub(super) written_bytes_per_second: f64,
}

/// Returns the usage of each of the `parts` during `seconds`, with its memory at the end, and the
/// bytes that the disk has written per second. A part is a list of process ids.
pub(super) async fn measure<const N: usize>(
    parts: [&[u32]; N],
    seconds: u64,
) -> anyhow::Result<([Usage; N], f64)> {
    let (time, sectors) = (Duration::from_secs(seconds), written_sectors().await?);
    let (end, before) = (sleep(time), Family::each(parts)?);
    end.await;
    let after = Family::each(parts)?;
    let usage = std::array::from_fn(|at| Usage {
        cores: after[at].cpu.saturating_sub(before[at].cpu).div_duration_f64(time),
        resident_bytes: after[at].resident_bytes,
        ..Usage::default()
    });
    Ok((usage, (written_sectors().await? - sectors) * SECTOR_BYTES / time.as_secs_f64()))
}

/// The sectors that the disk has written, after it has written everything that is pending.
async fn written_sectors() -> anyhow::Result<f64> {
    ensure!(Command::new("sync").args(["-f", DISK]).status().await?.success(), "cannot sync");
    let mounts = fs::read_to_string("/proc/mounts")?;
    let mount = mounts.lines().rfind(|line| line.split(' ').nth(1) == Some(DISK));
    let device = mount.and_then(|line| line.strip_prefix("/dev/")?.split(' ').next());
    let stat = fs::read_to_string(format!("/sys/block/{}/stat", device.context("no disk")?))?;
    Ok(stat.split_whitespace().nth(6).context("the disk counts no sectors")?.parse()?)
}
