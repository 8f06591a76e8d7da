//! Implements the baseline of the tracker, which only reads `/proc/stat` and `/proc/meminfo` once a
//! second.

use std::fs::File;
use std::hint::black_box;
use std::io::{Read as _, Seek as _};
use std::time::{Duration, Instant};

pub(super) fn run() -> anyhow::Result<()> {
    let mut files = [File::open("/proc/stat")?, File::open("/proc/meminfo")?];
    let mut text = String::new();
    let mut due = Instant::now();
    loop {
        for file in &mut files {
            text.clear();
            file.rewind()?;
            file.read_to_string(&mut text)?;
            black_box(&text);
        }
        due += Duration::from_secs(1);
        std::thread::sleep(due.saturating_duration_since(Instant::now()));
    }
}
