//! Checks PostgreSQL and PgBouncer. Without a login it goes as far as `pg_isready`. With one it runs
//! a statement, because PgBouncer also signs clients in while its database is down.

use bytes::BytesMut;
use postgres_protocol::authentication::md5_hash;
use postgres_protocol::authentication::sasl::{ChannelBinding, SCRAM_SHA_256, ScramSha256};
use postgres_protocol::message::frontend;

use super::database::{
    CLIENT_NAME, Database, LOGIN, MAX_MESSAGE_BYTES, NO_TLS, OUT_OF_CONNECTIONS, TlsMode,
    VERIFY_BY_MODE, WRONG_DATABASE, WRONG_PASSWORD, close, other_protocol, receive, send,
};
use super::spec::{Port, ProtocolSpec, UrlRest};
use crate::keys::certificates::CERTIFICATES;
use crate::keys::common::{ATTEMPTS, PROXY};
use crate::outcome::Status;
use crate::probe::client::Client;
use crate::probe::connection::Connection;
use crate::probe::content::search;
use crate::probe::route::Route;
use crate::probe::trace::{Phase, Trace, failed};

pub(super) const SPEC: ProtocolSpec = ProtocolSpec {
    label: "PostgreSQL",
    schemes: &[("postgres", Port::Standard(5432))],
    form: "postgres://host/database",
    example: "postgres://user:password@db.example.com/shop",
    summary: "Up while PostgreSQL or PgBouncer takes clients. The login is optional.",
    rest: UrlRest::ConnectionString(&[("postgresql", "postgres"), ("pgsql", "postgres")]),
    groups: &[ATTEMPTS, PROXY, LOGIN, VERIFY_BY_MODE, CERTIFICATES],
    read: |check| Ok(Box::new(Postgres(Database::read(check, TlsMode::IfOffered)?))),
};

const STATEMENT: &str = "SELECT 1";
const TERMINATE: &[u8] = b"X\0\0\0\x04";

/// The kinds of the server's message `Authentication`.
const SIGNED_IN: u8 = 0;
const CLEAR_TEXT: u8 = 3;
const MD5: u8 = 5;
const SASL: u8 = 10;
const SASL_CONTINUE: u8 = 11;
const SASL_FINAL: u8 = 12;

#[derive(PartialEq)]
pub(crate) struct Postgres(Database);

impl Client for Postgres {
    fn describe(&self) -> Vec<String> {
        self.0.describe(STATEMENT)
    }

    async fn attempt(&self, route: &Route, trace: &mut Trace) -> Result<(), Status> {
        let mut connection = self.connect(route, trace).await?;
        self.session(&mut *connection, trace).await
    }
}

impl Postgres {
    async fn connect(
        &self,
        route: &Route,
        trace: &mut Trace,
    ) -> Result<Box<dyn Connection>, Status> {
        let mut stream = route.connect(trace).await?;
        if self.0.mode == TlsMode::Off {
            return Ok(Box::new(stream));
        }
        let (mut request, mut reply) = (BytesMut::new(), [0]);
        frontend::ssl_request(&mut request);
        trace.begin(Phase::Response);
        send(&mut stream, &request).await?;
        receive(&mut stream, &mut reply).await?;
        trace.end();
        let is_optional = self.0.mode == TlsMode::IfOffered;
        match &reply {
            b"N" if is_optional => Ok(Box::new(stream)),
            b"N" => Err(failed(NO_TLS)),
            b"S" => match self.0.tls.upgrade(stream, route, trace).await {
                Ok((stream, Ok(()))) => Ok(Box::new(stream)),
                Ok((mut stream, Err(status))) => {
                    close(&mut stream, b"", trace).await;
                    Err(status)
                }
                Err(_) if is_optional => Ok(Box::new(route.connect(trace).await?)),
                Err(status) => Err(status),
            },
            b"E" => Err(failed("the server cannot start a session")),
            _ => Err(other_protocol(SPEC.label)),
        }
    }

