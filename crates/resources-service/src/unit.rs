//! Reads the settings of one of our services from systemd, so that commands such as `--check` and
//! `resources doctor` see what the service sees.

mod syntax;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{fmt, fs, io};

use resources_model::glob::Glob;
use resources_model::text::clean;

use super::Failure;

/// The properties to request from systemd. It does not show `LoadCredential=`, so that is read from
/// the unit's files.
const PROPERTIES: &str = "LoadState,MainPID,FragmentPath,DropInPaths,Environment,EnvironmentFiles,\
                          UnsetEnvironment,ExecStart";

/// The environment variable that marks a process which [`Unit::adopt`] started.
const ADOPTED: &str = "RESOURCES_SETTINGS_OF";

/// The `PATH` of a service.
const SYSTEMD_PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/// A systemd service, with the settings that it starts with.
#[derive(Clone, Default)]
pub struct Unit {
    /// The unit's name, including `.service`.
    name: String,
    program: PathBuf,
    /// The id of the main process; `None` if the service is not running.
    process: Option<u32>,
    files: Vec<PathBuf>,
    variables: BTreeMap<String, String>,
    /// The source file of each credential, by name. A *credential* is a file that systemd copies
    /// for the service (`LoadCredential=`).
    credentials: BTreeMap<String, PathBuf>,
}

/// Omits the environment variables, which contain secrets.
impl fmt::Debug for Unit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Unit").field("name", &self.name).finish_non_exhaustive()
    }
}

impl Unit {
    /// Asks systemd about `service`, such as `resources-web`. Returns `None` if systemd or the unit
    /// does not exist.
    ///
    /// # Errors
    /// If systemd does not respond, or a file of the unit cannot be read, as happens without root.
    pub fn read(service: &str) -> Result<Option<Self>, Failure> {
        if !Path::new("/run/systemd/system").is_dir() {
            return Ok(None);
        }
        let name = format!("{}.service", service.trim_end_matches(".service"));
        let cannot = |reason: &dyn fmt::Display| {
            Failure::failed(format_args!("cannot ask systemd for {name}: {reason}"))
        };
        let output = Command::new("systemctl").args(["show", "-p", PROPERTIES, &name]).output();
        let output = match output {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            output => output.map_err(|error| cannot(&error))?,
        };
        if !output.status.success() {
            return Err(cannot(&String::from_utf8_lossy(&output.stderr).trim()));
        }
        Self::from_properties(&name, &String::from_utf8_lossy(&output.stdout))
    }

