//! Defines the settings of signing in and of HTTPS, and finds the users file.
//!
//! A wrong path to that file must not open the server again. So this module also detects
//! typos in the path, and locates the *records*: the files in which `access/gate` notes that the
//! server had users.

use std::path::{Path, PathBuf};

use clap::{Args, ValueEnum};
use resources_accounts::{FILE_NAME, LoginMarker, Users};
use resources_core::service::{Failure, file_parser};
use resources_history::Location;

use super::history::{in_state_dir, service_dir, state_dir};

/// The state directory of `deploy/resources-web.service`.
const SERVICE_STATE_DIR: &str = "/var/lib/resources-web";

/// The name of the file in which a server records that it had users. Purging the package keeps it.
const RECORD: &str = "login-required";

/// What a server does while it has no user.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, ValueEnum)]
pub enum LoginMode {
    /// Serve the account that runs the server. As a service, let visitors on this host look.
    #[default]
    Auto,
    /// Serve nobody.
    Required,
    /// Serve everyone as an operator.
    Optional,
}

/// How the server is run, which decides who its local visitors are.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum RunsAs {
    /// Under the account of a person, who is its owner.
    #[default]
    Person,
    /// Under an account that no person uses.
    Service,
    /// In a container whose published address is known.
    Container,
}

/// Settings of signing in as given on the command line or in the environment.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Sign-in")]
pub struct LoginArgs {
    /// The database of users, access links and API tokens, which `resources user` manages; created
    /// if it does not exist.
    ///
    /// By default `users.sqlite` in systemd's STATE_DIRECTORY, or otherwise next to the history
    /// file. Without such a file, the server cannot have users.
    #[arg(long, value_name = "PATH", env = "RESOURCES_USERS", value_parser = file_parser())]
    pub users: Option<PathBuf>,

    /// Who may open the dashboard while no user exists. Once a user exists, everyone has to sign
    /// in, and a server that loses its users serves nobody.
    #[arg(
        long,
        value_name = "MODE",
        env = "RESOURCES_LOGIN",
        default_value = "auto",
        ignore_case = true
    )]
    pub login: LoginMode,

    /// Serve HTTPS with the certificate chain in this PEM file.
    ///
    /// Clients on this host may still use HTTP. A renewed certificate is loaded as soon as the
    /// certificate and key files are replaced.
    #[arg(long, value_name = "PATH", env = "RESOURCES_TLS_CERTIFICATE", requires = "tls_key")]
    pub tls_certificate: Option<PathBuf>,

    /// The certificate's private key, as a PEM file without a passphrase.
    #[arg(long, value_name = "PATH", env = "RESOURCES_TLS_KEY", requires = "tls_certificate")]
    pub tls_key: Option<PathBuf>,
}

/// The paths of the certificate and its key.
#[derive(Debug, Clone)]
pub(crate) struct TlsPaths {
    pub(crate) certificate: PathBuf,
    pub(crate) key: PathBuf,
}

/// The evidence that a server had users.
#[derive(Debug, Clone, Default)]
pub(crate) struct LoginRecords {
    /// The files in which the server records where its users were. Their paths do not depend on
    /// `--users`, so they are found even when that is wrong.
    pub(crate) files: Vec<PathBuf>,
    /// Whether the server needs a record that is named after its port, but has no state directory
    /// to put it in.
    pub(crate) lacks_dir: bool,
    /// Where the users file would be if a shell had expanded the `~` in `--history`.
    pub(crate) meant_users: Option<PathBuf>,
}

/// How plausible the path of the users file is at startup.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum UsersPath {
    /// The default path, or a file that exists.
    Expected,
    /// `--users` names a file that does not exist: a first start, or a typo.
    New,
    /// The file does not exist, and there is a sign of a typo: its directory is missing too, or a
    /// file nearby had users.
    Mistyped,
}

/// Where a server keeps its state.
#[derive(Default)]
pub(super) struct StatePaths {
    /// The state directory that systemd or the container provides.
    service: Option<PathBuf>,
    history: Option<PathBuf>,
    /// The service's state directory, or else that of the person who runs the server.
    state: Option<PathBuf>,
    home: Option<PathBuf>,
}

impl StatePaths {
    pub(super) fn from_environment(history: Option<&Location>) -> Self {
        let history = match history {
            Some(Location::File(path)) => Some(path.clone()),
            _ => None,
        };
        let variable = |name: &str| std::env::var_os(name);
        let home = variable("HOME").map(PathBuf::from);
        Self { service: service_dir(variable), history, state: state_dir(variable), home }
    }

