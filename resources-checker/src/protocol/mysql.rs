//! Checks MySQL and MariaDB.
//!
//! These servers count the handshakes that an address leaves unfinished, and after 100 they block
//! every client at that address. So the check always gets as far as the server's verdict on a login.
//! Where it must not send its password, as after an invalid certificate, it gives an unknown user.
//!
//! The crate `mysql_common` would bring a full regex engine into the checker for these few packets.

mod password;

use self::password::Method;
use super::database::{
    CLIENT_NAME, Database, LOGIN, MAX_MESSAGE_BYTES, NO_TLS, OUT_OF_CONNECTIONS, Parameters,
    TlsMode, VERIFY_BY_MODE, WRONG_DATABASE, WRONG_PASSWORD, close, other_protocol, receive, send,
};
use super::spec::{Port, ProtocolSpec, UrlRest};
use crate::keys::certificates::CERTIFICATES;
use crate::keys::common::{ATTEMPTS, PROXY};
use crate::outcome::Status;
use crate::probe::client::{Client, Remembered};
use crate::probe::connection::Connection;
use crate::probe::route::Route;
use crate::probe::trace::{Phase, Trace, failed, unknown};

pub(super) const PORT: u16 = 3306;

pub(super) const SPEC: ProtocolSpec = ProtocolSpec {
    label: "MySQL",
    schemes: &[("mysql", Port::Standard(PORT))],
    form: "mysql://host/database",
    example: "mysql://user:password@db.example.com/blog",
    summary: "Up while MySQL or MariaDB takes clients. The login is optional. A check keeps a database awake, which costs money if it is billed by the hour.",
    rest: UrlRest::ConnectionString(&[("mariadb", "mysql"), ("mysql2", "mysql")]),
    groups: &[ATTEMPTS, PROXY, LOGIN, VERIFY_BY_MODE, CERTIFICATES],
    read: |check| {
        let may_ask_for_key = !Parameters::of(&check.url).has("allowpublickeyretrieval", "false");
        let database = Database::read(check, TlsMode::IfOffered)?;
        Ok(Box::new(Mysql { database, may_ask_for_key, backoff: Remembered::default() }))
    },
};

/// The capabilities `LONG_PASSWORD`, `PROTOCOL_41`, `SECURE_CONNECTION` and `PLUGIN_AUTH`.
const CAPABILITIES: u32 = 0x1 | 0x200 | 0x8000 | 0x8_0000;
const WITH_DATABASE: u32 = 0x8;
const WITH_TLS: u32 = 0x800;
const UTF8MB4: u8 = 45;

/// The first byte of a packet from the server.
const OK: u8 = 0;
const MORE_DATA: u8 = 1;
const GREETING: u8 = 10;
const SWITCH_METHOD: u8 = 0xfe;
const ERROR: u8 = 0xff;

/// Whole packets, with their headers.
const PING: &[u8] = &[1, 0, 0, 0, 0x0e];
const QUIT: &[u8] = &[1, 0, 0, 0, 0x01];

/// The longest login has a switch, a request for the full password, a key, and the verdict.
const MAX_LOGIN_PACKETS: usize = 8;

#[derive(PartialEq)]
pub(crate) struct Mysql {
    database: Database,
    /// Whether, without TLS, the password may be encrypted with any key that the server sends.
    may_ask_for_key: bool,
    backoff: Remembered<TlsBackoff>,
}

/// A TLS handshake that fails or stalls cannot be finished. So the pause before the next one doubles,
/// which keeps their number far below 100.
#[derive(Default)]
struct TlsBackoff {
    /// The attempts since TLS last worked. Each is counted beforehand, as its deadline may cancel it.
    attempts: u32,
    connection_id: u32,
}

impl TlsBackoff {
    fn allows(&mut self, connection_id: u32) -> bool {
        // A lower ID means that the server has restarted, and has forgotten its count.
        if connection_id < std::mem::replace(&mut self.connection_id, connection_id) {
            self.attempts = 0;
        }
        self.attempts += 1;
        self.attempts == 1 || (self.attempts - 1).is_power_of_two()
    }
}

/// The state of a handshake after the server's greeting.
pub(crate) struct Handshake {
    connection_id: u32,
    method: Method,
    nonce: Vec<u8>,
    uses_tls: bool,
}

