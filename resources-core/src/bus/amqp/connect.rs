//! Opens one connection to RabbitMQ, with a timeout for every step, and explains its errors.

use std::fmt::Display;
use std::io;
use std::net::{Shutdown, SocketAddr};
use std::sync::Mutex;
use std::time::Duration;

use async_compat::CompatExt as _;
use lapin::protocol::connection::parse_start;
use lapin::protocol::{AMQPErrorKind, AMQPHardError, AMQPSoftError};
use lapin::tcp::AsyncTcpStream;
use lapin::types::AMQPValue;
use lapin::uri::{
    AMQPAuthority, AMQPQueryString, AMQPScheme, AMQPUri, AMQPUserInfo, SASLMechanism,
};
use lapin::{Connection, ConnectionProperties, ErrorKind};
use resources_model::remedy;
use resources_service::lock;
use socket2::{SockRef, Socket, TcpKeepalive};
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio::time::timeout;

use super::frames::{FRAME_HEAD_BYTES, METHOD_FRAME};
use super::socket::{self, BrokerStream};
use crate::bus::access::Access;
use crate::bus::broker_url::ServerUrl;
use crate::bus::findings::{Greeting, Product};
use crate::bus::session::SessionError;
use crate::bus::settings::BusConfig;

/// The timeout for the TLS handshake, and for the AMQP handshake. Both are slow while a broker is
/// starting or under load.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);

/// The first bytes that an AMQP 0-9-1 client sends. The broker responds with its greeting.
const PROTOCOL_HEADER: &[u8] = b"AMQP\x00\x00\x09\x01";

/// The maximum size of a greeting. RabbitMQ's has about 500 bytes.
const MAX_GREETING_BYTES: u32 = 65_536;

/// The error when another kind of server listens at the broker's port.
const NO_AMQP: &str = "the server does not speak AMQP 0-9-1; check the port (RabbitMQ has 5672, \
                       its management UI 15672), and write amqps:// for TLS or nats:// for NATS";

/// The remedy when the broker refuses the user of the default URL.
const NO_GUEST: &str =
    "set RESOURCES_BROKER_URL to the URL that `resources hub url` prints on the hub";

impl From<lapin::Error> for SessionError {
    /// Classifies an error by whether waiting may help.
    fn from(error: lapin::Error) -> Self {
        match protocol_error(&error) {
            Some(
                AMQPErrorKind::Soft(AMQPSoftError::ACCESSREFUSED)
                | AMQPErrorKind::Hard(AMQPHardError::NOTALLOWED),
            ) => Self::Refused(reason(&error)),
            _ => Self::Unreachable(reason(&error)),
        }
    }
}

/// The broker's error code. In AMQP, a soft error closes only its channel, and a hard error closes
/// the connection.
pub(super) fn protocol_error(error: &lapin::Error) -> Option<&AMQPErrorKind> {
    match error.kind() {
        ErrorKind::ProtocolError(protocol) => Some(protocol.kind()),
        _ => None,
    }
}

/// The error message of the broker or of the operating system, without the text that lapin adds. A
/// remedy follows if one is known.
pub(super) fn reason(error: &lapin::Error) -> String {
    match error.kind() {
        ErrorKind::ProtocolError(protocol) => {
            let message = protocol.get_message().to_string();
            match remedy_for(protocol.kind(), &message) {
                Some(remedy) => remedy::join(&message, remedy),
                None => message,
            }
        }
        ErrorKind::IOError(io) => io.to_string(),
        ErrorKind::ParsingError(_) | ErrorKind::InvalidProtocolVersion(_) => NO_AMQP.to_owned(),
        _ => error.to_string(),
    }
}

/// The remedy for a broker error. This needs the message too, because each code has several causes.
fn remedy_for(kind: &AMQPErrorKind, message: &str) -> Option<&'static str> {
    match kind {
        _ if is_limit(message) && message.contains("limit in vhost") => {
            Some("raise the limit: rabbitmqctl set_vhost_limits")
        }
        _ if is_limit(message) => {
            Some("raise cluster_queue_limit or cluster_exchange_limit in rabbitmq.conf")
        }
        _ if message.contains("does not have a") && message.contains("replica") => Some(
            "in a cluster, use a node that has one, or run `rabbitmq-streams add_replica`. If \
                 this lasts on a single node, see docs/troubleshooting.md#rabbitmqs-data-is-damaged",
        ),
        AMQPErrorKind::Soft(AMQPSoftError::NOTFOUND) if message.contains("home node") => Some(
            "start that node of the broker. If this lasts while it runs, see \
                 docs/troubleshooting.md#rabbitmqs-data-is-damaged",
        ),
        AMQPErrorKind::Soft(AMQPSoftError::NOTFOUND) => {
            Some("start an analyzer, which declares all exchanges and queues")
        }
        _ => None,
    }
}

