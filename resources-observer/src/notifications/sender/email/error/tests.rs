use std::time::Duration;

use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::TcpListener;

use super::super::smtp::{Login, Server, TlsMode};
use super::*;

/// Sends an email to a server that responds with `reply` to the line that begins with `step`.
async fn refused(step: &'static str, reply: &'static str) -> SendError {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let port = listener.local_addr().unwrap().port();
    tokio::spawn(async move {
        let (read, mut write) = listener.accept().await.unwrap().0.into_split();
        let (mut lines, mut response) = (BufReader::new(read).lines(), "220 mail");
        loop {
            if !response.is_empty() {
                write.write_all(format!("{response}\r\n").as_bytes()).await.ok();
            }
            let Ok(Some(line)) = lines.next_line().await else { return };
            response = match line.get(..4).unwrap_or(&line) {
                word if word == step => reply,
                "EHLO" => "250-mail\r\n250 AUTH PLAIN",
                "AUTH" => "235 ok",
                "DATA" => "354 go on",
                "text" => "",
                _ => "250 ok",
            };
        }
    });
    let server = Server::new("127.0.0.1", Some(port), TlsMode::None, None).unwrap();
    let (address, login) = ("a@example.com".parse().unwrap(), Login::password("a", "s3cret"));
    let sending = server.send(Some(login), (&address, &address), b"text", Duration::from_secs(60));
    sending.await.unwrap_err()
}

#[tokio::test]
async fn the_step_and_the_enhanced_code_decide_the_advice_and_the_retry() {
    for (step, reply, retry, advice) in [
        ("EHLO", "554 5.7.1 Words", Later, "check hello"),
        ("AUTH", "535 5.7.8 Words", Later, "credentials; check user and password"),
        ("AUTH", "534-5.7.9 Words\r\n534 5.7.9 More", Later, "app password"),
        ("AUTH", "535 5.7.139 Words", Later, "SMTP AUTH"),
        ("MAIL", "530 5.7.0 Words", Later, "needs TLS and a sign-in"),
        ("MAIL", "553 Words", Later, "refused the sender"),
        ("MAIL", "550 5.1.1 Words", Later, "the sender"),
        ("RCPT", "550 5.1.1 Words about a relay", Never, "does not exist"),
        ("RCPT", "550 Words", Never, "refused the recipient"),
        ("RCPT", "553 5.1.8 Words", Later, "check from"),
        ("RCPT", "554 5.7.1 Words", Later, "may relay"),
        ("RCPT", "552 5.2.2 Words", Later, "full"),
        ("RCPT", "451 4.7.1 Words", Later, "greylisting"),
        ("RCPT", "450 4.2.0 Client host rejected: Greylisted", Later, "greylisting"),
        ("RCPT", "454 4.7.1 Relay access denied", Later, "sign in with user"),
        ("RCPT", "554 5.7.1 Client host rejected: Words", Later, "sign in with user"),
        ("RCPT", "450 4.1.8 Words", Later, "check from"),
        ("RCPT", "550 5.1.0 Sender address rejected: Words", Later, "check from"),
        ("RCPT", "504 5.5.2 Helo command rejected: Words", Later, "set hello"),
        (".", "550 5.7.1 Words", WithFewerAlerts, "550; it refused the message"),
        (".", "552 5.3.4 Words", WithFewerAlerts, "too large"),
        (".", "554 5.2.252 Words", Later, "check from"),
        (".", "550 5.7.26 Words", Later, "SPF"),
    ] {
        let error = refused(step, reply).await;
        let reason = error.short_reason();
        assert_eq!(error.retry, retry, "{reply}");
        assert!(reason.contains(advice) && !reason.contains("Words"), "{reply}: {reason}");
    }
}