    /// Builds the unit `name` from `shown`, the output of `systemctl show`, and the files that it
    /// names.
    ///
    /// # Errors
    /// When one of these files cannot be read.
    #[doc(hidden)]
    pub fn from_properties(name: &str, shown: &str) -> Result<Option<Self>, Failure> {
        let all = |key: &'static str| {
            shown.lines().filter_map(move |line| line.strip_prefix(key)?.strip_prefix('='))
        };
        let one = |key| all(key).next().unwrap_or_default();
        if one("LoadState") != "loaded" {
            return Ok(None);
        }
        let process = one("MainPID").parse().ok().filter(|pid| *pid != 0);
        let mut unit = Self { name: name.to_owned(), process, ..Self::default() };
        unit.files.push(one("FragmentPath").into());
        unit.files.extend(syntax::words(one("DropInPaths")).into_iter().map(PathBuf::from));
        for file in &unit.files {
            syntax::add_credentials(&read_file(file)?.unwrap_or_default(), &mut unit.credentials);
        }
        unit.set_variables(syntax::words(one("Environment")).iter().map(String::as_str));
        for listed in all("EnvironmentFiles") {
            let pattern = listed.rsplit_once(" (ignore_errors=").map_or(listed, |(path, _)| path);
            for file in matching(Path::new(pattern)) {
                if let Some(text) = read_file(&file)? {
                    unit.variables.extend(syntax::environment_file(&text));
                    unit.files.push(file);
                }
            }
        }
        for unset in syntax::words(one("UnsetEnvironment")) {
            unit.variables
                .retain(|name, value| ![name, &format!("{name}={value}")].contains(&&unset));
        }
        let line = syntax::command_line(one("ExecStart"), &unit.variables);
        let service = name.trim_end_matches(".service");
        // A wrapper such as `nice` may start our program.
        let program = line.iter().find(|word| word.ends_with(service));
        unit.program = program.map_or(service, String::as_str).into();
        unit.variables.extend(syntax::flags_as_variables(&line));
        Ok(Some(unit))
    }

    fn set_variables<'a>(&mut self, assignments: impl Iterator<Item = &'a str>) {
        let pairs = assignments.filter_map(|assignment| assignment.split_once('='));
        self.variables.extend(pairs.map(|(name, value)| (name.to_owned(), value.to_owned())));
    }

    /// The name, such as `resources-web.service`.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The program that the unit starts.
    #[must_use]
    pub fn program(&self) -> &Path {
        &self.program
    }

    /// The unit file, its drop-ins, and those of its environment files that exist.
    #[must_use]
    pub fn files(&self) -> &[PathBuf] {
        &self.files
    }

    /// The value of an environment variable, or of the equivalent flag in `ExecStart=`. An empty
    /// value counts as not set.
    #[must_use]
    pub fn variable(&self, name: &str) -> Option<&str> {
        self.variables.get(name).map(|value| clean(value)).filter(|value| !value.is_empty())
    }

    /// The file that an environment variable names. For a systemd credential this is the original
    /// file, because the copy exists only while the service runs.
    #[must_use]
    pub fn path(&self, variable: &str) -> Option<PathBuf> {
        // A service's working directory is `/`.
        let path = Path::new("/").join(self.variable(variable)?);
        Some(self.credential_source(&path).map_or_else(|| path.clone(), Path::to_owned))
    }

    fn credential_source(&self, path: &Path) -> Option<&Path> {
        let name = path.strip_prefix(Path::new("/run/credentials").join(&self.name)).ok()?;
        self.credentials.get(name.to_str()?).map(PathBuf::as_path)
    }

    /// The unit with the settings of its running process, which differ after an edit without a
    /// restart. Returns `None` if the service is not running, or its process cannot be inspected.
    #[must_use]
    pub fn running(&self) -> Option<Self> {
        let read = |part: &str| {
            let bytes = fs::read(format!("/proc/{}/{part}", self.process?)).ok()?;
            let text = String::from_utf8_lossy(&bytes);
            Some(text.split_terminator('\0').map(str::to_owned).collect::<Vec<_>>())
        };
        let mut running = Self { variables: BTreeMap::new(), ..self.clone() };
        running.set_variables(read("environ")?.iter().map(String::as_str));
        running.variables.extend(syntax::flags_as_variables(&read("cmdline")?));
        Some(running)
    }

    /// The names of the variables that were changed since the service started.
    #[must_use]
    pub fn changed_since_start(&self) -> Vec<String> {
        let Some(running) = self.running() else { return Vec::new() };
        // A variable that the process has and the unit lacks was removed from the unit, or was
        // added by systemd. To exclude systemd's, count only `RESOURCES_` variables.
        let removed = running.variables.keys().filter(|name| {
            name.starts_with("RESOURCES_") && !self.variables.contains_key(name.as_str())
        });
        let names = self.variables.keys().chain(removed);
        names.filter(|name| self.variable(name) != running.variable(name)).cloned().collect()
    }

    /// Checks that the running service can read `file`. The caller cannot simply try to read it,
    /// because the caller is usually root.
    ///
    /// # Errors
    /// If the service lacks a permission, or its sandbox hides the file.
    pub fn check_readable(&self, file: &Path) -> Result<(), Failure> {
        let is_copied = self.credentials.values().any(|source| source == file);
        if !is_copied && self.process.is_some_and(|process| is_unreadable_for(process, file)) {
            return Err(Failure::settings(format_args!(
                "{} cannot read {}; make it readable for the service and keep it out of /home, \
                 /root and /tmp, or hand it over with LoadCredential=",
                self.name,
                file.display()
            )));
        }
        Ok(())
    }

    /// Makes the current command use the environment of `service`, in order to check the service's
    /// settings. It replaces this process with a new one that runs the same command in that
    /// environment. The new process calls this function again, and there it returns the unit. On a
    /// host without the unit it returns `None`.
    ///
    /// Set `has_explicit_file` if the user named a file to check. The user's environment is then
    /// kept, and the service's variables are only added to it, to supply secrets.
    ///
    /// # Errors
    /// If the service's settings are needed and cannot be read, as happens without root.
    pub fn adopt(service: &str, has_explicit_file: bool) -> Result<Option<Self>, Failure> {
        let unit = match Self::read(service) {
            Err(_) if has_explicit_file => None,
            unit => unit?,
        };
        let Some(unit) = unit else { return Ok(None) };
        if std::env::var_os(ADOPTED).is_some() {
            return Ok(Some(unit));
        }
        let mut command = Command::new(std::env::current_exe().map_err(Failure::failed)?);
        command.args(std::env::args_os().skip(1));
        if has_explicit_file {
            let is_added = |name: &str| {
                std::env::var_os(name).is_none() && !name.starts_with("RESOURCES_BROKER_")
            };
            command.envs(unit.environment().filter(|(name, _)| is_added(name)));
        } else {
            // If the user gave the broker's URL as a flag, leave out the service's variables for
            // it, because they would conflict with the flag.
            let is_url =
                |word: std::ffi::OsString| word.to_string_lossy().starts_with("--broker-url");
            let has_url = std::env::args_os().any(is_url);
            if let Some(file) = unit.path("RESOURCES_BROKER_URL_FILE").filter(|_| !has_url) {
                read_file(&file)?;
            }
            let is_added = |name: &str| !has_url || !name.starts_with("RESOURCES_BROKER_URL");
            command.env_clear().env("PATH", SYSTEMD_PATH).current_dir("/");
            command.envs(unit.environment().filter(|(name, _)| is_added(name)));
        }
        let error = replace_process(command.env(ADOPTED, &unit.name));
        Err(Failure::failed(format_args!("cannot run with the settings of {}: {error}", unit.name)))
    }

    /// The environment for a process outside the service. Paths of credentials are replaced with
    /// their originals.
    fn environment(&self) -> impl Iterator<Item = (&str, &std::ffi::OsStr)> {
        self.variables.iter().map(|(name, value)| {
            let source = self.credential_source(Path::new(value));
            (name.as_str(), source.map_or(value.as_ref(), Path::as_os_str))
        })
    }
}