impl Client for Mysql {
    fn describe(&self) -> Vec<String> {
        self.database.describe("a ping")
    }

    async fn attempt(&self, route: &Route, trace: &mut Trace) -> Result<(), Status> {
        // Without the password there is no attempt, as the server counts every connection that does
        // not sign in.
        let attempt = async |may_sign_in: bool, trace: &mut Trace| match may_sign_in {
            true => self.call(route, trace).await,
            false => Ok(()),
        };
        self.database.avoiding_lockout(route, trace, attempt).await
    }
}

impl Mysql {
    async fn call(&self, route: &Route, trace: &mut Trace) -> Result<(), Status> {
        let mut tls_failure = None;
        loop {
            let mut stream = route.connect(trace).await?;
            let mut handshake = self.read_greeting(&mut stream, trace).await?;
            handshake.uses_tls &= self.database.mode != TlsMode::Off && tls_failure.is_none();
            if handshake.uses_tls && !self.backoff.lock().allows(handshake.connection_id) {
                let cause = "TLS has failed repeatedly, and is retried rarely so that the server does not \
                             block this host; pause and resume the check to retry now";
                (handshake.uses_tls, tls_failure) = (false, Some(unknown(cause)));
            }
            if !handshake.uses_tls {
                let flaw = match tls_failure {
                    _ if self.database.mode >= TlsMode::Required => {
                        tls_failure.or_else(|| Some(failed(NO_TLS)))
                    }
                    // MySQL's own client does not go on without TLS that was offered.
                    Some(_) if self.database.has_login() => Some(unknown(
                        "the server offers TLS that fails, so the login is not sent; enable TLS \
                         1.2 on it, or add ssl-mode=DISABLED to the URL",
                    )),
                    _ => None,
                };
                return self.session(&mut stream, handshake, flaw, trace).await;
            }
            write_packet(&mut stream, 1, &login_header(&handshake)).await?;
            match self.database.tls.upgrade(stream, route, trace).await {
                Ok((mut stream, verified)) => {
                    self.backoff.lock().attempts = 0;
                    return self.session(&mut stream, handshake, verified.err(), trace).await;
                }
                Err(status) => tls_failure = Some(status),
            }
        }
    }

    pub(crate) async fn read_greeting(
        &self,
        server: &mut dyn Connection,
        trace: &mut Trace,
    ) -> Result<Handshake, Status> {
        trace.begin(Phase::Response);
        let (_, packet) = read_packet(server).await?;
        trace.end();
        let [GREETING, version_and_rest @ ..] = &*packet else {
            self.verdict(&packet)?;
            return Err(other_protocol(SPEC.label));
        };
        // The fixed fields are the connection's ID, 8 bytes of the nonce, a filler, the capabilities,
        // 16 bytes that do not matter here, and the rest of the nonce with a NUL.
        let (fixed, method) = until_nul(version_and_rest)
            .1
            .split_at_checked(44)
            .ok_or_else(|| other_protocol(SPEC.label))?;
        Ok(Handshake {
            connection_id: u32::from_le_bytes([fixed[0], fixed[1], fixed[2], fixed[3]]),
            method: Method::to_begin_with(until_nul(method).0),
            nonce: [&fixed[4..12], &fixed[31..43]].concat(),
            uses_tls: u32::from(u16::from_le_bytes([fixed[13], fixed[14]])) & WITH_TLS != 0,
        })
    }

    /// Signs in, pings and quits. With a `flaw` in the connection, it only finishes the handshake.
    pub(crate) async fn session(
        &self,
        server: &mut dyn Connection,
        handshake: Handshake,
        flaw: Option<Status>,
        trace: &mut Trace,
    ) -> Result<(), Status> {
        let database = &self.database;
        let login = match flaw {
            None => [database.user_or_default(), &database.password, &database.name],
            Some(_) => [CLIENT_NAME, "", ""],
        };
        trace.begin(Phase::Response);
        let (mut reply, method) = self.sign_in(server, handshake, login).await?;
        let is_signed_in = reply.first() == Some(&OK);
        if is_signed_in {
            send(server, PING).await?;
            (_, reply) = read_packet(server).await?;
        }
        trace.end();
        close(server, if is_signed_in { QUIT } else { b"" }, trace).await;
        match flaw {
            Some(flaw) => Err(flaw),
            None if !is_signed_in && !method.is_supported() => database.refused_password(
                "the user is unknown, or has neither caching_sha2_password nor mysql_native_password",
            ),
            None => self.verdict(&reply),
        }
    }

