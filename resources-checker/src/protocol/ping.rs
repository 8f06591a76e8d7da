//! Runs a ping check, which measures packet loss and the round-trip time. It needs no privileges,
//! because it uses an ICMP datagram socket.

use std::io::{self, ErrorKind};
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use resources_model::quantity::counted;
use socket2::{Domain, Protocol, Socket, Type};
use tokio::net::UdpSocket;
use tokio::time::{Instant, timeout_at};

use super::spec::{Port, ProtocolSpec, UrlRest};
use crate::keys::common::ATTEMPTS;
use crate::keys::description::{Group, key};
use crate::outcome::{Cause, CauseKind, Status};
use crate::probe::client::Client;
use crate::probe::route::{Route, first_working};
use crate::probe::trace::{Phase, Trace, cause, failed};

pub(super) const SPEC: ProtocolSpec = ProtocolSpec {
    label: "Ping",
    schemes: &[("ping", Port::Unused)],
    form: "ping://host",
    example: "router.example.com",
    summary: "Up while it replies to a ping.",
    rest: UrlRest::Nothing,
    groups: &[ATTEMPTS, KEYS],
    read: |check| {
        let count = check.keys.read("count", |it| it.number(1..=MAX_PINGS))?;
        Ok(Box::new(Ping { count: count.unwrap_or(PINGS) }))
    },
};

#[rustfmt::skip]
const KEYS: Group = Group { heading: "Ping", keys: &[
    key("count", "`3`", "The number of pings in one attempt, up to 20. They are at most 200 ms apart."),
] };

const PINGS: u8 = 3;
const MAX_PINGS: u8 = 20;

/// The time between two pings.
const SPACING: Duration = Duration::from_millis(200);

/// Once any reply has arrived, the last ping counts as lost after this time, or after three times
/// the slowest round trip if that is longer.
const LAST_REPLY_TIMEOUT: Duration = Duration::from_secs(1);

const HEADER_BYTES: usize = 8;

/// The highest group that every kernel accepts in `ping_group_range`.
const MAX_GROUP: u64 = i32::MAX as u64;

type Token = [u8; 16];

#[derive(PartialEq)]
struct Ping {
    count: u8,
}

impl Client for Ping {
    fn describe(&self) -> Vec<String> {
        vec![format!("sends {}, expects a reply", counted(&self.count.to_string(), "ping"))]
    }

    async fn attempt(&self, route: &Route, trace: &mut Trace) -> Result<(), Status> {
        let count = self.count;
        let addresses = route.addresses(trace).await?;
        trace.begin(Phase::Response);
        trace.timeout_status = Some(failed("no reply"));
        // Stop shortly before the deadline. At the deadline the attempt is cancelled, and the replies
        // so far would be lost.
        let end = trace.deadline - (trace.time_left() / 10).min(Duration::from_millis(50));
        let first_reply = |address| async move {
            let mut series = Series::new(address, route.source, count, end)?;
            series.run(1).await?;
            if series.round_trips.is_empty() { Err(failed("no reply")) } else { Ok(series) }
        };
        trace.outcome.loss = Some(100.0);
        let first = first_working(&addresses, trace, first_reply).await;
        if matches!(first, Err(Status::Unknown(_))) {
            trace.outcome.loss = None;
        }
        let (address, mut series) = first?;
        // An error after the first reply only means that pings are lost.
        series.run(count.into()).await.ok();
        let (sent, replies) = (series.sent.len(), series.round_trips.len());
        let lost = sent - replies;
        trace.outcome.loss = Some(100.0 * lost as f64 / sent as f64);
        trace.outcome.phases.response =
            Some(series.round_trips.iter().sum::<Duration>() / replies as u32);
        trace.step(format!("{} replied to {replies} of {sent} pings", address.ip()));
        if lost > 0 {
            Err(Status::Degraded(format!("{lost} of {sent} pings lost").into()))
        } else {
            Ok(())
        }
    }
}

/// The pings to one address.
struct Series {
    socket: UdpSocket,
    is_v6: bool,
    /// The random payload of each ping, by which replies are recognised.
    token: Token,
    count: usize,
    spacing: Duration,
    /// When the next ping is due.
    next_at: Instant,
    /// When to stop waiting for replies.
    end: Instant,
    /// When each ping was sent; `None` once it has a reply, so that a duplicate does not count.
    sent: Vec<Option<Instant>>,
    round_trips: Vec<Duration>,
}

