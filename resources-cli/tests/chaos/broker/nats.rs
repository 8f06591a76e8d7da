//! Runs a NATS server, and causes its faults.

use std::time::Duration;

use async_nats::{Client, ConnectOptions};
use resources_core::test_support::{Nats, in_time};
use serde_json::{Value, json};

use super::on_thread;
use crate::pass;

/// The account of the programs. Its only user has this name and password, too.
const PROGRAMS: &str = "programs";

/// The name and password of the system account, which may close connections.
const OPERATOR: &str = "operator";

/// The value for an account's storage limit that defers to the server's limit.
const UNLIMITED: i64 = -1;

#[derive(Debug)]
pub(crate) struct Server {
    /// `None` only while a thread uses it.
    nats: Option<Nats>,
    port: u16,
    pub(crate) kills: u32,
}

impl Server {
    pub(crate) async fn start() -> Self {
        let nats = on_thread(|| Nats::start_with(&accounts(UNLIMITED))).await;
        Self { port: nats.port(), nats: Some(nats), kills: 0 }
    }

    pub(crate) const fn port(&self) -> u16 {
        self.port
    }

    /// Kills the server with SIGKILL, and restarts it with the same data after `time`.
    pub(crate) async fn be_down_for(&mut self, time: Duration) {
        self.interrupt(Nats::kill, time, Nats::start_again).await;
        self.kills += 1;
    }

    /// Stops the server cleanly, as for an upgrade, and restarts it with the same data after
    /// `time`.
    pub(crate) async fn be_stopped_for(&mut self, time: Duration) {
        self.interrupt(Nats::stop, time, Nats::start_again).await;
    }

    /// Freezes the server. Its connections stay open but silent, and afterwards all its timers
    /// expire at once.
    pub(crate) async fn be_frozen_for(&mut self, time: Duration) {
        self.interrupt(|nats| nats.freeze(), time, |nats| nats.thaw()).await;
    }

    /// Lowers the storage limit, so that every stream refuses new messages.
    pub(crate) async fn be_full_for(&mut self, time: Duration) {
        let limit = |bytes| move |nats: &mut Nats| nats.reload(&accounts(bytes));
        self.interrupt(limit(1), time, limit(UNLIMITED)).await;
    }

    /// Closes every connection of the programs, as an operator would.
    pub(crate) async fn close_connections(&self) {
        let operator = self.log_in(OPERATOR).await;
        let list = ask(&operator, "$SYS.REQ.SERVER.PING.CONNZ", &json!({"acc": PROGRAMS})).await;
        let server = list["server"]["id"].as_str().expect("the id of the server");
        let subject = format!("$SYS.REQ.SERVER.{server}.KICK");
        for connection in list["data"]["connections"].as_array().expect("a list of connections") {
            let response = ask(&operator, &subject, &json!({"cid": connection["cid"]})).await;
            // Another fault may have closed the connection meanwhile.
            let error = response["error"]["description"].as_str();
            assert!(error.is_none_or(|error| error.starts_with("no such client")), "{response}");
        }
    }

    /// Messages in `stream`. A work queue keeps each until it is acknowledged.
    pub(crate) async fn messages(&self, stream: &str) -> u64 {
        let client = self.log_in(PROGRAMS).await;
        let info = ask(&client, &format!("$JS.API.STREAM.INFO.{stream}"), &json!({})).await;
        info["state"]["messages"].as_u64().unwrap_or_else(|| panic!("no stream {stream}: {info}"))
    }

    /// Runs `begin`, and `end` after `time`. Both block, so each runs in a thread.
    async fn interrupt(
        &mut self,
        begin: impl FnOnce(&mut Nats) + Send + 'static,
        time: Duration,
        end: impl FnOnce(&mut Nats) + Send + 'static,
    ) {
        self.on(begin).await;
        pass(time).await;
        self.on(end).await;
    }

    async fn on(&mut self, work: impl FnOnce(&mut Nats) + Send + 'static) {
        let mut nats = self.nats.take().expect("no other thread uses it");
        let done = on_thread(move || {
            work(&mut nats);
            nats
        });
        self.nats = Some(done.await);
    }

    /// Connects a client without timeouts, which a stalled test host would exceed.
    async fn log_in(&self, user: &str) -> Client {
        let options = ConnectOptions::with_user_and_password(user.to_owned(), user.to_owned());
        let options = options.request_timeout(None).retry_on_initial_connect();
        let client = options.connect(format!("127.0.0.1:{}", self.port)).await;
        client.expect("an address")
    }
}

/// The programs' broker URL, for a server or a proxy at `port`.
pub(super) fn url_at(port: u16) -> String {
    format!("nats://{PROGRAMS}:{PROGRAMS}@127.0.0.1:{port}")
}

/// The server's accounts. An account's storage limit can change while the server runs, unlike the
/// server's own.
fn accounts(store_bytes: i64) -> String {
    let users = |name: &str| format!("users: [{{ user: {name}, password: {name} }}]");
    format!(
        "accounts {{
           {PROGRAMS} {{ {}, jetstream {{ max_file: {store_bytes} }} }}
           {OPERATOR} {{ {} }}
         }}
         system_account: {OPERATOR}",
        users(PROGRAMS),
        users(OPERATOR),
    )
}

async fn ask(client: &Client, subject: &str, body: &Value) -> Value {
    let response = client.request(subject.to_owned(), body.to_string().into());
    let response = in_time(&format!("an answer to {subject}"), response).await;
    serde_json::from_slice(&response.expect("the server answers").payload).expect("JSON")
}
