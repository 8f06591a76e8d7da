//! Tells the compiler which directory has the dashboard to embed in the server.
//!
//! That is normally `static/dist`, where `make` builds it. If that is empty in a release build, as
//! after `cargo install --git`, this script builds the dashboard itself.

use std::env;
use std::fs;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::process::Command;

/// The directories from which the dashboard is built. It contains the manual.
const SOURCES: [&str; 2] = ["static", "docs"];

/// The directories in them that the build does not read.
const NOT_SOURCES: [&str; 3] = ["dist", "e2e", "node_modules"];

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    match dashboard_dir() {
        Ok(dir) => println!("cargo::rustc-env=RESOURCES_PAGE={}", dir.display()),
        Err(error) => {
            let error = format!("cannot build the dashboard: {error}");
            error.lines().for_each(|line| println!("cargo::error={line}"));
        }
    }
}

/// The directory with the built dashboard. It is empty only if Node.js is not installed.
fn dashboard_dir() -> io::Result<PathBuf> {
    let variable = |name| env::var(name).map_err(io::Error::other);
    let root = Path::new(&variable("CARGO_MANIFEST_DIR")?).join("..");
    let prebuilt = root.join("static/dist");
    // Debug builds read the dashboard at run time, so a change to it needs no rebuild.
    if variable("PROFILE")? != "release" {
        return Ok(prebuilt);
    }
    println!("cargo::rerun-if-changed={}", prebuilt.display());
    if prebuilt.join("index.html").exists() {
        return Ok(prebuilt);
    }
    // Build in a copy, as the sources may be read-only.
    let copy = Path::new(&variable("OUT_DIR")?).join("page");
    let dist = copy.join("static/dist");
    remove(&copy)?;
    fs::create_dir_all(&dist)?;
    match Command::new("node").arg("--version").output() {
        Err(error) if error.kind() == ErrorKind::NotFound => println!(
            "cargo::warning=built without the dashboard, as Node.js is not installed; install it, \
             and run `make page` or `cargo install --force`"
        ),
        _ => build(&root, &copy)?,
    }
    Ok(dist)
}

/// Copies the dashboard's sources from `root` to `to`, and builds them there.
fn build(root: &Path, to: &Path) -> io::Result<()> {
    for name in SOURCES {
        copy_dir(&root.join(name), &to.join(name)).map_err(|error| {
            io::Error::other(format!("cannot copy {name}/ to {}: {error}", to.display()))
        })?;
    }
    let dir = to.join("static");
    // Use few retries, so that a build without a network fails quickly. `--engine-strict` names a
    // Node.js that is too old, with which the build would fail for an obscure reason.
    let retries = "--fetch-retries=1 --fetch-retry-mintimeout=1000";
    npm(&dir, &format!("ci --include=dev --engine-strict {retries}"))?;
    npm(&dir, "run build")?;
    remove(&dir.join("node_modules"))
}

fn copy_dir(from: &Path, to: &Path) -> io::Result<()> {
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        if NOT_SOURCES.iter().any(|name| entry.file_name() == *name) {
            continue;
        }
        let (from, to) = (entry.path(), to.join(entry.file_name()));
        println!("cargo::rerun-if-changed={}", from.display());
        if from.is_dir() { copy_dir(&from, &to) } else { fs::copy(from, to).map(drop) }?;
    }
    Ok(())
}

fn remove(dir: &Path) -> io::Result<()> {
    if dir.exists() { fs::remove_dir_all(dir) } else { Ok(()) }
}

/// Runs npm in `dir`. The error has all that npm wrote about the failure.
fn npm(dir: &Path, arguments: &str) -> io::Result<()> {
    let program = if cfg!(windows) { "npm.cmd" } else { "npm" };
    let output = Command::new(program).args(arguments.split(' ')).current_dir(dir).output();
    let output = output.map_err(|error| {
        io::Error::other(format!("cannot run npm: {error}; install it beside Node.js"))
    })?;
    if output.status.success() {
        return Ok(());
    }
    let text = String::from_utf8_lossy(&output.stderr);
    Err(io::Error::other(format!("`npm {arguments}` failed ({}):\n{text}", output.status)))
}
