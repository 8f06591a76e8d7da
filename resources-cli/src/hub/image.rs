//! The files of a container image for the tracker: the programs and the libraries that they need, so
//! that no registry has to be reached.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use resources_core::service::Failure;
use tokio::process::Command;

/// A compressed archive of a file system with `programs` at their paths on this machine.
pub(super) async fn archive(programs: impl Iterator<Item = &Path>) -> Result<Vec<u8>, Failure> {
    let mut files = BTreeSet::new();
    for program in programs {
        files.insert(program.to_owned());
        files.extend(libraries(&run("ldd", &[&program.to_string_lossy()]).await?));
    }
    let names: Vec<_> = files
        .iter()
        .map(|path| path.strip_prefix("/").unwrap_or(path).to_string_lossy().into_owned())
        .collect();
    let options =
        ["--create", "--gzip", "--dereference", "--owner=0", "--group=0", "-C", "/", "--"];
    let names = names.iter().map(String::as_str);
    run("tar", &options.into_iter().chain(names).collect::<Vec<_>>()).await
}

/// The paths in what `ldd` prints: `libm.so.6 => /lib/libm.so.6 (0x…)`, and the loader without an arrow.
fn libraries(listed: &[u8]) -> Vec<PathBuf> {
    let listed = String::from_utf8_lossy(listed);
    let path = |line: &str| {
        let line = line.rsplit_once("=> ").map_or(line, |(_, path)| path).trim();
        let path = line.split(" (").next()?;
        path.starts_with('/').then(|| PathBuf::from(path))
    };
    listed.lines().filter_map(path).collect()
}

async fn run(program: &str, arguments: &[&str]) -> Result<Vec<u8>, Failure> {
    let output = Command::new(program).args(arguments).output().await;
    let output =
        output.map_err(|error| Failure::failed(format_args!("cannot run {program}: {error}")))?;
    if output.status.success() {
        Ok(output.stdout)
    } else {
        let reason = String::from_utf8_lossy(&output.stderr);
        Err(Failure::failed(format_args!("{program} failed: {}", reason.trim())))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn libraries_and_the_loader_are_found() {
        let listed = b"\tlinux-vdso.so.1 (0x00007ffd)\n\
            \tlibc.so.6 => /lib/x86_64-linux-gnu/libc.so.6 (0x00007f11)\n\
            \t/lib64/ld-linux-x86-64.so.2 (0x00007f12)\n";
        let expected = ["/lib/x86_64-linux-gnu/libc.so.6", "/lib64/ld-linux-x86-64.so.2"];
        assert_eq!(libraries(listed), expected.map(PathBuf::from));
    }
}