impl Series {
    fn new(
        address: SocketAddr,
        source: Option<IpAddr>,
        count: u8,
        end: Instant,
    ) -> Result<Self, Status> {
        let (now, is_v6) = (Instant::now(), address.is_ipv6());
        let protocol = if is_v6 { Protocol::ICMPV6 } else { Protocol::ICMPV4 };
        let socket = Socket::new(Domain::for_address(address), Type::DGRAM, Some(protocol));
        let socket = socket.map_err(cause_of_socket)?;
        if let Some(source) = source {
            socket.bind(&SocketAddr::new(source, 0).into()).map_err(cause)?;
        }
        socket
            .set_nonblocking(true)
            .and_then(|()| socket.connect(&address.into()))
            .map_err(cause)?;
        Ok(Self {
            socket: UdpSocket::from_std(socket.into()).map_err(cause)?,
            is_v6,
            token: fastrand::u128(..).to_be_bytes(),
            count: count.into(),
            // Leave half of the time for the last reply.
            spacing: SPACING.min(end.saturating_duration_since(now) / (2 * u32::from(count))),
            next_at: now,
            end,
            sent: Vec::new(),
            round_trips: Vec::new(),
        })
    }

    /// Sends and receives until there are `wanted` replies, or the time is up.
    async fn run(&mut self, wanted: usize) -> Result<(), Status> {
        let mut packet = [0; 128];
        while self.round_trips.len() < wanted {
            let has_more = self.sent.len() < self.count;
            let until = match self.round_trips.iter().max() {
                _ if has_more => self.next_at,
                Some(slowest) => self.next_at + LAST_REPLY_TIMEOUT.max(*slowest * 3),
                None => self.end,
            };
            match timeout_at(until.min(self.end), self.socket.recv(&mut packet)).await {
                Ok(length) => self.receive(&packet[..length.map_err(cause)?]),
                Err(_) if has_more && Instant::now() < self.end => self.send().await?,
                Err(_) => break,
            }
        }
        Ok(())
    }

    async fn send(&mut self) -> Result<(), Status> {
        let packet = request(self.is_v6, self.sent.len() as u16, &self.token);
        let now = Instant::now();
        self.sent.push(Some(now));
        self.next_at = now + self.spacing;
        self.socket.send(&packet).await.map(drop).map_err(cause)
    }

    fn receive(&mut self, packet: &[u8]) {
        let sequence = sequence_of_reply(packet, self.is_v6, &self.token);
        let sent = sequence.and_then(|sequence| self.sent.get_mut(usize::from(sequence))?.take());
        self.round_trips.extend(sent.map(|sent| sent.elapsed()));
    }
}

fn cause_of_socket(error: io::Error) -> Status {
    if error.kind() != ErrorKind::PermissionDenied {
        return cause(error);
    }
    let last = last_group(&std::fs::read_to_string("/proc/self/gid_map").unwrap_or_default());
    let text = "this host does not allow ping; to allow it for good, run on the host";
    Status::Unknown(Cause::new(CauseKind::LocalSocket, text).with_command(&format!(
        "echo 'net.ipv4.ping_group_range = 0 {last}' | sudo tee /etc/sysctl.d/60-ping.conf && sudo \
         sysctl -p /etc/sysctl.d/60-ping.conf",
    )))
}

/// The highest group with which `ping_group_range` can end. In a user namespace, such as an
/// unprivileged LXC guest, the kernel accepts only a group that `gid_map` lists.
fn last_group(gid_map: &str) -> u64 {
    let last = gid_map.lines().filter_map(|line| {
        let mut numbers = line.split_whitespace().flat_map(str::parse::<u64>);
        (numbers.next()? + numbers.last()?).checked_sub(1)
    });
    last.max().unwrap_or(MAX_GROUP).min(MAX_GROUP)
}

fn request(is_v6: bool, sequence: u16, token: &Token) -> Vec<u8> {
    let [high, low] = sequence.to_be_bytes();
    let mut packet =
        [&[if is_v6 { 128 } else { 8 }, 0, 0, 0, 0, 0, high, low], &token[..]].concat();
    // Linux computes the checksum itself; macOS does so only for IPv6.
    let sum: u32 = packet.chunks(2).map(|it| u32::from(u16::from_be_bytes([it[0], it[1]]))).sum();
    let folded = (sum & 0xffff) + (sum >> 16);
    packet[2..4].copy_from_slice(&(!((folded + (folded >> 16)) as u16)).to_be_bytes());
    packet
}

/// Returns the sequence number if `packet` is a reply to us. A reply is recognised by its payload,
/// because the kernel replaces the identifier.
pub(crate) fn sequence_of_reply(packet: &[u8], is_v6: bool, token: &Token) -> Option<u16> {
    // macOS leaves the IPv4 header in front.
    let skipped = packet.first().filter(|first| !is_v6 && *first >> 4 == 4);
    let packet = packet.get(skipped.map_or(0, |first| usize::from(first & 0xf) * 4)..)?;
    let (header, payload) = packet.split_at_checked(HEADER_BYTES)?;
    let is_reply = header[0] == if is_v6 { 129 } else { 0 };
    (is_reply && payload == token).then(|| u16::from_be_bytes([header[6], header[7]]))
}

#[cfg(test)]
mod tests;