/// Whether a declaration failed because the broker has reached its limit of queues or exchanges.
fn is_limit(message: &str) -> bool {
    message.contains("cannot declare") && message.contains("limit")
}

/// Whether a declaration failed because something with that name exists with other arguments.
/// RabbitMQ uses the same error code when a limit on queues or exchanges is reached.
pub(super) fn is_conflict(error: &lapin::Error) -> bool {
    let ErrorKind::ProtocolError(protocol) = error.kind() else { return false };
    matches!(protocol.kind(), AMQPErrorKind::Soft(AMQPSoftError::PRECONDITIONFAILED))
        && !is_limit(protocol.get_message().as_str())
}

fn unreachable(step: &str, error: &dyn Display) -> SessionError {
    SessionError::unreachable(format_args!("{step}: {error}"))
}

/// Replaces the TLS library's message if it only means that the server does not speak TLS.
fn explain_tls(message: &str) -> &str {
    if message.contains("corrupt message") {
        "the server does not speak TLS; check the port (RabbitMQ has 5671 for TLS), or write \
         amqp://. For NATS write tls://"
    } else {
        message
    }
}

/// Reads the broker's greeting and certificate, which lapin does not expose. Does not log in.
pub(in crate::bus) async fn greet(access: &Access) -> Result<Greeting, SessionError> {
    let (stream, _) = open(access, &mut None).await?;
    let certificate = match &stream {
        AsyncTcpStream::Rustls(stream) => {
            let chain = stream.get_ref().1.peer_certificates().unwrap_or_default();
            chain.first().map(|certificate| certificate.to_vec())
        }
        _ => None,
    };
    Ok(Greeting { product: read_product(stream).await, certificate })
}

async fn read_product(stream: BrokerStream) -> Result<Option<Product>, SessionError> {
    let greeting = timeout(HANDSHAKE_TIMEOUT, read_greeting(stream.compat()))
        .await
        .map_err(|_| unreachable("no greeting", &format!("{HANDSHAKE_TIMEOUT:?} are over")))?
        .map_err(|error| unreachable("no greeting", &error))?;
    // The greeting begins with four bytes for its class and method.
    let Ok((_, start)) = parse_start(greeting.get(4..).unwrap_or_default()) else {
        return Err(SessionError::unreachable(NO_AMQP));
    };
    let text = |name: &str| match start.server_properties.inner().get(name)? {
        AMQPValue::LongString(text) => Some(String::from_utf8_lossy(text.as_bytes()).into_owned()),
        _ => None,
    };
    Ok(text("product").zip(text("version")).map(|(name, version)| Product { name, version }))
}

async fn read_greeting(mut stream: impl AsyncRead + AsyncWrite + Unpin) -> io::Result<Vec<u8>> {
    stream.write_all(PROTOCOL_HEADER).await?;
    stream.flush().await?;
    let mut head = [0; FRAME_HEAD_BYTES];
    stream.read_exact(&mut head).await?;
    let size = u32::from_be_bytes([head[3], head[4], head[5], head[6]]);
    if head[0] != METHOD_FRAME || size > MAX_GREETING_BYTES {
        return Err(io::Error::other(NO_AMQP));
    }
    let mut greeting = vec![0; size as usize];
    stream.read_exact(&mut greeting).await?;
    Ok(greeting)
}

/// Connects to the broker, with TLS if its URL says so. See [`connect`] for `node`. Also returns a
/// second handle to the socket, with which the caller can shut it down.
async fn open(
    access: &Access,
    node: &mut Option<SocketAddr>,
) -> Result<(BrokerStream, Socket), SessionError> {
    let url = &access.url;
    let (tcp, host) = access.connect_tcp(node).await?;
    let hangup = prepare(&tcp, url).map_err(|error| unreachable("cannot set up", &error))?;

    let stream = AsyncTcpStream::Plain(tcp.compat());
    let stream = if url.tls {
        // Don't use `into_tls`, which fails on a system without CA certificates.
        let tls = access.client_config().map_err(|reason| unreachable("TLS", &reason))?;
        timeout(HANDSHAKE_TIMEOUT, stream.into_rustls(&tls.into(), &host.name))
            .await
            .map_err(|_| {
                unreachable("no TLS handshake", &format!("{HANDSHAKE_TIMEOUT:?} are over"))
            })?
            .map_err(|error| unreachable("TLS", &explain_tls(&error.to_string())))?
    } else {
        stream
    };
    Ok((stream, hangup))
}