    /// Whether systemd or a container runs the server as a service. A person's own instance of
    /// systemd also provides a state directory, and is recognised by `MANAGERPID`.
    pub(super) fn is_service(&self) -> bool {
        self.service.is_some() && std::env::var_os("MANAGERPID").is_none()
    }

    /// The default path of the users file. A service keeps it in its state directory, so that it
    /// stays there when history is moved or turned off.
    pub(super) fn default_users(&self) -> Option<PathBuf> {
        let service_file = self.service.as_ref().map(|dir| dir.join(FILE_NAME));
        service_file.or_else(|| self.history.as_ref().map(|path| path.with_file_name(FILE_NAME)))
    }

    /// Classifies the path of the users file. Call this before anything creates directories.
    pub(super) fn classify_users_path(&self, users: Option<&Path>) -> UsersPath {
        let default = self.default_users();
        let missing = users.filter(|path| Some(*path) != default.as_deref() && !path.exists());
        let Some(users) = missing else { return UsersPath::Expected };
        let absolute = |path: &Path| std::path::absolute(path).unwrap_or_else(|_| path.to_owned());
        let users = absolute(users);
        let dir = users.parent().unwrap_or(&users);
        // A missing directory is no sign of a typo if a first start would create it for other state
        // too.
        let mut state = [&self.history, &self.service, &self.state].into_iter().flatten();
        let lacks_dir = !dir.exists() && !state.any(|given| absolute(given).starts_with(dir));
        let has_users_nearby = LoginMarker::is_required_in(dir)
            || has_or_had_users(&dir.join(FILE_NAME))
            || default.is_some_and(|default| has_or_had_users(&default));
        if (lacks_dir || has_users_nearby) && LoginMarker::of(&users) != Some(LoginMarker::Off) {
            UsersPath::Mistyped
        } else {
            UsersPath::New
        }
    }

    /// Returns where the server records that it had users. `port` is given for a server that other
    /// hosts can reach.
    pub(super) fn records(&self, port: Option<u16>) -> LoginRecords {
        if let Some(dir) = &self.service {
            return LoginRecords { files: vec![dir.join(RECORD)], ..LoginRecords::default() };
        }
        let history_record = self.history.as_ref().map(|path| path.with_added_extension(RECORD));
        // Add a second record that is named after the port. The record next to the history file is
        // not found if `--history` has a typo or names no file, and then the port is all that
        // identifies the server.
        let port = port.filter(|port| *port != 0);
        let port_record = self.state.as_ref().zip(port);
        let port_record = port_record.map(|(dir, port)| dir.join(format!("port-{port}.{RECORD}")));
        let in_home = self.history.as_ref().and_then(|path| path.strip_prefix("~").ok());
        let meant = self.home.as_ref().zip(in_home).map(|(home, path)| home.join(path));
        LoginRecords {
            files: history_record.into_iter().chain(port_record).collect(),
            lacks_dir: port.is_some() && self.state.is_none(),
            meant_users: meant.map(|history| history.with_file_name(FILE_NAME)),
        }
    }
}

/// Whether the users file at `path` has or had users. A marker file next to it normally says so.
/// Earlier versions wrote no marker, so the users file itself is checked too.
fn has_or_had_users(path: &Path) -> bool {
    let has_user = || Users::open_or_copy(path).is_ok_and(|users| users.has_user().unwrap_or(true));
    LoginMarker::of(path) == Some(LoginMarker::Required) || (path.exists() && has_user())
}

impl LoginArgs {
    /// Returns the path of the users file, if the server has one.
    pub(super) fn users(&self, paths: &StatePaths) -> Result<Option<PathBuf>, Failure> {
        self.users.as_deref().map(check_users_path).transpose()?;
        let users = self.users.clone().or_else(|| paths.default_users());
        if users.is_none() && self.login == LoginMode::Required {
            return Err(Failure::settings(
                "--login required needs a users file; name one with --users (RESOURCES_USERS)",
            ));
        }
        Ok(users)
    }

    pub(super) fn tls(&self) -> Option<TlsPaths> {
        let (certificate, key) = self.tls_certificate.clone().zip(self.tls_key.clone())?;
        Some(TlsPaths { certificate, key })
    }
}

/// Checks the value of `--users`.
///
/// # Errors
/// If the path begins with a `~` that no shell has expanded, as happens in an environment file.
pub fn check_users_path(path: &Path) -> Result<(), Failure> {
    if path.to_string_lossy().starts_with('~') {
        return Err(Failure::settings(format!(
            "--users {0}: only a shell replaces `~`; write the whole path, or ./{0} for a \
             directory of that name",
            path.display()
        )));
    }
    Ok(())
}