    /// Returns the server's last packet, and the method that it asked for.
    async fn sign_in(
        &self,
        server: &mut dyn Connection,
        mut handshake: Handshake,
        login: [&str; 3],
    ) -> Result<(Vec<u8>, Method), Status> {
        let [user, password, name] = login.map(str::as_bytes);
        let (header, proof) = (login_header(&handshake), handshake.first_response(password));
        let method = handshake.method.name();
        let packet = [&header, user, &[0, proof.len() as u8], &proof, name, &[0], method, &[0]];
        write_packet(server, 1 + u8::from(handshake.uses_tls), &packet.concat()).await?;
        for _ in 0..MAX_LOGIN_PACKETS {
            let (sequence, packet) = read_packet(server).await?;
            let response = match &*packet {
                [OK | ERROR, ..] => return Ok((packet, handshake.method)),
                [SWITCH_METHOD, rest @ ..] => {
                    let (method, nonce) = until_nul(rest);
                    handshake.method = Method::named(method);
                    handshake.nonce = nonce.iter().copied().take(20).collect();
                    Some(handshake.first_response(password))
                }
                [MORE_DATA, data @ ..] | data => {
                    handshake.next_response(password, data, self.may_ask_for_key)
                }
            };
            if let Some(response) = response {
                write_packet(server, sequence.wrapping_add(1), &response).await?;
            }
        }
        Err(other_protocol(SPEC.label))
    }

    fn verdict(&self, packet: &[u8]) -> Result<(), Status> {
        let code = match *packet {
            [OK, ..] => return Ok(()),
            [ERROR, low, high, ..] => u16::from_le_bytes([low, high]),
            _ => return Err(other_protocol(SPEC.label)),
        };
        match code {
            1040 | 1135 | 1203 => Err(failed(OUT_OF_CONNECTIONS)),
            1047 | 1053 | 3032 => Err(failed("the server is starting, offline or shutting down")),
            1129 => Err(unknown(
                "the server has blocked this host; remove any tcp:// check of it, and flush its host cache",
            )),
            1130 => Err(unknown("the server has no user for this host; create one")),
            1045 | 1251 | 1524 | 1698 => self.database.refused_password(WRONG_PASSWORD),
            1044 | 1049 => self.database.refused(WRONG_DATABASE),
            1226 => self.database.refused("the user has reached its own limit of connections"),
            1820 | 1862 => self.database.refused("the password has expired"),
            3118 | 3955 | 4150 | 4151 => self.database.refused("the account is locked"),
            3159 => self.database.refused("TLS is required"),
            _ => Err(failed(format!("the server rejects clients with error {code}"))),
        }
    }
}

/// The start of the login packet. Sent alone, it asks for TLS.
fn login_header(handshake: &Handshake) -> Vec<u8> {
    let tls = if handshake.uses_tls { WITH_TLS } else { 0 };
    let numbers = [CAPABILITIES | WITH_DATABASE | tls, MAX_MESSAGE_BYTES as u32];
    [numbers.map(u32::to_le_bytes).as_flattened(), &[UTF8MB4], &[0; 23]].concat()
}

/// The bytes before the first NUL, and those after it.
fn until_nul(bytes: &[u8]) -> (&[u8], &[u8]) {
    bytes.iter().position(|it| *it == 0).map_or((bytes, &[]), |at| (&bytes[..at], &bytes[at + 1..]))
}

/// Reads a packet's sequence number and payload.
async fn read_packet(from: &mut dyn Connection) -> Result<(u8, Vec<u8>), Status> {
    let mut header = [0; 4];
    receive(from, &mut header).await?;
    let sequence = std::mem::take(&mut header[3]);
    let mut payload = match u32::from_le_bytes(header) as usize {
        length @ ..=MAX_MESSAGE_BYTES => vec![0; length],
        _ => return Err(other_protocol(SPEC.label)),
    };
    receive(from, &mut payload).await?;
    Ok((sequence, payload))
}

async fn write_packet(to: &mut dyn Connection, sequence: u8, payload: &[u8]) -> Result<(), Status> {
    send(to, &[&payload.len().to_le_bytes()[..3], &[sequence], payload].concat()).await
}
