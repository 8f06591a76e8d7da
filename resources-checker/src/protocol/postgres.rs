//! Checks PostgreSQL and PgBouncer. Without a login it goes as far as `pg_isready`. With one it runs
//! a statement, because PgBouncer also signs clients in while its database is down.

mod errors;

use bytes::BytesMut;
use postgres_protocol::authentication::md5_hash;
use postgres_protocol::authentication::sasl::{
    ChannelBinding, SCRAM_SHA_256, SCRAM_SHA_256_PLUS, ScramSha256,
};
use postgres_protocol::message::frontend;

use self::errors::{SUCCESS, ServerError};
use super::database::{
    CLIENT_NAME, Database, LOGIN, MAX_MESSAGE_BYTES, NO_TLS, OUT_OF_CONNECTIONS, Parameters,
    TlsMode, VERIFY_BY_MODE, WRONG_DATABASE, WRONG_PASSWORD, close, other_protocol, receive, send,
};
use super::spec::{ClientResult, Definition, Port, ProtocolSpec, UrlRest};
use crate::keys::certificates::CERTIFICATES;
use crate::keys::common::{ATTEMPTS, PROXY};
use crate::outcome::{Cause, CauseKind, Status};
use crate::probe::client::Client;
use crate::probe::connection::Connection;
use crate::probe::content::search;
use crate::probe::route::Route;
use crate::probe::tls::Verification;
use crate::probe::tls::certificate::Fields;
use crate::probe::trace::{Phase, Trace, failed, unknown};

