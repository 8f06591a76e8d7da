//! Extracts the example commands from the documentation, and runs them.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::Stdio;

use futures_util::future::join_all;
use resources_checker::ChecksFile;
use resources_core::service::reload::Format as _;
use resources_core::test_support::{in_time, shared_broker};
use tokio::io::{AsyncBufReadExt as _, BufReader};
use tokio::process::Command;

use crate::support::{Broker, Running};

/// The commands that are tried. All others change the test host, or need a terminal.
const COMMANDS: [&str; 8] =
    ["up", "send", "listen", "doctor", "rejected", "observer", "simulate", "audit"];

/// The prefixes of the lines that long-running programs print once they work. They are then
/// stopped.
const READY: [&str; 3] = ["Open http://", "listening to ", "sampled "];

/// The dashboard's address in the documentation.
const DASHBOARD_ADDRESSES: [&str; 2] = ["127.0.0.1:8888", "localhost:8888"];

/// The environment of the examples: an installation's dashboard, its broker, and some files.
struct Stage {
    broker: Broker,
    page: String,
}

/// The result of running an example.
struct Outcome {
    /// `None` for a program that works until it is stopped.
    code: Option<i32>,
    output: String,
}

/// README.md and the pages below `docs/` that are not generated, by name.
fn pages() -> Vec<(String, String)> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the workspace");
    let mut paths: Vec<PathBuf> = vec![root.join("README.md"), root.join("docs")];
    let mut pages = Vec::new();
    while let Some(path) = paths.pop() {
        if let Ok(entries) = fs::read_dir(&path) {
            paths.extend(entries.map(|entry| entry.expect("an entry").path()));
        } else if path.extension().is_some_and(|extension| extension == "md") {
            pages.push((path.display().to_string(), fs::read_to_string(&path).expect("a page")));
        }
    }
    pages.retain(|(_, text)| !text.starts_with("<!-- Generated from the code"));
    pages
}

/// The text of each block of code in `language`.
fn blocks<'a>(page: &'a str, language: &str) -> Vec<&'a str> {
    let begin = format!("\n```{language}\n");
    let blocks = page.split(&*begin).skip(1);
    blocks.map(|rest| rest.split("\n```").next().unwrap_or_default()).collect()
}

/// The commands of a page that can be tried.
fn examples(page: &str) -> Vec<&str> {
    let lines = blocks(page, "console").into_iter().flat_map(str::lines);
    let lines = lines.filter_map(|line| line.strip_prefix("$ ").or(line.strip_prefix("# ")));
    let is_tried = |line: &&str| {
        let Some((before, after)) = line.split_once("resources ") else {
            // Skip examples with cookies, which need a dashboard with users.
            return line.starts_with("curl ")
                && line.contains(DASHBOARD_ADDRESSES[0])
                && !line.contains("cookies");
        };
        let is_first = before.is_empty() || (before.ends_with("| ") && !before.contains("docker"));
        is_first && COMMANDS.iter().any(|command| after.split(' ').next() == Some(*command))
    };
    lines.filter(is_tried).collect()
}

impl Stage {
    async fn run(&self, example: &str, dir: &Path) -> Outcome {
        let audit = format!("resources audit --web http://{}/ ", self.page);
        let example = example.replace("resources audit ", &audit);
        let example =
            DASHBOARD_ADDRESSES.iter().fold(example, |text, page| text.replace(page, &self.page));
        // Shrink the fleet, which would starve the other tests of CPU.
        let example =
            example.replace("--hosts 200", "--hosts 5").replace("--hosts 500", "--hosts 5");
        let program = Path::new(env!("CARGO_BIN_EXE_resources")).parent().expect("a folder");
        let path = std::env::var("PATH").expect("a path");
        let mut command = Command::new("sh");
        command
            .args(["-c", &format!("exec 2>&1\n{example}")])
            .current_dir(dir)
            .env_clear()
            .envs([crate::support::NO_COLLECTORS])
            .env("PATH", format!("{}:{}:{path}", program.display(), dir.display()))
            .env("HOME", dir)
            .env("RESOURCES_BROKER_URL", shared_broker())
            .env("RESOURCES_EXCHANGE", &self.broker.exchange)
            .env("RESOURCES_LISTEN", "127.0.0.1:0")
            .env("RESOURCES_HOST", "web-1")
            .env("CHAT_URL", "https://chat.example.com/hook")
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .process_group(0)
            .kill_on_drop(true);
        let mut child = command.spawn().expect("a shell");
        let group = child.id().expect("it runs");
        let mut lines = BufReader::new(child.stdout.take().expect("piped")).lines();
        let (mut is_ready, mut output) = (false, String::new());
        while let Some(line) = lines.next_line().await.expect("UTF-8") {
            if !is_ready && READY.iter().any(|begin| line.starts_with(begin)) {
                is_ready = true;
                let stop = format!("kill -s TERM -- -{group}");
                Command::new("sh").args(["-c", &stop]).status().await.expect("a shell");
            }
            output += &format!("{line}\n");
        }
        let status = child.wait().await.expect("it can be waited for");
        Outcome { code: (!is_ready).then(|| status.code().unwrap_or(-1)), output }
    }
}

