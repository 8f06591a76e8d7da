//! Packs the shared libraries that the tracker, inspector and checker need in a container image.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::process::Output;

use resources_core::service::Failure;
use tokio::process::Command;

/// Returns a compressed tar archive of the libraries that `programs` use, at their paths on this
/// host. The result is empty if they use none.
pub(super) async fn libraries(
    programs: impl Iterator<Item = &PathBuf>,
) -> Result<Vec<u8>, Failure> {
    let mut files = BTreeSet::new();
    for program in programs {
        // Ignore the exit code of `ldd`. It fails for a static program, which needs no libraries,
        // and for a program built for another processor. If a library is missing as a result, the
        // installer notices, because it tests the image on its host.
        files.extend(paths(&run("ldd", &[&program.to_string_lossy()]).await?.stdout));
    }
    if files.is_empty() {
        return Ok(Vec::new());
    }
    let names: Vec<_> = files
        .iter()
        .map(|path| path.strip_prefix("/").unwrap_or(path).to_string_lossy().into_owned())
        .collect();
    let options =
        ["--create", "--gzip", "--dereference", "--owner=0", "--group=0", "-C", "/", "--"];
    let names = names.iter().map(String::as_str);
    let output = run("tar", &options.into_iter().chain(names).collect::<Vec<_>>()).await?;
    if !output.status.success() {
        let reason = String::from_utf8_lossy(&output.stderr);
        return Err(failure!("tar failed: {}", reason.trim()));
    }
    Ok(output.stdout)
}

/// Extracts the paths from the output of `ldd`. A line is `libm.so.6 => /lib/libm.so.6 (0x…)`, or
/// has no arrow for the loader.
fn paths(listed: &[u8]) -> Vec<PathBuf> {
    let listed = String::from_utf8_lossy(listed);
    let path = |line: &str| {
        let line = line.rsplit_once("=> ").map_or(line, |(_, path)| path).trim();
        let path = line.split(" (").next()?;
        path.starts_with('/').then(|| PathBuf::from(path))
    };
    listed.lines().filter_map(path).collect()
}

async fn run(program: &str, arguments: &[&str]) -> Result<Output, Failure> {
    let output = Command::new(program).args(arguments).output().await;
    output.map_err(|error| failure!("cannot run {program}: {error}"))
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
        assert_eq!(paths(listed), expected.map(PathBuf::from));
    }
}