/// Connects and logs in. The broker lists the connection under `purpose`. `node` holds the address
/// of the previous connection, so that other nodes are tried first, and is set to the new address.
pub(super) async fn connect(
    config: &BusConfig,
    url: &ServerUrl,
    purpose: &str,
    node: &mut Option<SocketAddr>,
) -> Result<Connection, SessionError> {
    let access = config.files.access(url, &config.tls).await;
    let (stream, hangup) = open(&access, node).await?;
    // Hand out the stream only once, so that lapin cannot reconnect by itself.
    let stream = Mutex::new(Some(AsyncTcpStream::Plain(socket::Socket::new(stream))));
    let handshake = Connection::connector(
        uri(&access.url),
        socket::runtime(),
        async move |_, _| {
            let taken = lock(&stream).take();
            taken.ok_or_else(|| io::Error::from(io::ErrorKind::ConnectionAborted).into())
        },
        ConnectionProperties::default()
            .with_connection_name(format!("{} {purpose}", config.application).into()),
    );
    let connected = match timeout(HANDSHAKE_TIMEOUT, handshake).await {
        Ok(connected) => connected.map_err(|error| match protocol_error(&error) {
            // lapin reads the greeting of another protocol as the header of a huge frame.
            Some(AMQPErrorKind::Hard(AMQPHardError::FRAMEERROR)) => {
                SessionError::unreachable(NO_AMQP)
            }
            Some(AMQPErrorKind::Soft(AMQPSoftError::ACCESSREFUSED))
                if access.url.username == "guest" =>
            {
                SessionError::Refused(remedy::join(reason(&error).trim_end_matches('.'), NO_GUEST))
            }
            _ => error.into(),
        }),
        Err(_) => Err(unreachable("no AMQP handshake", &format!("{HANDSHAKE_TIMEOUT:?} are over"))),
    };
    // Shut the socket down, because an abandoned handshake would continue in lapin's thread.
    if connected.is_err()
        && let Err(error) = hangup.shutdown(Shutdown::Both)
    {
        tracing::debug!(%error, "cannot shut down the socket of a failed attempt");
    }
    connected
}

/// Turns on `TCP_NODELAY` and keepalive, and returns a second handle to the socket.
///
/// `TCP_USER_TIMEOUT` is not set, because it would also disconnect a publisher from a broker that
/// has stopped reading during an alarm. AMQP heartbeats detect a dead peer just as fast.
fn prepare(tcp: &TcpStream, url: &ServerUrl) -> io::Result<Socket> {
    tcp.set_nodelay(true)?;
    let heartbeat = Duration::from_secs(u64::from(url.heartbeat_seconds));
    let socket = SockRef::from(tcp);
    socket.set_tcp_keepalive(&TcpKeepalive::new().with_time(heartbeat).with_interval(heartbeat))?;
    socket.try_clone()
}

/// Builds lapin's URI from our parsed URL, so that a URL has the same meaning for the socket, for
/// lapin and in error messages.
fn uri(url: &ServerUrl) -> AMQPUri {
    AMQPUri {
        scheme: if url.tls { AMQPScheme::AMQPS } else { AMQPScheme::AMQP },
        authority: AMQPAuthority {
            userinfo: AMQPUserInfo {
                username: url.username.clone(),
                password: url.password.clone(),
            },
            // Host and port are unused, because the stream is already connected.
            ..AMQPAuthority::default()
        },
        vhost: url.vhost.clone(),
        query: AMQPQueryString {
            frame_max: Some(url.frame_max_bytes),
            channel_max: None,
            heartbeat: Some(url.heartbeat_seconds),
            connection_timeout: None,
            auth_mechanism: Some(if url.uses_external_auth {
                SASLMechanism::External
            } else {
                SASLMechanism::Plain
            }),
        },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_cause_has_its_remedy() {
        let not_found = AMQPErrorKind::Soft(AMQPSoftError::NOTFOUND);
        let failed = AMQPErrorKind::Soft(AMQPSoftError::PRECONDITIONFAILED);
        let closed = AMQPErrorKind::Hard(AMQPHardError::RESOURCEERROR);
        for (kind, message, expected) in [
            (&not_found, "no exchange 'resources' in vhost '/'", "start an analyzer"),
            (
                &not_found,
                "home node 'rabbit@a' of durable queue 'resources.measures' in vhost '/' is down or \
                 inaccessible",
                "start that node",
            ),
            (
                &failed,
                "queue 'resources.analyses' in vhost '/' does not have a replica on the local node",
                "add_replica",
            ),
            (
                &closed,
                "queue 'resources.analyses' in vhost '/' does not have a running local replica",
                "add_replica",
            ),
            (
                &failed,
                "cannot declare queue 'resources.measures': queue limit in vhost '/' (3) is reached",
                "set_vhost_limits",
            ),
            (
                &failed,
                "cannot declare queue 'resources.measures': queue limit in cluster (3) is reached",
                "cluster_queue_limit",
            ),
        ] {
            let remedy = remedy_for(kind, message).unwrap_or_default();
            assert!(remedy.contains(expected), "{message}: {remedy}");
        }
        assert_eq!(remedy_for(&failed, "inequivalent arg 'x-max-length-bytes'"), None);
    }
}
