//! Tests that ordinary spellings of values are accepted, and that an error names its cause.

use std::io::Write as _;
use std::net::TcpListener;
use std::process::{Command, Output};

fn resources(arguments: &[&str]) -> Output {
    Command::new(env!("CARGO_BIN_EXE_resources"))
        .args(arguments)
        .env_clear()
        .output()
        .expect("it runs")
}

#[test]
fn a_rules_file_takes_ordinary_spellings() {
    let rules = r#"
        default.cpu = { raise = "85.5%", hold = "7 Minutes" }
        default.memory = { raise = "high", clear = "Medium" }
        default.iowait.raise = "44%"
        default.network.raise = "100MiB/s"
        default.figures.errors.raise = 0.001
        default.disks."/a\u202eb".raise = 95
        reaction.a = { type = "log", rate = "17/minute" }
        reaction.b = { type = "log", rate = "18 per Hour" }
        reaction.c = { type = "Webhook", url = "http://127.0.0.1:9/", method = "put" }
        route = [{ to = ["a", "b", "c"] }]
    "#;
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, rules).unwrap();
    let run = resources(&["observer", "check", file.path().to_str().unwrap()]);
    let shown = String::from_utf8([run.stdout, run.stderr].concat()).unwrap();
    for words in ["85.5%", "7 min", "HIGH", "44%", "105 MB/s", "0.001", "17 ", "18 ", "a\\u202eb"] {
        assert!(shown.contains(words), "{words}: {shown}");
    }
}

#[test]
fn a_server_of_another_protocol_is_named_with_the_remedy() {
    const NATS: &str = "INFO {\"server_id\":\"a\",\"version\":\"2.10.27\"}\r\n";
    for (scheme, greeting, remedy) in [
        ("amqp", NATS, "nats:// for NATS"),
        ("amqps", NATS, "does not speak TLS"),
        ("nats", "HTTP/1.1 400 Bad Request\r\n\r\n", "amqp:// for RabbitMQ"),
    ] {
        let server = TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("{scheme}://{}", server.local_addr().unwrap());
        std::thread::spawn(move || {
            let greet = |mut client: std::net::TcpStream| {
                client.write_all(greeting.as_bytes()).map(|()| client)
            };
            // Keeps the connections open.
            server.incoming().flatten().map(greet).take(100).collect::<Vec<_>>()
        });
        let run = resources(&["send", "ping", "--timeout", "2s", "--broker-url", &url]);
        let error = String::from_utf8(run.stderr).unwrap();
        assert!(error.contains(remedy), "{scheme}: {error}");
    }
}