pub(super) const SPEC: ProtocolSpec = ProtocolSpec {
    label: "PostgreSQL",
    schemes: &[("postgres", Port::Standard(5432))],
    form: "postgres://host/database",
    example: "postgres://user:password@db.example.com/shop",
    summary: "Up while PostgreSQL or PgBouncer takes clients. The login is optional. A check keeps a database awake, which costs money if it is billed by the hour, as at Neon.",
    rest: UrlRest::ConnectionString(&[("postgresql", "postgres"), ("pgsql", "postgres")]),
    groups: &[ATTEMPTS, PROXY, LOGIN, VERIFY_BY_MODE, CERTIFICATES],
    read,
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

const NO_BINDING: &str = "`channel_binding=require` needs TLS and a password by SCRAM";
const OTHER_METHOD: &str = "the server's method is not among those of `require_auth`";
const NO_ACCESS: &str = "the user is unknown, or may not connect in this way";

#[derive(PartialEq)]
pub(crate) struct Postgres {
    database: Database,
    /// Whether the login must be bound to the TLS connection, so that nobody can relay it.
    needs_binding: bool,
    /// The lists of `require_auth`.
    methods: Vec<String>,
    /// The connection string rejects a server that reports all settings of one of these lists.
    unwanted: &'static [&'static [&'static [u8]]],
}

fn read(check: Definition<'_>) -> ClientResult {
    const STANDBY: &[u8] = b"in_hot_standby\0on\0";
    const PRIMARY: &[u8] = b"in_hot_standby\0off\0";
    const READ_ONLY: &[u8] = b"default_transaction_read_only\0on\0";
    const WRITABLE: &[u8] = b"default_transaction_read_only\0off\0";
    let parameters = Parameters::of(&check.url);
    let mut database = Database::read(check, TlsMode::IfOffered)?;
    let needs_binding =
        parameters.values("channelbinding").any(|it| !matches!(it, "disable" | "prefer"));
    if needs_binding {
        // A binding to a certificate proves nothing unless the server has its key.
        database.tls.verification = database.tls.verification.max(Verification::Key);
    }
    let kinds = parameters.values("targetsessionattrs");
    let unwanted: &[&[_]] = match kinds.chain(parameters.values("targetservertype")).last() {
        Some("readwrite" | "master") => &[&[STANDBY], &[READ_ONLY]],
        Some("readonly") => &[&[PRIMARY, WRITABLE]],
        Some("primary") => &[&[STANDBY]],
        Some("standby" | "secondary") => &[&[PRIMARY]],
        _ => &[],
    };
    let methods = parameters.values("requireauth").filter(|it| !it.is_empty());
    let methods = methods.map(str::to_owned).collect();
    Ok(Box::new(Postgres { database, needs_binding, methods, unwanted }))
}

impl Client for Postgres {
    fn describe(&self) -> Vec<String> {
        let mut parts = self.database.describe(STATEMENT);
        parts.extend(self.needs_binding.then(|| "with channel binding".to_owned()));
        parts
    }

    async fn attempt(&self, route: &Route, trace: &mut Trace) -> Result<(), Status> {
        let attempt = async |may_sign_in: bool, trace: &mut Trace| {
            let (mut server, certificate) = self.connect(route, trace).await?;
            let result =
                self.session(&mut *server, certificate.as_deref(), may_sign_in, trace).await;
            let is_optional = certificate.is_some() && self.database.mode == TlsMode::IfOffered;
            match result {
                // As libpq does, for a server whose rules admit this user only without TLS.
                Err(status) if is_optional && status.kind() == Some(CauseKind::NoAccessRule) => {
                    self.session(&mut route.connect(trace).await?, None, may_sign_in, trace).await
                }
                result => result,
            }
        };
        self.database.avoiding_lockout(route, trace, attempt).await
    }
}

impl Postgres {
    /// With TLS, also returns the server's certificate.
    async fn connect(
        &self,
        route: &Route,
        trace: &mut Trace,
    ) -> Result<(Box<dyn Connection>, Option<Vec<u8>>), Status> {
        let mut stream = route.connect(trace).await?;
        if self.database.mode == TlsMode::Off {
            return Ok((Box::new(stream), None));
        }
        let (mut request, mut reply) = (BytesMut::new(), [0]);
        frontend::ssl_request(&mut request);
        trace.begin(Phase::Response);
        send(&mut stream, &request).await?;
        receive(&mut stream, &mut reply).await?;
        trace.end();
        let is_optional = self.database.mode == TlsMode::IfOffered;
        match &reply {
            b"N" if is_optional => Ok((Box::new(stream), None)),
            b"N" => Err(failed(NO_TLS)),
            b"S" => match self.database.tls.upgrade(stream, route, trace).await {
                Ok((stream, Ok(()))) => {
                    let certificate = stream.get_ref().1.peer_certificates().and_then(<[_]>::first);
                    let certificate = certificate.map(|it| it.to_vec());
                    Ok((Box::new(stream), certificate))
                }
                Ok((mut stream, Err(status))) => {
                    close(&mut stream, b"", trace).await;
                    Err(status)
                }
                Err(_) if is_optional => Ok((Box::new(route.connect(trace).await?), None)),
                Err(status) => Err(status),
            },
            b"E" => Err(failed("the server cannot start a session")),
            _ => Err(other_protocol(SPEC.label)),
        }
    }

    /// Why the connection string forbids to sign in by `method`, if it does. The name of the method
    /// is that in `require_auth`, without hyphens.
    fn forbids(&self, method: &str, is_bound: bool) -> Option<&'static str> {
        let allows = |list: &String| {
            list.split(',').any(|it| it.trim_start_matches('!') == method) != list.starts_with('!')
        };
        if self.needs_binding && !is_bound {
            return Some(NO_BINDING);
        }
        (!self.methods.iter().all(allows)).then_some(OTHER_METHOD)
    }

    pub(crate) async fn session(
        &self,
        server: &mut dyn Connection,
        certificate: Option<&[u8]>,
        may_sign_in: bool,
        trace: &mut Trace,
    ) -> Result<(), Status> {
        let (database, mut out) = (&self.database, BytesMut::new());
        let (user, password) = (database.user_or_default(), database.password.as_bytes());
        // The server's default, a database with the name of the user, rarely exists for a monitor.
        let name = if database.name.is_empty() { "postgres" } else { &database.name };
        let parameters = [("user", user), ("database", name), ("application_name", CLIENT_NAME)];
        let invalid = |_| other_protocol(SPEC.label);
        frontend::startup_message(parameters, &mut out).map_err(invalid)?;
        let binding = certificate.filter(|_| self.needs_binding);
        let binding = binding.and_then(|it| Fields::parse(it)?.end_point_hash());
        let mut scram = ScramSha256::new(password, ChannelBinding::unsupported());
        let (mut has_sent, mut is_ready) = (false, false);
        let mut unreported: Vec<_> = self.unwanted.iter().map(|it| it.to_vec()).collect();
        // Why the session must not begin now, as the server could skip a login or the end of one.
        let mut objection = self.forbids("none", false);
        trace.begin(Phase::Response);
        let result = loop {
            send(server, &out.split()).await?;
            let (tag, body) = read_message(server).await?;
            if let (b'R', [0, 0, 0, kind @ (CLEAR_TEXT | MD5 | SASL), offers @ ..]) = (tag, &*body)
            {
                let mut offers = offers.split(|it| *it == 0);
                let can_bind = offers.any(|it| it == SCRAM_SHA_256_PLUS.as_bytes());
                objection = match *kind {
                    _ if password.is_empty() || !may_sign_in => Some("a password is needed"),
                    CLEAR_TEXT => self.forbids("password", false),
                    MD5 => self.forbids("md5", false),
                    _ => self.forbids("scramsha256", can_bind && binding.is_some()),
                };
                match objection {
                    Some(reason) => break database.refused(reason),
                    None => has_sent = true,
                }
            }
            let written = match (tag, &*body) {
                (b'E', fields) => {
                    break self.verdict(&ServerError::parse(fields), has_sent, is_ready);
                }
                (b'S', setting) => {
                    for list in &mut unreported {
                        list.retain(|it| *it != setting);
                    }
                    Ok(())
                }
                (b'Z', _) => match (std::mem::replace(&mut is_ready, true), objection) {
                    (_, Some(reason)) => break database.refused(reason),
                    _ if unreported.iter().any(Vec::is_empty) => {
                        break Err(failed(
                            "the server is not the primary or standby that the URL asks for",
                        ));
                    }
                    (true, None) => break Ok(()),
                    (false, None) => frontend::query(STATEMENT, &mut out),
                },
                (b'R', [0, 0, 0, SIGNED_IN]) => Ok(()),
                (b'R', [0, 0, 0, CLEAR_TEXT]) => frontend::password_message(password, &mut out),
                (b'R', &[0, 0, 0, MD5, a, b, c, d]) => {
                    let hash = md5_hash(user.as_bytes(), password, [a, b, c, d]);
                    frontend::password_message(hash.as_bytes(), &mut out)
                }
                (b'R', [0, 0, 0, SASL, ..]) => {
                    let (mechanism, binding) = match binding.clone() {
                        Some(it) => (SCRAM_SHA_256_PLUS, ChannelBinding::tls_server_end_point(it)),
                        None => (SCRAM_SHA_256, ChannelBinding::unsupported()),
                    };
                    scram = ScramSha256::new(password, binding);
                    objection = Some("the server has not proved that it knows the password");
                    frontend::sasl_initial_response(mechanism, scram.message(), &mut out)
                }
                (b'R', [0, 0, 0, SASL_CONTINUE, ..]) if has_sent => {
                    // Deriving the key is slow on purpose, and must not delay other checks.
                    let derive = move |_: &_| Ok(scram.update(&body[4..]).map(|()| scram));
                    match search(false, &trace.lease, derive).await? {
                        Ok(updated) => scram = updated,
                        Err(_) => break database.refused("its SCRAM settings are not supported"),
                    }
                    frontend::sasl_response(scram.message(), &mut out)
                }
                (b'R', [0, 0, 0, SASL_FINAL, proof @ ..]) => {
                    scram.finish(proof).map(|()| objection = None)
                }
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

    /// `has_sent` is whether the server got the password, and `is_ready` whether the session began.
    fn verdict(&self, error: &ServerError, has_sent: bool, is_ready: bool) -> Result<(), Status> {
        let database = &self.database;
        match &*error.code {
            SUCCESS if error.is_from_pooler => Ok(()),
            "57P01" | "57P02" | "57P03" => {
                Err(failed("the server is starting, recovering or shutting down"))
            }
            "53300" => Err(failed(OUT_OF_CONNECTIONS)),
            "08006" => Err(failed("the pooler gets no connection to its database")),
            "28P01" => database.refused_password(WRONG_PASSWORD),
            "28000" if has_sent => database.refused_password(NO_ACCESS),
            "28000" => database.refused(NO_ACCESS).map_err(|status| {
                unknown(Cause::new(CauseKind::NoAccessRule, status.cause().unwrap_or_default()))
            }),
            "3D000" | "42501" if has_sent && error.is_from_pooler => database.refused_by_pooler(),
            "3D000" | "42501" => database.refused(WRONG_DATABASE),
            "XX000" if !is_ready => Err(unknown(
                "the server or its pooler rejects the check with SQLSTATE XX000, which can mean a \
                 wrong login or an outage; see its log",
            )),
            code if code.len() == 5 && code.bytes().all(|it| it.is_ascii_alphanumeric()) => {
                Err(failed(format!("the server rejects clients with SQLSTATE {code}")))
            }
            _ => Err(other_protocol(SPEC.label)),
        }
    }
}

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