#[cfg(unix)]
fn replace_process(command: &mut Command) -> io::Error {
    std::os::unix::process::CommandExt::exec(command)
}

#[cfg(not(unix))]
fn replace_process(_command: &mut Command) -> io::Error {
    io::ErrorKind::Unsupported.into()
}

/// Whether `process` is certainly unable to read `file`, which the current process can see.
#[cfg(target_os = "linux")]
fn is_unreadable_for(process: u32, file: &Path) -> bool {
    use std::os::unix::fs::MetadataExt as _;

    let status = fs::read_to_string(format!("/proc/{process}/status")).unwrap_or_default();
    let ids = |key: &str| -> Vec<u32> {
        let line = status.lines().find_map(|line| line.strip_prefix(key)).unwrap_or_default();
        line.split_whitespace().filter_map(|id| id.parse().ok()).collect()
    };
    let (users, groups) = (ids("Uid:"), [ids("Gid:"), ids("Groups:")].concat());
    // This is the file system as the process's sandbox shows it.
    let root = format!("/proc/{process}/root");
    let (Ok(file), Ok(_)) = (file.canonicalize(), fs::metadata(&root)) else { return false };
    file.ancestors().any(|part| {
        let seen = format!("{root}{}", part.display());
        let Ok(found) = fs::metadata(&seen) else { return true };
        let permissions = match found.mode() {
            mode if users.contains(&found.uid()) => mode >> 6,
            mode if groups.contains(&found.gid()) => mode >> 3,
            mode => mode,
        };
        let needed = if found.is_dir() { 0o1 } else { 0o4 };
        // An access control list may grant more than the mode does; systemd uses one for
        // credentials. So a file that has such a list is not certainly unreadable.
        let list = rustix::fs::getxattr(&*seen, "system.posix_acl_access", &mut [0_u8; 0][..]);
        permissions & needed == 0 && list.is_err() && !users.contains(&0)
    })
}

#[cfg(not(target_os = "linux"))]
fn is_unreadable_for(_process: u32, _file: &Path) -> bool {
    false
}

/// The text of a file; `None` when it does not exist.
fn read_file(path: &Path) -> Result<Option<String>, Failure> {
    let name = path.display();
    match fs::read(path) {
        Ok(bytes) => Ok(Some(String::from_utf8_lossy(&bytes).into_owned())),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) if error.kind() == io::ErrorKind::PermissionDenied => {
            Err(Failure::settings(format_args!("run as root: only root can read {name}")))
        }
        Err(error) => Err(Failure::settings(format_args!("cannot read {name}: {error}"))),
    }
}

/// Expands the wildcards in the path of an `EnvironmentFile=`, in systemd's order.
fn matching(pattern: &Path) -> Vec<PathBuf> {
    let name = pattern.file_name().unwrap_or_default().to_string_lossy();
    let glob = name.contains(['*', '?', '[']).then(|| Glob::new(&name).ok()).flatten();
    let (Some(glob), Some(dir)) = (glob, pattern.parent()) else {
        return vec![pattern.to_owned()];
    };
    let entries = fs::read_dir(dir).into_iter().flatten();
    let entries =
        entries.flatten().filter(|entry| glob.matches(&entry.file_name().to_string_lossy()));
    let mut files: Vec<_> = entries.map(|entry| entry.path()).collect();
    files.sort();
    files
}

/// Runs every parser of systemd's syntax on `text`. For fuzzing only; may change at any time.
#[cfg(any(test, fuzzing))]
pub fn fuzz_unit_syntax(text: &str) {
    let variables = syntax::environment_file(text).into_iter().collect();
    syntax::add_credentials(text, &mut BTreeMap::new());
    syntax::flags_as_variables(&syntax::words(text));
    syntax::command_line(&format!("argv[]={text} ; ignore_errors="), &variables);
}

#[cfg(test)]
mod tests;
