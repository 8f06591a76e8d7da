//! Tells the compiler which directory has the dashboard to embed in the server.
//!
//! That is normally `static/dist`, where `make` builds it. If that is empty in a release build, as
//! after `cargo install --git`, this script builds the dashboard itself.

use std::env;
use std::error::Error;
use std::fs;
use std::io;
use std::path::Path;
use std::process::Command;

/// The directories in `static` that are not sources of the dashboard.
const NOT_SOURCES: [&str; 3] = ["dist", "e2e", "node_modules"];

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo:rerun-if-changed=build.rs");
    let sources = Path::new(&env::var("CARGO_MANIFEST_DIR")?).join("../static");
    let mut dist = sources.join("dist");
    // Debug builds read the dashboard at run time, so a change to it needs no rebuild.
    if env::var("PROFILE")? == "release" {
        println!("cargo:rerun-if-changed={}", dist.display());
        if !dist.join("index.html").exists() {
            // Build outside `static`, which may be read-only.
            let dir = Path::new(&env::var("OUT_DIR")?).join("page");
            dist = dir.join("dist");
            remove(&dir)?;
            if let Err(reason) = build(&sources, &dir) {
                println!(
                    "cargo:warning=built without the dashboard, which needs Node.js: {reason}"
                );
                remove(&dist)?;
            }
            remove(&dir.join("node_modules"))?;
            fs::create_dir_all(&dist)?;
        }
    }
    println!("cargo:rustc-env=RESOURCES_PAGE={}", dist.display());
    Ok(())
}

/// Copies the dashboard's sources to `dir`, and builds them there into `dist`.
fn build(sources: &Path, dir: &Path) -> Result<(), String> {
    let cannot_copy = |error| format!("cannot copy {}: {error}", sources.display());
    fs::create_dir_all(dir).map_err(cannot_copy)?;
    for entry in fs::read_dir(sources).map_err(cannot_copy)? {
        let entry = entry.map_err(cannot_copy)?;
        if !NOT_SOURCES.iter().any(|name| entry.file_name() == *name) {
            println!("cargo:rerun-if-changed={}", entry.path().display());
            copy(&entry.path(), &dir.join(entry.file_name())).map_err(cannot_copy)?;
        }
    }
    // Use few retries, so that a build without a network fails quickly.
    npm(dir, &["ci", "--include=dev", "--fetch-retries=1", "--fetch-retry-mintimeout=1000"])?;
    npm(dir, &["run", "build"])
}

fn copy(from: &Path, to: &Path) -> io::Result<()> {
    if !from.is_dir() {
        return fs::copy(from, to).map(drop);
    }
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        copy(&entry.path(), &to.join(entry.file_name()))?;
    }
    Ok(())
}

fn remove(dir: &Path) -> io::Result<()> {
    if dir.exists() { fs::remove_dir_all(dir) } else { Ok(()) }
}

/// Runs npm in `dir`. The error is one line, as a Cargo warning must be.
fn npm(dir: &Path, arguments: &[&str]) -> Result<(), String> {
    let program = if cfg!(windows) { "npm.cmd" } else { "npm" };
    let output = Command::new(program)
        .args(arguments)
        .current_dir(dir)
        .output()
        .map_err(|error| format!("cannot run npm: {error}"))?;
    if output.status.success() {
        return Ok(());
    }
    let text = String::from_utf8_lossy(&output.stderr);
    let is_reason = |line: &&str| !line.trim().is_empty() && !line.starts_with("npm warn");
    let reason = text.lines().find(is_reason).unwrap_or("no reason given");
    Err(format!("`npm {}` failed: {reason}", arguments.join(" ")))
}
