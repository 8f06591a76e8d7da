//! Has what the checks of databases share: the login and TLS settings from a connection string, and
//! the way in which a session ends.
//!
//! A server that refuses a login still takes clients. So a check without a login passes then, and a
//! check with a login is unknown.

mod lockout;
mod parameters;

use std::time::Duration;

use percent_encoding::percent_decode_str;
use resources_service::settings_file::SpannedError;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::time::timeout;

use self::lockout::LockoutGuard;
pub(super) use self::parameters::{Parameters, TlsMode};
use super::spec::Definition;
use crate::keys::Value;
use crate::keys::description::{Group, Holds, REQUEST, key};
use crate::outcome::{Cause, CauseKind, Status};
use crate::probe::connection::Connection;
use crate::probe::tls::{Tls, Verification};
use crate::probe::tls_error::connection_status;
use crate::probe::trace::{Trace, failed, unknown};

#[rustfmt::skip]
pub(super) const LOGIN: Group = Group { heading: "Databases", keys: &[
    key("user", "", "The user to sign in as, if the `url` has none.")
        .field(REQUEST, ["text", "Username", ""]),
    key("password", "", "The password, if the `url` has none. It needs no %-encoding.")
        .holds(Holds::Secret).field(REQUEST, ["password", "Password", ""]),
] };

/// The form has no field for this key, as its default depends on the URL.
#[rustfmt::skip]
pub(super) const VERIFY_BY_MODE: Group = Group { heading: "Databases", keys: &[
    key("verify", "as the `url` says", "For PostgreSQL and MySQL: `true` requires TLS with a valid certificate, as a check's own `authority` does. `false` accepts any certificate.")
        .address(),
] };

/// The name under which a check without a login appears in the server's log.
pub(super) const CLIENT_NAME: &str = "resources-checker";

pub(super) const OUT_OF_CONNECTIONS: &str = "the server is out of connections";
pub(super) const NO_TLS: &str = "the server does not offer TLS";
pub(super) const WRONG_PASSWORD: &str = "the user or password is wrong";
pub(super) const WRONG_DATABASE: &str = "the database does not exist, or the user may not use it";

/// The size limit of a message from the server.
pub(super) const MAX_MESSAGE_BYTES: usize = 16 << 10;

/// How long to wait for the server to close the connection.
const CLOSING_TIME: Duration = Duration::from_secs(1);

#[derive(PartialEq)]
pub(super) struct Database {
    /// These three are empty if they are not set.
    pub(super) user: String,
    pub(super) password: String,
    pub(super) name: String,
    pub(super) mode: TlsMode,
    pub(super) tls: Tls,
    lockout: LockoutGuard,
}

impl Database {
    /// `default_mode` applies if the URL has no parameter for TLS.
    pub(super) fn read(check: Definition<'_>, default_mode: TlsMode) -> Result<Self, SpannedError> {
        let Definition { url, keys, mut tls, every, .. } = check;
        let parts =
            [url.username(), url.password().unwrap_or_default(), url.path().trim_matches('/')];
        let [mut user, mut password, mut name] =
            parts.map(|part| percent_decode_str(part).decode_utf8_lossy().into_owned());
        for (parameter, value) in url.query_pairs() {
            match &*parameter {
                "user" => user = value.into(),
                "password" => password = value.into(),
                "dbname" | "database" => name = value.into(),
                _ => {}
            }
        }
        for (key, value, written) in [
            ("user", &mut user, keys.read("user", |it| it.text().map(str::to_owned))?),
            ("password", &mut password, keys.read("password", Value::secret)?),
        ] {
            if written.is_some() && !value.is_empty() {
                return Err(keys.error(key, format!("the URL already has a {key}; remove one")));
            }
            value.extend(written);
        }
        if [&user, &password, &name].iter().any(|it| it.contains('\0')) {
            return Err(keys.error("url", "the login contains a NUL character; remove it"));
        }
        let mode =
            Parameters::of(&url).tls_mode(default_mode).map_err(|it| keys.error("url", it))?;
        let is_off = mode == TlsMode::Off && default_mode != TlsMode::Off;
        let needs_name = keys.has("authority") && mode != TlsMode::VerifiedCa;
        let mode = match keys.read("verify", Value::switch)?.or(needs_name.then_some(true)) {
            Some(true) if is_off => {
                return Err(keys.error(
                    "url",
                    "the URL turns TLS off, but `verify` or `authority` needs it; remove one",
                ));
            }
            Some(true) if mode != TlsMode::Off => TlsMode::Verified,
            Some(false) => mode.min(TlsMode::Required),
            _ => mode,
        };
        tls.verification = match mode {
            TlsMode::Verified => Verification::Full,
            TlsMode::VerifiedCa => Verification::OwnCa,
            _ => Verification::None,
        };
        Ok(Self { user, password, name, mode, tls, lockout: LockoutGuard::new(every) })
    }

