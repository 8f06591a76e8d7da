//! Tests that no other account can use the files of `resources up`.

use std::fs::{self, Permissions};
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};
use std::process::Stdio;

use resources_core::test_support::{eventually, free_port};
use tokio::process::Command;

use crate::support::{NO_COLLECTORS, Running, get};

/// Runs the program in `dir` with the umask 000, until it has created its files in `data`.
async fn up(dir: &Path) -> Running {
    let address = format!("127.0.0.1:{}", free_port());
    let script = format!(
        "umask 000; exec \"$0\" up --listen {address} --history data/history.sqlite \
         --rules rules.toml --status-page status.toml"
    );
    let mut command = Command::new("/bin/sh");
    command.args(["-c", &script, env!("CARGO_BIN_EXE_resources")]).current_dir(dir);
    command.env_clear().envs([NO_COLLECTORS]).kill_on_drop(true);
    let mut program = Running::spawn(command.stdout(Stdio::piped()).stderr(Stdio::piped()));
    program.line().await;
    let expected = ["history.sqlite-wal", "history.sqlite.observer-wal", "history.pages.json"];
    let is_ready = async || {
        get(&address, "/status/").await.is_some_and(|(status, _)| status == 200)
            && expected.iter().all(|name| dir.join("data").join(name).exists())
    };
    eventually("the files exist", is_ready).await;
    program
}

/// The paths below `dir`, without those in a directory that only its owner can enter.
fn reachable(dir: &Path) -> Vec<(PathBuf, u32)> {
    let mut all = Vec::new();
    for path in fs::read_dir(dir).expect("a directory").map(|entry| entry.expect("an entry").path())
    {
        let Ok(found) = path.metadata() else { continue };
        if found.is_dir() && found.mode() & 0o011 != 0 {
            all.extend(reachable(&path));
        }
        all.push((path, found.mode() & 0o777));
    }
    all
}

fn assert_private(dir: &Path) {
    let open = |(path, mode): &(PathBuf, u32)| path.is_file() && mode & 0o077 != 0;
    assert_eq!(Vec::from_iter(reachable(dir).into_iter().filter(open)), []);
}

#[tokio::test]
async fn new_files_are_private_whatever_the_umask_and_existing_ones_are_corrected() {
    let dir = tempfile::tempdir().unwrap();
    let (dir, data) = (dir.path(), &dir.path().join("data"));
    fs::write(dir.join("rules.toml"), "default.repeat = '1h'").unwrap();
    fs::write(dir.join("status.toml"), "[[show]]\nhost = 'a'\nname = 'A'").unwrap();
    let program = up(dir).await;
    assert_eq!(data.metadata().unwrap().mode() & 0o777, 0o700);
    assert_private(data);
    // A killed program leaves SQLite's logs.
    program.signal("-KILL").await;
    program.ended().await;

    for name in ["history.sqlite.damaged-1", "history.sqlite-wal.replaced"] {
        fs::write(data.join(name), "").unwrap();
    }
    for (path, _) in reachable(data).into_iter().chain(reachable(&data.join("settings"))) {
        // A file that was being written is deleted at the next write.
        if !path.to_string_lossy().contains("/.next-") {
            fs::set_permissions(path, Permissions::from_mode(0o755)).unwrap();
        }
    }
    let unrelated = dir.join("data/history.sqlite3");
    fs::write(&unrelated, "").unwrap();
    fs::set_permissions(&unrelated, Permissions::from_mode(0o644)).unwrap();
    let program = up(dir).await;
    assert!(program.terminate().await.0.success());
    assert_eq!(unrelated.metadata().unwrap().mode() & 0o777, 0o644);
    fs::remove_file(unrelated).unwrap();
    assert_private(data);
}
