//! Implements `resources user`, which manages the dashboard's users, access links and API tokens.

pub(super) mod password;

use std::fmt::Write as _;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use resources_accounts::{
    Account, AccountChange, AccountKind, Edit, Editor, HashedPassword, PasswordError, Role, Secret,
    Users, check_name, parse_expiry,
};
use resources_core::service::{Failure, file_parser, now_ms};
use resources_model::quantity::counted;
use resources_service::hub_layout::HubLayout;
use resources_web::{check_users_path, default_users};
use tokio_util::sync::CancellationToken;
use url::Url;

use self::password::PasswordArgs;
use crate::http::parse_base;
use crate::output::{json_line, print, printable, time};

/// Where the Compose service `hub` sees the users file. In the web server's own container,
/// `RESOURCES_USERS` names it, and the other containers do not have it.
const MOUNTED_USERS: &str = "/var/lib/resources-web/users.sqlite";

/// Manage users, access links and API tokens.
///
/// Once a user exists, everybody has to sign in. Changes take effect immediately, without a restart.
#[derive(Debug, Args)]
pub(crate) struct UserArgs {
    /// The web server's users file.
    ///
    /// By default that of the service `resources-web` on this host, or otherwise `users.sqlite` in
    /// your state directory.
    #[arg(
        long,
        global = true,
        value_name = "PATH",
        env = "RESOURCES_USERS",
        value_parser = file_parser()
    )]
    users: Option<PathBuf>,

    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// Add a user who signs in with a password.
    Add {
        #[arg(value_name = "NAME", value_parser = parse_name)]
        name: String,

        /// The user's role.
        #[arg(long, ignore_case = true)]
        role: Role,

        #[command(flatten)]
        password: PasswordArgs,
    },

    /// List users, access links and API tokens.
    List {
        /// Print one JSON object per line.
        #[arg(long)]
        json: bool,
    },

    /// Remove a user, an access link or an API token. Their browsers are signed out immediately.
    Remove {
        #[arg(value_name = "NAME")]
        name: String,

        /// Remove even the last user, so that the server is as it was before the first one.
        #[arg(long)]
        last: bool,

        /// Keep the links and tokens that the user created in the dashboard. Otherwise they are
        /// revoked.
        #[arg(long)]
        keep_tokens: bool,
    },

    /// Set a new password for a user, who is then signed out everywhere.
    Password {
        #[arg(value_name = "NAME")]
        name: String,

        #[command(flatten)]
        password: PasswordArgs,
    },

    /// Change a user's role.
    Role {
        #[arg(value_name = "NAME")]
        name: String,

        #[arg(ignore_case = true)]
        role: Role,
    },

    /// Turn off two-factor authentication (2FA) for a user who lost both the phone and the recovery
    /// codes.
    ///
    /// The user is signed out everywhere, and can then sign in with the password alone.
    ResetSecondFactor {
        #[arg(value_name = "NAME")]
        name: String,
    },

    /// Sign out all browsers of a user or an access link.
    SignOut {
        #[arg(value_name = "NAME")]
        name: String,
    },

    /// Create a read-only access link, which shows the whole dashboard, as for a wall display.
    ///
    /// The link is printed only once. Anyone who has it can view the dashboard without a password
    /// until it expires. `user remove` revokes it.
    Link {
        #[arg(value_name = "NAME", value_parser = parse_name)]
        name: String,

        /// When it expires: a date such as 2027-01-31 (UTC, that day included), a time such as
        /// 2027-01-31T18:00:00Z, or a duration such as 30d.
        #[arg(long, value_name = "DATE|DURATION", value_parser = parse_expiry)]
        until: u64,

        /// The dashboard's URL, as the link's recipients reach it.
        #[arg(
            long,
            value_name = "URL",
            default_value = "http://127.0.0.1:8888/",
            value_parser = parse_base
        )]
        web: Url,

        /// Open the wall display instead of the hosts table.
        #[arg(long)]
        wall: bool,
    },

    /// Create an API token.
    ///
    /// It is printed only once. Programs send it as `Authorization: Bearer TOKEN`.
    Token {
        #[arg(value_name = "NAME", value_parser = parse_name)]
        name: String,

        /// The token's role.
        #[arg(long, default_value = "viewer", ignore_case = true)]
        role: Role,

        /// When it expires, written as for a link; by default it never expires.
        #[arg(long, value_name = "DATE|DURATION", value_parser = parse_expiry)]
        until: Option<u64>,
    },
}

pub(super) fn parse_name(text: &str) -> Result<String, &'static str> {
    check_name(text).map(|()| text.to_owned())
}

