//! Gives jobs access to the host's files, its programs, and their stored state.

use std::fs::{self};
use std::io::{self};
use std::path::{Path, PathBuf};

use resources_service::private;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::program::Program;

/// A job's view of the host. Jobs pass paths as the host sees them, and with `--host-root` these
/// are looked up below that directory.
#[derive(Debug, Clone)]
pub(crate) struct Host {
    root: PathBuf,
    /// The directories in `PATH`. They are not looked up below `--host-root`: an inspector in a
    /// container runs the container's programs, because the host's programs would not find their
    /// libraries there.
    programs: Vec<PathBuf>,
    state: Option<PathBuf>,
}

impl Host {
    pub(crate) fn new(root: Option<&Path>, state: Option<&Path>) -> Self {
        let path = std::env::var_os("PATH").unwrap_or_else(|| "/usr/sbin:/usr/bin".into());
        Self {
            root: root.unwrap_or(Path::new("/")).to_owned(),
            programs: std::env::split_paths(&path).filter(|it| it.is_absolute()).collect(),
            state: state.map(Path::to_owned),
        }
    }

    /// The path at which the inspector sees the host's `path`.
    pub(crate) fn path(&self, path: &str) -> PathBuf {
        self.root.join(path.trim_start_matches('/'))
    }

    /// Reads a small file, and trims the whitespace around its text.
    pub(crate) fn text(&self, path: &str) -> Option<String> {
        Some(String::from_utf8_lossy(fs::read(self.path(path)).ok()?.trim_ascii()).into_owned())
    }

    /// The sorted names in a directory; empty if it cannot be read.
    pub(crate) fn names(&self, dir: &str) -> Vec<String> {
        let entries = fs::read_dir(self.path(dir)).into_iter().flatten().flatten();
        let mut names: Vec<_> =
            entries.filter_map(|it| it.file_name().into_string().ok()).collect();
        names.sort();
        names
    }

    /// The id of a group that is given by name or number.
    pub(crate) fn group(&self, name: &str) -> Option<u32> {
        let groups = self.text("/etc/group").unwrap_or_default();
        let id = groups
            .lines()
            .find_map(|line| line.strip_prefix(name)?.strip_prefix(':')?.split(':').nth(1));
        id.unwrap_or(name).parse().ok()
    }

    /// The program `name`, if it is installed.
    pub(crate) fn program(&self, name: &str) -> Option<Program> {
        let mut paths = self.programs.iter().map(|dir| dir.join(name));
        paths.find(|path| path.is_file()).map(Program::new)
    }

    /// Loads the state that the job `kind` has stored. An unusable file is logged and ignored.
    pub(crate) fn load<T: DeserializeOwned>(&self, kind: &str) -> Option<T> {
        let path = self.state.as_ref()?.join(format!("{kind}.json"));
        match private::read(&path).and_then(|bytes| Ok(serde_json::from_slice(&bytes)?)) {
            Ok(state) => Some(state),
            Err(error) if error.kind() == io::ErrorKind::NotFound => None,
            Err(error) => {
                tracing::warn!("cannot read {}: {error}; beginning without it", path.display());
                None
            }
        }
    }

    /// Stores `state` for the next start of the job `kind`. A failure is logged.
    pub(crate) fn store(&self, kind: &str, state: &impl Serialize) {
        let Some(dir) = &self.state else { return };
        let path = dir.join(format!("{kind}.json"));
        let json = serde_json::to_vec(state).map_err(Into::into);
        let stored = json.and_then(|json| private::write(&path, &json));
        if let Err(error) = stored {
            tracing::warn!("cannot write {}: {error}; a restart forgets it", path.display());
        }
    }

    /// A fake host with only the given files, as pairs of path and text. The files in `/bin` are
    /// its programs.
    #[cfg(test)]
    pub(crate) fn with_files(files: &[(&str, &str)]) -> (tempfile::TempDir, Self) {
        let dir = tempfile::tempdir().unwrap();
        let root = dir.path().to_owned();
        let host = Self { programs: vec![root.join("bin")], state: Some(root.clone()), root };
        files.iter().for_each(|(path, text)| host.write(path, text));
        (dir, host)
    }

    /// Writes a file on a fake host from [`with_files`](Self::with_files).
    #[cfg(test)]
    pub(crate) fn write(&self, path: &str, text: &str) {
        let target = self.path(path);
        fs::create_dir_all(target.parent().unwrap()).unwrap();
        if !path.starts_with("/bin/") {
            return fs::write(target, text).unwrap();
        }
        // Write the program from a shell. If this process had the file open for writing, a child
        // process of another test could inherit the descriptor, and executing the file would then
        // fail.
        let script = r#"printf %s "$1" > "$0" && chmod 755 "$0""#;
        let mut shell = std::process::Command::new("sh");
        assert!(shell.args(["-c", script]).arg(target).arg(text).status().unwrap().success());
    }
}