/// The default users file of `resources user`. It is the system service's file if the service is
/// installed on this host. Otherwise it is the file that a server would use if the current user ran
/// it with default settings.
///
/// # Errors
/// If there is no state directory.
pub fn default_users() -> Result<PathBuf, Failure> {
    let dir = Path::new(SERVICE_STATE_DIR);
    // Under systemd the directory is a symbolic link that only root can follow, so for other users
    // it would seem not to exist. Check the link itself instead. Other users then get an error,
    // rather than a users file of their own that the service would never read.
    if dir.symlink_metadata().is_ok() {
        return Ok(dir.join(FILE_NAME));
    }
    in_state_dir(FILE_NAME)
        .map_err(|_| Failure::settings("name the users file with --users (RESOURCES_USERS)"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_users_file_is_the_given_one_or_in_the_state_directory_or_beside_history() {
        let file = Some("/var/lib/a/history.sqlite");
        let (given, service) = (Some("/b"), Some("/var/lib/s"));
        for (users, service, history, expected) in [
            (given, service, file, Some("/b")),
            (given, None, None, Some("/b")),
            (None, service, file, Some("/var/lib/s/users.sqlite")),
            (None, service, None, Some("/var/lib/s/users.sqlite")),
            (None, None, file, Some("/var/lib/a/users.sqlite")),
            (None, None, None, None),
        ] {
            let [users, service, history, expected] =
                [users, service, history, expected].map(|path| path.map(PathBuf::from));
            let args =
                LoginArgs { users, login: LoginMode::Auto, tls_certificate: None, tls_key: None };
            assert_eq!(
                args.users(&StatePaths { service, history, ..StatePaths::default() }).unwrap(),
                expected
            );
        }
    }

    #[test]
    fn a_missing_directory_and_users_nearby_are_signs_of_a_typo() {
        let dir = tempfile::tempdir().unwrap();
        let path = |name: &str| dir.path().join(name);
        let paths =
            StatePaths { history: Some(path("data/history.sqlite")), ..StatePaths::default() };
        let classify = |name: &str| paths.classify_users_path(Some(&path(name)));
        assert_eq!(classify("data/users.sqlite"), UsersPath::Expected);
        assert_eq!(classify("data/team.sqlite"), UsersPath::New);
        assert_eq!(classify("team.sqlite"), UsersPath::New);
        assert_eq!(classify("dta/users.sqlite"), UsersPath::Mistyped);
        for name in ["data", "other"] {
            std::fs::create_dir(path(name)).unwrap();
        }
        LoginMarker::Required.set(&path("other/team.sqlite"));
        assert_eq!(classify("other/taem.sqlite"), UsersPath::Mistyped);
        assert_eq!(classify("team.sqlite"), UsersPath::New);
        LoginMarker::Required.set(&path("data/users.sqlite"));
        assert_eq!(classify("team.sqlite"), UsersPath::Mistyped);
        LoginMarker::Off.set(&path("team.sqlite"));
        assert_eq!(classify("team.sqlite"), UsersPath::New);
        std::fs::write(path("other/second.sqlite"), "").unwrap();
        assert_eq!(classify("other/second.sqlite"), UsersPath::Expected);
    }

    #[test]
    fn a_tilde_in_history_and_a_missing_home_are_noticed() {
        let history = Some("~/data/history.sqlite".into());
        let paths = StatePaths { history, home: Some("/home/me".into()), ..StatePaths::default() };
        assert_eq!(paths.records(None).meant_users, Some("/home/me/data/users.sqlite".into()));
        assert!(paths.records(Some(8888)).lacks_dir && !paths.records(None).lacks_dir);
        let records =
            StatePaths { state: Some("/s".into()), ..StatePaths::default() }.records(Some(8888));
        assert_eq!(records.files, [Path::new("/s/port-8888.login-required")]);
        assert!(!records.lacks_dir);
    }

    #[test]
    fn a_service_has_its_record_where_the_package_keeps_it() {
        let paths = StatePaths { service: Some(SERVICE_STATE_DIR.into()), ..StatePaths::default() };
        let records = paths.records(Some(8888)).files;
        assert_eq!(records, [Path::new("/var/lib/resources-web/login-required")]);
        assert!(include_str!("../../../deploy/packages/resources.postrm").contains(RECORD));
    }
}