pub(crate) async fn run(args: UserArgs, stop: CancellationToken) -> Result<(), Failure> {
    let path = match args.users {
        Some(path) => path,
        None if HubLayout::detect() == Some(HubLayout::Compose)
            && !Path::new(MOUNTED_USERS).exists() =>
        {
            let arguments: Vec<_> = std::env::args().skip(1).collect();
            return Err(settings_failure!(
                "this container has no access to the dashboard's users; run `docker compose exec \
                 resources-web resources {}`",
                arguments.join(" ")
            ));
        }
        None => default_users()?,
    };
    check_users_path(&path)?;
    let exists = path.try_exists().map_err(|error| {
        let remedy = match error.kind() {
            ErrorKind::PermissionDenied => "; run this as root",
            _ => "",
        };
        settings_failure!("--users {}: {error}{remedy}", path.display())
    })?;
    if !exists && !matches!(args.action, Action::Add { .. }) {
        return Err(failure!(
            "there are no users in {}; add one with `resources user add`, or name another file \
             with --users",
            path.display()
        ));
    }
    let open = || Users::open(&path).map_err(|error| settings_failure!("--users {error}"));
    let edit = |name: &str, change: Edit<'_>| edit(&mut open()?, name, change);
    match args.action {
        Action::Add { name, role, password } => {
            let hashed = hash(&password.read(&name, &stop).await?)?;
            edit(&name, Edit::AddUser(role, &hashed))?;
            print(&format!(
                "{name} can sign in as {} where {} is used, from other hosts only over HTTPS.\n",
                role.name(),
                path.display()
            ))
        }
        Action::List { json } => {
            let accounts = open()?.accounts(now_ms()).map_err(unusable)?;
            let lines = || accounts.iter().map(json_line).collect::<String>();
            print(&if json { lines() } else { table(&accounts) })
        }
        Action::Remove { name, last, keep_tokens } => {
            let kind = open()?.account(&name, now_ms()).map_err(Failure::failed)?.kind;
            let made = open()?.dependents(&name).map_err(unusable)?.join(", ");
            edit(&name, Edit::Remove { even_last: last, keep_dependents: keep_tokens })?;
            let ended = match made.is_empty() || keep_tokens {
                true => String::new(),
                false => format!(" The links and tokens that it created were revoked: {made}."),
            };
            print(&format!("The {} {name} was removed.{ended}\n", kind.name()))
        }
        Action::Password { name, password } => {
            // Check that the user exists before prompting for a password.
            open()?.user(&name, now_ms()).map_err(Failure::failed)?;
            let hashed = hash(&password.read(&name, &stop).await?)?;
            edit(&name, Edit::SetPassword(&hashed))?;
            print(&format!("{name} has a new password, and is signed out.\n"))
        }
        Action::Role { name, role } => {
            edit(&name, Edit::SetRole(role))?;
            print(&format!("{name} is {} now.\n", role.name()))
        }
        Action::ResetSecondFactor { name } => {
            edit(&name, Edit::ResetSecondFactor)?;
            print(&format!("{name} is signed out, and signs in with the password alone.\n"))
        }
        Action::SignOut { name } => {
            let Account { kind, browsers, .. } =
                open()?.account(&name, now_ms()).map_err(Failure::failed)?;
            edit(&name, Edit::SignOut)?;
            let rest = match kind {
                AccountKind::Link => format!(
                    " It is a link, which still works, so its browsers sign in again; revoke it \
                     with `resources user remove {name}`."
                ),
                _ => String::new(),
            };
            let browsers = counted(browsers, "browser");
            print(&format!("{name} was signed out in {browsers}.{rest}\n"))
        }
        Action::Link { name, until, mut web, wall } => {
            let secret = Secret::random().map_err(Failure::failed)?;
            edit(&name, Edit::AddLink(&secret, until))?;
            // Browsers never send the fragment, so the secret appears in no server log.
            let view = if wall { "/wall" } else { "" };
            web.set_fragment(Some(&format!("/link/{}{view}", secret.reveal())));
            print(&format!("{web}\n"))
        }
        Action::Token { name, role, until } => {
            let secret = Secret::random().map_err(Failure::failed)?;
            edit(&name, Edit::AddToken(role, &secret, until))?;
            print(&format!("{}\n", secret.reveal()))
        }
    }
}

/// Changes an account, and logs the change under the name of the person at the terminal.
pub(super) fn edit(
    users: &mut Users,
    name: &str,
    change: Edit<'_>,
) -> Result<AccountChange, Failure> {
    let person = ["SUDO_USER", "USER"]
        .into_iter()
        .filter_map(|name| std::env::var(name).ok())
        .find(|name| check_name(name).is_ok());
    let by =
        person.map_or_else(|| "command line".to_owned(), |name| format!("{name} (command line)"));
    users.edit(&Editor::command_line(&by, now_ms()), name, change, None).map_err(Failure::failed)
}

pub(super) fn hash(password: &str) -> Result<HashedPassword, Failure> {
    HashedPassword::new(password).map_err(|error| match error {
        PasswordError::TooShort | PasswordError::TooLong => Failure::settings(error),
        PasswordError::Failed(_) => Failure::failed(error),
    })
}

pub(super) fn unusable(error: impl std::fmt::Display) -> Failure {
    failure!("the users file cannot be used: {error}")
}

/// Formats the accounts as a table.
fn table(accounts: &[Account]) -> String {
    if accounts.is_empty() {
        return "there is no user; add the first with `resources user add NAME --role admin`\n"
            .to_owned();
    }
    let width = accounts.iter().map(|one| one.name.chars().count()).max().unwrap_or(0).max(4);
    let mut text = format!("{:width$}  kind   role      browsers  until\n", "name");
    for Account { name, kind, role, ends_ms, browsers, .. } in accounts {
        let (name, until) = (printable(name), time(*ends_ms));
        // Writing to a string does not fail.
        let _written = writeln!(
            text,
            "{name:width$}  {:5}  {:8}  {browsers:>8}  {until}",
            kind.name(),
            role.name()
        );
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn accounts_are_listed_with_their_expiry() {
        let account = |name: &str, kind, role, ends_ms| Account {
            name: name.into(),
            kind,
            role,
            created_ms: 0,
            ends_ms,
            browsers: 1,
            has_second_factor: false,
        };
        let accounts = [
            account("ada", AccountKind::User, Role::Admin, None),
            account("lobby", AccountKind::Link, Role::Viewer, Some(1_800_000_000_000)),
        ];
        assert_eq!(
            table(&accounts),
            "name   kind   role      browsers  until\n\
             ada    user   admin            1  -\n\
             lobby  link   viewer           1  2027-01-15T08:00:00Z\n"
        );
        assert!(table(&[]).contains("there is no user"));
    }
}