    pub(super) const fn has_login(&self) -> bool {
        !self.user.is_empty() || !self.password.is_empty()
    }

    pub(super) fn user_or_default(&self) -> &str {
        if self.user.is_empty() { CLIENT_NAME } else { &self.user }
    }

    /// `request` is what the check sends once it has signed in.
    pub(super) fn describe(&self, request: &str) -> Vec<String> {
        let action = match self.has_login() {
            true => format!("signs in and sends {request}"),
            false => "expects that the server takes clients, without signing in".to_owned(),
        };
        let tls = match self.mode {
            TlsMode::Off => "without TLS".to_owned(),
            TlsMode::IfOffered => "with TLS if it is offered".to_owned(),
            _ => format!("with TLS and {}", self.tls.describe()),
        };
        vec![action, tls]
    }

    /// The result of the check if the server refuses the login for this `reason`.
    pub(super) fn refused(&self, reason: &str) -> Result<(), Status> {
        if self.has_login() {
            return Err(unknown(format!(
                "the server is running, but the check cannot sign in: {reason}"
            )));
        }
        Ok(())
    }

    /// Like [`refused`](Self::refused), if the server may count the refusal towards a lockout. The
    /// result is repeated without a new login, so it does not say that the server is running.
    pub(super) fn refused_password(&self, reason: &str) -> Result<(), Status> {
        self.refused_as(CauseKind::Password, reason)
    }

    /// Like [`refused_password`](Self::refused_password), if a pooler refuses only the database.
    pub(super) fn refused_by_pooler(&self) -> Result<(), Status> {
        self.refused_as(CauseKind::PooledDatabase, WRONG_DATABASE)
    }

    fn refused_as(&self, kind: CauseKind, reason: &str) -> Result<(), Status> {
        let text = format!("the check cannot sign in: {reason}");
        self.refused(reason).map_err(|_| unknown(Cause::new(kind, text)))
    }
}

pub(super) async fn send(to: &mut dyn Connection, bytes: &[u8]) -> Result<(), Status> {
    to.write_all(bytes).await.map_err(|error| connection_status(&error))?;
    to.flush().await.map_err(|error| connection_status(&error))
}

/// Reads without a buffer, so that no plain text is left over when TLS begins.
pub(super) async fn receive(from: &mut dyn Connection, into: &mut [u8]) -> Result<(), Status> {
    from.read_exact(into).await.map(drop).map_err(|error| connection_status(&error))
}

pub(super) fn other_protocol(expected: &str) -> Status {
    failed(format!("the port does not speak the {expected} protocol"))
}

/// Sends `goodbye`, and waits until the server has closed the connection. Closing it with unread
/// data would reset it, which servers log as an error.
pub(super) async fn close(connection: &mut dyn Connection, goodbye: &[u8], trace: &Trace) {
    let closing = async {
        connection.write_all(goodbye).await?;
        if goodbye.is_empty() {
            connection.shutdown().await?;
        } else {
            connection.flush().await?;
        }
        tokio::io::copy(&mut connection.take(MAX_MESSAGE_BYTES as u64), &mut tokio::io::sink())
            .await
    };
    timeout(CLOSING_TIME.min(trace.time_left() / 2), closing).await.ok();
}

#[cfg(test)]
mod tests;
