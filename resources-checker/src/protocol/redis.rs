//! Checks Redis and Valkey with `PING`.

use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, BufReader};

use super::database::{
    Database, LOGIN, MAX_MESSAGE_BYTES, OUT_OF_CONNECTIONS, TlsMode, WRONG_PASSWORD, close,
    other_protocol, send,
};
use super::spec::{ClientResult, Definition, Port, ProtocolSpec, UrlRest};
use crate::keys::certificates::{CERTIFICATES, VERIFY};
use crate::keys::common::{ATTEMPTS, PROXY};
use crate::outcome::Status;
use crate::probe::client::Client;
use crate::probe::connection::Connection;
use crate::probe::http1::no_response;
use crate::probe::route::Route;
use crate::probe::tls_error::connection_status;
use crate::probe::trace::{Phase, Trace, failed, unknown};

pub(super) const SPEC: ProtocolSpec = ProtocolSpec {
    label: "Redis",
    schemes: &[("redis", Port::Standard(6379)), ("rediss", Port::Standard(6379))],
    form: "redis://host",
    example: "redis://:password@cache.example.com",
    summary: "Up while Redis or Valkey takes clients. The login is optional, and rediss:// uses TLS.",
    rest: UrlRest::ConnectionString(&[
        ("valkey", "redis"),
        ("valkeys", "rediss"),
        ("redis+tls", "rediss"),
    ]),
    groups: &[ATTEMPTS, PROXY, LOGIN, CERTIFICATES, VERIFY],
    read,
};

fn read(check: Definition<'_>) -> ClientResult {
    let mode = if check.url.scheme() == "rediss" { TlsMode::Verified } else { TlsMode::Off };
    let has_one_word =
        !check.url.username().is_empty() && check.url.query_pairs().all(|it| it.0 != "password");
    let mut database = Database::read(check, mode)?;
    // Redis does not negotiate TLS.
    if database.mode == TlsMode::IfOffered {
        database.mode = TlsMode::Off;
    }
    // As for redis-cli, a single word before the @ is a password.
    if has_one_word && database.password.is_empty() && database.user != "default" {
        database.password = std::mem::take(&mut database.user);
    }
    Ok(Box::new(Redis(database)))
}

#[derive(PartialEq)]
pub(crate) struct Redis(pub(super) Database);

impl Client for Redis {
    fn describe(&self) -> Vec<String> {
        self.0.describe("PING")
    }

    async fn attempt(&self, route: &Route, trace: &mut Trace) -> Result<(), Status> {
        let attempt = async |may_sign_in: bool, trace: &mut Trace| {
            let mut connection: Box<dyn Connection> = match self.0.mode >= TlsMode::Required {
                true => Box::new(self.0.tls.connect(route, None, None, trace).await?),
                false => Box::new(route.connect(trace).await?),
            };
            self.session(&mut *connection, may_sign_in, trace).await
        };
        self.0.avoiding_lockout(route, trace, attempt).await
    }
}

impl Redis {
    pub(crate) async fn session(
        &self,
        server: &mut dyn Connection,
        may_sign_in: bool,
        trace: &mut Trace,
    ) -> Result<(), Status> {
        let Database { user, password, .. } = &self.0;
        trace.begin(Phase::Response);
        let login_reply = match (self.0.has_login() && may_sign_in, &**user) {
            (false, _) => None,
            (true, "") => Some(call(server, &["AUTH", password]).await?),
            (true, user) => Some(call(server, &["AUTH", user, password]).await?),
        };
        let (reply, is_about_login) = match login_reply.filter(|it| it != "+OK") {
            Some(reply) => (reply, true),
            None => (call(server, &["PING"]).await?, false),
        };
        trace.end();
        close(server, command(&["QUIT"]).as_bytes(), trace).await;
        match reply.split(' ').next().unwrap_or_default() {
            "+PONG" => Ok(()),
            "-LOADING" => Err(failed("the server is loading its data")),
            "-BUSY" => Err(failed("the server is blocked by a script")),
            "-MASTERDOWN" | "-CLUSTERDOWN" => {
                Err(failed("the server has lost its primary or cluster"))
            }
            "-MISCONF" => Err(failed("the server cannot save its data")),
            // This error has no code of its own.
            _ if reply.starts_with("-ERR max number of clients") => Err(failed(OUT_OF_CONNECTIONS)),
            "-DENIED" => Err(unknown("the server is in protected mode; give it a password")),
            "-NOAUTH" | "-WRONGPASS" => self.0.refused_password(WRONG_PASSWORD),
            "-ERR" if is_about_login => self.0.refused_password(WRONG_PASSWORD),
            "-NOPERM" => self.0.refused("the user may not send PING"),
            _ if reply.starts_with('-') => Err(failed("the server rejects PING")),
            _ => Err(other_protocol(SPEC.label)),
        }
    }
}

fn command(words: &[&str]) -> String {
    let encoded: Vec<_> =
        words.iter().map(|word| format!("${}\r\n{word}\r\n", word.len())).collect();
    format!("*{}\r\n{}", words.len(), encoded.concat())
}

/// Sends a command, and returns the first line of the reply.
async fn call(server: &mut dyn Connection, words: &[&str]) -> Result<String, Status> {
    // A full server sends its error and closes, so read even if the write fails.
    send(server, command(words).as_bytes()).await.ok();
    let (mut server, mut line) =
        (BufReader::new(server.take(MAX_MESSAGE_BYTES as u64)), Vec::new());
    match server.read_until(b'\n', &mut line).await.map_err(|error| connection_status(&error))? {
        0 => Err(no_response()),
        _ => Ok(String::from_utf8_lossy(line.trim_ascii_end()).into_owned()),
    }
}