/// A directory with the files that examples name.
fn dir_with_files() -> tempfile::TempDir {
    let dir = tempfile::tempdir().expect("a folder");
    let write = |name: &str, text: &str| {
        fs::write(dir.path().join(name), text).expect("a file");
    };
    write("rules.toml", "[reaction.chat]\ntype = \"log\"\n[[route]]\nto = [\"chat\"]\n");
    write(".curlrc", "silent\nwrite-out = \"\\nstatus %{http_code}\\n\"\n");
    for program in ["call-pager.sh", "notify-send"] {
        write(program, "#!/bin/sh\n");
        let path = dir.path().join(program);
        fs::set_permissions(path, fs::Permissions::from_mode(0o755)).expect("its owner");
    }
    dir
}

/// Runs a page's examples in order, as they may depend on each other.
async fn try_page(stage: &Stage, name: &str, page: &str) {
    let dir = dir_with_files();
    for example in examples(page) {
        let Outcome { code, output } = in_time(example, stage.run(example, dir.path())).await;
        // Exit code 1 can be correct, for example if nobody listens or no messages were rejected.
        assert!(matches!(code, None | Some(0 | 1)), "{name}: {example}\n{output}");
        let is_refused = ["status 400", "status 405"].iter().any(|one| output.contains(one));
        assert!(!is_refused, "{name}: {example}\n{output}");
    }
    let mut status_file = String::new();
    for rules in blocks(page, "toml") {
        // Only parse checks files, because their targets are other people's servers.
        if rules.starts_with("[check.") && rules.contains("\nurl = ") {
            assert!(
                ChecksFile.parse(name, rules).is_ok_and(|all| !all.is_empty()),
                "{name}: {rules}"
            );
            continue;
        }
        if rules.contains("\nnote = ") {
            resources_analyzer::Hosts::parse(name, rules).expect("labels and notes of hosts");
            continue;
        }
        if name.ends_with("status-page.md") {
            status_file += &format!("{rules}\n");
            assert!(resources_status::render_any(&status_file), "{name}: {rules}");
            continue;
        }
        fs::write(dir.path().join("example.toml"), rules).expect("a file");
        let check = "resources observer check example.toml";
        let Outcome { code, output } = in_time(check, stage.run(check, dir.path())).await;
        assert_eq!(code, Some(0), "{name}: {rules}\n{output}");
    }
}

#[tokio::test]
async fn no_example_of_the_documentation_is_refused() {
    let broker = Broker::new();
    let mut installation = Running::start(&broker.with(&[
        "up",
        "--listen",
        "127.0.0.1:0",
        "--host",
        "web-1",
        "--state",
        "memory",
    ]));
    let line = installation.line().await;
    let page = line.strip_prefix("Open http://").and_then(|rest| rest.strip_suffix('/'));
    let page = page.unwrap_or_else(|| panic!("{line}")).to_owned();
    let stage = Stage { broker, page };

    let pages = pages();
    let count: usize = pages.iter().map(|(_, page)| examples(page).len()).sum();
    assert!(count > 30, "only {count} examples were found");
    join_all(pages.iter().map(|(name, page)| try_page(&stage, name, page))).await;
    assert_eq!(installation.terminate().await.0.code(), Some(0));
}

#[test]
fn the_images_and_workflows_use_the_version_of_rust_that_is_tested() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the workspace");
    for file in ["Dockerfile", ".github/workflows/ci.yml", ".github/workflows/release.yml"] {
        let text = fs::read_to_string(root.join(file)).expect("a file");
        let markers = [" rust:", "toolchain install ", "rustup default ", "cargo +"];
        let rests = markers.iter().flat_map(|marker| text.split(marker).skip(1));
        let versions: Vec<_> =
            rests.filter_map(|rest| rest.split(['-', ' ', '\n']).next()).collect();
        let is_tested = |version: &&str| *version == env!("CARGO_PKG_RUST_VERSION");
        assert!(!versions.is_empty() && versions.iter().all(is_tested), "{file}: {versions:?}");
    }
}