    pub(crate) async fn session(
        &self,
        server: &mut dyn Connection,
        trace: &mut Trace,
    ) -> Result<(), Status> {
        let (database, mut out) = (&self.0, BytesMut::new());
        let (user, password) = (database.user_or_default(), database.password.as_bytes());
        // The server's default, a database with the name of the user, rarely exists for a monitor.
        let name = if database.name.is_empty() { "postgres" } else { &database.name };
        let parameters = [("user", user), ("database", name), ("application_name", CLIENT_NAME)];
        let invalid = |_| other_protocol(SPEC.label);
        frontend::startup_message(parameters, &mut out).map_err(invalid)?;
        let mut scram = ScramSha256::new(password, ChannelBinding::unsupported());
        let mut is_ready = false;
        trace.begin(Phase::Response);
        let result = loop {
            send(server, &out.split()).await?;
            let (tag, body) = read_message(server).await?;
            let written = match (tag, &*body) {
                (b'E', fields) => break self.verdict(fields),
                (b'Z', _) if std::mem::replace(&mut is_ready, true) => break Ok(()),
                (b'Z', _) => frontend::query(STATEMENT, &mut out),
                (b'R', [0, 0, 0, SIGNED_IN]) => Ok(()),
                (b'R', _) if password.is_empty() => break database.refused("a password is needed"),
                (b'R', [0, 0, 0, CLEAR_TEXT]) => frontend::password_message(password, &mut out),
                (b'R', &[0, 0, 0, MD5, a, b, c, d]) => {
                    let hash = md5_hash(user.as_bytes(), password, [a, b, c, d]);
                    frontend::password_message(hash.as_bytes(), &mut out)
                }
                (b'R', [0, 0, 0, SASL, ..]) => {
                    scram = ScramSha256::new(password, ChannelBinding::unsupported());
                    frontend::sasl_initial_response(SCRAM_SHA_256, scram.message(), &mut out)
                }
                (b'R', [0, 0, 0, SASL_CONTINUE, ..]) => {
                    // Deriving the key is slow on purpose, and must not delay other checks.
                    let derive = move |_: &_| Ok(scram.update(&body[4..]).map(|()| scram));
                    match search(false, &trace.lease, derive).await? {
                        Ok(updated) => scram = updated,
                        Err(_) => break database.refused("its SCRAM settings are not supported"),
                    }
                    frontend::sasl_response(scram.message(), &mut out)
                }
                (b'R', [0, 0, 0, SASL_FINAL, proof @ ..]) => scram.finish(proof),
                (b'R', _) => break database.refused("the user must have a password as its method"),
                _ => Ok(()),
            };
            written.map_err(invalid)?;
        };
        trace.end();
        // Before the session is ready, the protocol has no goodbye, and the server would log one.
        close(server, if is_ready { TERMINATE } else { b"" }, trace).await;
        result
    }

    /// Evaluates the `fields` of an error. PgBouncer has one code for all of its errors, so only
    /// their fixed English messages tell them apart.
    fn verdict(&self, fields: &[u8]) -> Result<(), Status> {
        let fields = String::from_utf8_lossy(fields);
        let field =
            |kind| fields.split('\0').find_map(|it| it.strip_prefix(kind)).unwrap_or_default();
        let code = match field('C') {
            "08P01" => {
                POOLER_ERRORS.iter().find(|it| field('M').contains(it.0)).map_or("08P01", |it| it.1)
            }
            code => code,
        };
        match code {
            "57P01" | "57P02" | "57P03" => {
                Err(failed("the server is starting, recovering or shutting down"))
            }
            "53300" => Err(failed(OUT_OF_CONNECTIONS)),
            "08006" => Err(failed("the pooler gets no connection to its database")),
            "28P01" => self.0.refused(WRONG_PASSWORD),
            "28000" => self.0.refused("the user is unknown, or may not connect in this way"),
            "3D000" | "42501" => self.0.refused(WRONG_DATABASE),
            _ if code.len() == 5 && code.bytes().all(|it| it.is_ascii_alphanumeric()) => {
                Err(failed(format!("the server rejects clients with SQLSTATE {code}")))
            }
            _ => Err(other_protocol(SPEC.label)),
        }
    }
}

/// Parts of PgBouncer's messages, each with the code that PostgreSQL has for the same problem.
const POOLER_ERRORS: [(&str, &str); 10] = [
    ("no more connections", "53300"),
    ("query_wait_timeout", "08006"),
    ("cannot connect to server", "08006"),
    ("server login", "08006"),
    ("authentication failed", "28P01"),
    ("no such user", "28000"),
    ("login rejected", "28000"),
    ("no authentication method", "28000"),
    ("SSL required", "28000"),
    ("no such database", "3D000"),
];

/// Reads a message's tag and body. The library's reader would allocate any length that is announced.
async fn read_message(from: &mut dyn Connection) -> Result<(u8, Vec<u8>), Status> {
    let mut header = [0; 5];
    receive(from, &mut header).await?;
    let [tag, length @ ..] = header;
    let length = (u32::from_be_bytes(length) as usize).checked_sub(4);
    let length =
        length.filter(|it| *it <= MAX_MESSAGE_BYTES).ok_or_else(|| other_protocol(SPEC.label))?;
    let mut body = vec![0; length];
    receive(from, &mut body).await?;
    Ok((tag, body))
}
