//! Helps tests to wait for conditions, to skip themselves, and to check generated files. It needs
//! the feature `test-support`, and is never part of a service.

pub mod generated;
mod programs;

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

pub use programs::installed;

/// The timeout for a condition. It is far above the usual time, because test hosts are slow.
pub const EVENTUALLY: Duration = Duration::from_secs(120);

/// Reports that the current test cannot run here. `make test` lists it with the `reason`.
pub fn skip(reason: &str) {
    let line = format!("NOT TESTED: {}: {reason}\n", std::thread::current().name().unwrap_or("?"));
    // Write directly: the test harness hides the `eprintln!` output of a test that passes.
    std::io::Write::write_all(&mut std::io::stderr(), line.as_bytes()).expect("an open stderr");
}

/// Waits until `condition` holds, and panics naming `what` when it does not within two minutes.
pub async fn eventually<F>(what: &str, mut condition: impl FnMut() -> F)
where
    F: Future<Output = bool>,
{
    let begun = Instant::now();
    while !condition().await {
        assert!(begun.elapsed() < EVENTUALLY, "not within {EVENTUALLY:?}: {what}");
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}

/// Waits for `work` to end, and panics naming `what` when it does not within two minutes.
pub async fn in_time<T>(what: &str, work: impl Future<Output = T>) -> T {
    match tokio::time::timeout(EVENTUALLY, work).await {
        Ok(done) => done,
        Err(_) => panic!("not within {EVENTUALLY:?}: {what}"),
    }
}

/// The `src` directory of every crate that is part of a program.
pub fn source_directories() -> Vec<PathBuf> {
    let libraries = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let parents = [libraries.join(".."), libraries];
    let entries = parents.iter().flat_map(|parent| parent.read_dir().expect("the workspace"));
    let crates = entries
        .flatten()
        .filter(|entry| entry.file_name().to_string_lossy().starts_with("resources-"));
    crates.map(|entry| entry.path().join("src")).collect()
}
