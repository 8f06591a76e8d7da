use std::net::SocketAddr;

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpSocket};

use super::*;
use crate::notifications::Channels;

/// A port that is bound but not listening, so it refuses connections while the socket exists.
fn closed_port() -> (TcpSocket, SocketAddr) {
    let socket = TcpSocket::new_v4().unwrap();
    socket.bind(([127, 0, 0, 1], 0).into()).unwrap();
    let address = socket.local_addr().unwrap();
    (socket, address)
}

/// The reason that the dashboard shows for a failed test of the channel with these `keys`.
async fn reported_reason(keys: &str) -> String {
    let channels = Channels::parse("r.toml", &format!("[reaction.a]\n{keys}")).unwrap();
    channels.test_for_dashboard("a").unwrap().await.unwrap_err()
}

#[tokio::test]
async fn the_reason_does_not_depend_on_the_name_of_the_server() {
    // As the proxy, the closed port keeps all traffic on the loopback interface.
    let (_socket, proxy) = closed_port();
    for name in ["home", "duckdns", "tls", "certificate", "lookup"] {
        let keys =
            format!("type = 'ntfy'\nurl = 'http://{name}.invalid/topic'\nproxy = 'http://{proxy}'");
        assert_eq!(reported_reason(&keys).await, ConnectFailure::Refused.short_reason(), "{name}");
    }
}

#[tokio::test]
async fn the_reason_does_not_depend_on_the_address_of_the_recipient() {
    let (_socket, server) = closed_port();
    let keys = format!(
        "type = 'email'\nserver = '127.0.0.1'\nport = {}\nfrom = 'a@b.invalid'\n\
         to = ['certificate@dns.invalid']",
        server.port()
    );
    assert_eq!(reported_reason(&keys).await, ConnectFailure::Refused.short_reason());
}

#[tokio::test]
async fn https_to_a_plain_http_server_is_a_tls_failure() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let keys = format!("type = 'webhook'\nurl = 'https://{}/'", listener.local_addr().unwrap());
    tokio::spawn(async move {
        let (mut stream, _) = listener.accept().await.unwrap();
        stream.write_all(b"HTTP/1.1 400 Bad Request\r\n\r\n").await.unwrap();
        stream.read_to_end(&mut Vec::new()).await.ok();
    });
    assert_eq!(reported_reason(&keys).await, ConnectFailure::Tls.short_reason());
}

#[test]
fn a_connect_error_is_classified_by_its_type_and_not_by_its_text() {
    let untrusted = rustls::Error::from(rustls::CertificateError::UnknownIssuer);
    let wrapped_twice = io::Error::other(io::Error::new(io::ErrorKind::InvalidData, untrusted));
    assert_eq!(ConnectFailure::of(&wrapped_twice), ConnectFailure::Certificate);
    let misleading = io::Error::other("dns lookup refused the tls certificate");
    assert_eq!(ConnectFailure::of(&misleading), ConnectFailure::Other);
}

#[test]
fn each_kind_has_its_released_label_and_a_short_reason() {
    use ConnectFailure::{Certificate, Other};
    for (kind, label, reason) in [
        (FailureKind::HttpStatus(401), "http_401", "responded 401 Unauthorized; check the token"),
        (FailureKind::SmtpStatus(554), "smtp_554", "responded 554;"),
        (FailureKind::Credentials, "login", "refused the credentials"),
        (FailureKind::Connect(Certificate), "connect", "does not trust"),
        (FailureKind::MailTls(Certificate), "tls", "does not trust"),
        (FailureKind::Connect(Other), "connect", "cannot connect"),
        (FailureKind::ProgramExit, "exit_code", "cannot connect"),
    ] {
        assert_eq!(kind.label(), label);
        assert!(kind.short_reason(None).contains(reason), "{}", kind.short_reason(None));
    }
}
