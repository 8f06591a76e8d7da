//! Runs a DNS check, which queries one server for one name.

use std::collections::BTreeSet;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::time::Duration;

use hickory_proto::op::{Edns, Message, MessageType, Query, ResponseCode};
use hickory_proto::rr::{Name, RData, RecordType};
use resources_model::quantity::counted;
use resources_model::text::plain_line;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::UdpSocket;
use tokio::time::{Instant, timeout_at};
use url::{Host, Url};

use super::spec::{
    ClientResult, Definition, Port, ProtocolSpec, UrlRest, has_credentials_or_query, is_dns_name,
};
use crate::keys::common::ATTEMPTS;
use crate::keys::description::{Group, OPTIONS, key};
use crate::outcome::Status;
use crate::probe::client::Client;
use crate::probe::expectation::{Pattern, quoted};
use crate::probe::route::{Route, connect, first_working};
use crate::probe::trace::{Phase, Trace, cause, failed, unknown};

pub(super) const SPEC: ProtocolSpec = ProtocolSpec {
    label: "DNS",
    schemes: &[("dns", Port::Standard(53))],
    form: "dns://server/name",
    example: "ns.example.com/shop.example.com",
    summary: "Up while the DNS server before the slash resolves the name after it.",
    rest: UrlRest::Name(query_name),
    groups: &[ATTEMPTS, KEYS],
    read,
};

#[rustfmt::skip]
const KEYS: Group = Group { heading: "DNS", keys: &[
    key("type", "`\"A\"`", "Also `AAAA`, `CAA`, `CNAME`, `MX`, `NS`, `PTR`, `SOA`, `SRV` and `TXT`. `dns://server/10.0.0.1` queries the `PTR` of that address.")
        .field(OPTIONS, ["text", "Record type", ""]),
    key("answers", "at least one record", "All records of the type, in any order, as `dig +short` shows them, such as `[\"10 mail.example.com\"]`. `[]` expects none.")
        .field(OPTIONS, ["lines", "Expected records", "One per line. Leave this empty to accept any record."]),
    key("includes", "", "Records that must be among the answers. For `MX`, `SRV` and `CAA`, the name at a record's end is enough.")
        .field(OPTIONS, ["lines", "Answers must include", "One record per line. Other records may be there too."]),
    key("matches", "", "A regular expression that at least one record must match, such as `'^v=spf1 '`."),
    key("rcode", "`\"NOERROR\"`", "The expected response code; also `NXDOMAIN`, `SERVFAIL`, `REFUSED`, `FORMERR` and `NOTIMP`."),
] };

pub(crate) const TYPES: [(&str, RecordType); 10] = [
    ("A", RecordType::A),
    ("AAAA", RecordType::AAAA),
    ("CAA", RecordType::CAA),
    ("CNAME", RecordType::CNAME),
    ("MX", RecordType::MX),
    ("NS", RecordType::NS),
    ("PTR", RecordType::PTR),
    ("SOA", RecordType::SOA),
    ("SRV", RecordType::SRV),
    ("TXT", RecordType::TXT),
];

const CODES: [(&str, ResponseCode); 6] = [
    ("NOERROR", ResponseCode::NoError),
    ("NXDOMAIN", ResponseCode::NXDomain),
    ("SERVFAIL", ResponseCode::ServFail),
    ("REFUSED", ResponseCode::Refused),
    ("FORMERR", ResponseCode::FormErr),
    ("NOTIMP", ResponseCode::NotImp),
];

/// The largest UDP response that needs no fragmentation.
const DATAGRAM_BYTES: u16 = 1232;

/// An unanswered query is sent again after this time, since one lost datagram is not an outage.
const RESEND_AFTER: Duration = Duration::from_secs(1);

/// The maximum number of records that are shown in the description of an attempt.
const MAX_SHOWN: usize = 10;

/// The name to look up, in lower-case ASCII.
fn query_name(url: &Url) -> Result<String, String> {
    if has_credentials_or_query(url) {
        return Err("write only dns://server/name; the kind of record has its own key".to_owned());
    }
    let path = url.path().trim_matches('/');
    if path.is_empty() {
        return Err("the name to look up is missing; write dns://server/name".to_owned());
    }
    if let Ok(address) = path.parse::<IpAddr>() {
        return Ok(address.to_string());
    }
    match Host::parse(path) {
        Ok(Host::Domain(name)) if is_dns_name(&name) => Ok(name.trim_end_matches('.').to_owned()),
        _ => Err("the name to look up is not valid; write dns://server/example.com".to_owned()),
    }
}

fn read(Definition { url, keys, .. }: Definition<'_>) -> ClientResult {
    let query_name = query_name(&url).map_err(|reason| keys.error("url", reason))?;
    let written_type = keys.read("type", |value| value.one_of(&TYPES))?;
    let (name, record_type) = match (query_name.parse::<IpAddr>(), written_type) {
        (Ok(address), None | Some(RecordType::PTR)) => (Name::from(address), RecordType::PTR),
        (Ok(_), Some(_)) => {
            return Err(
                keys.error("type", "an IP address only has PTR records; look up a name instead")
            );
        }
        (Err(_), _) => {
            let name = Name::from_ascii(format!("{query_name}."));
            let name = name.map_err(|_| keys.error("url", "the name to look up is not valid"))?;
            (name, written_type.unwrap_or(RecordType::A))
        }
    };
    let code = keys.read("rcode", |it| it.one_of(&CODES))?.unwrap_or(ResponseCode::NoError);
    crate::keys::conditions::check_count(keys, &["answers", "includes", "matches"], 0)?;
    let answers = keys.read_all("answers", |it| expected_record(record_type, it.text()?))?;
    let includes = keys.read_all("includes", |it| match it.text()? {
        name if ends_with_name(record_type) && is_dns_name(name) => Ok(normalized(name)),
        record => expected_record(record_type, record),
    })?;
    let matches = keys.read_all("matches", |it| Pattern::new(it.text()?))?;
    let needs_records = includes.is_some()
        || matches.is_some()
        || answers.as_ref().is_some_and(|it| !it.is_empty());
    if code != ResponseCode::NoError && needs_records {
        return Err(keys.error(
            "answers",
            "only a NOERROR response has records; remove them, or remove `rcode`",
        ));
    }
    Ok(Box::new(Dns {
        name,
        record_type,
        code,
        answers: answers.map(|it| it.into_iter().collect()),
        includes: includes.unwrap_or_default(),
        matches: matches.unwrap_or_default(),
    }))
}

#[derive(PartialEq)]
pub(crate) struct Dns {
    /// An absolute name, so that no search domain is added.
    pub(crate) name: Name,
    pub(crate) record_type: RecordType,
    pub(crate) code: ResponseCode,
    /// The expected records. `None` accepts any records, but requires at least one.
    pub(crate) answers: Option<BTreeSet<String>>,
    pub(crate) includes: Box<[String]>,
    pub(crate) matches: Box<[Pattern]>,
}

impl Client for Dns {
    fn describe(&self) -> Vec<String> {
        let expected = match &self.answers {
            _ if self.code != ResponseCode::NoError => name_of(self.code),
            None => "a record".to_owned(),
            Some(answers) if answers.is_empty() => "no record".to_owned(),
            Some(answers) => format!("exactly {}", shown(answers)),
        };
        let mut parts = vec![format!("asks for {}, expects {expected}", self.record_type)];
        parts.extend(self.includes.iter().map(|it| format!("the record {it:?}")));
        parts.extend(self.matches.iter().map(|it| format!("a match of {:?}", it.0)));
        parts
    }

    async fn attempt(&self, route: &Route, trace: &mut Trace) -> Result<(), Status> {
        let addresses = route.addresses(trace).await?;
        let mut question = Message::query();
        question.metadata.recursion_desired = true;
        question.add_query(Query::query(self.name.clone(), self.record_type));
        let mut edns = Edns::new();
        edns.set_max_payload(DATAGRAM_BYTES);
        question.set_edns(edns);
        trace.begin(Phase::Response);
        trace.timeout_status = Some(failed("timed out"));
        let resend_after = RESEND_AFTER.min(trace.time_left() / 3);
        let ask = |address| over_udp(address, route.source, &question, resend_after);
        let (address, reply) = first_working(&addresses, trace, ask).await?;
        trace.end();
        let mut reply = match reply {
            Reply::Whole(reply) if reply.metadata.response_code == ResponseCode::FormErr => {
                trace.step("the server rejects EDNS; asking again without it");
                question.edns = None;
                trace.begin(Phase::Response);
                let reply = over_udp(address, route.source, &question, resend_after).await?;
                trace.end();
                reply
            }
            reply => reply,
        };
        if matches!(reply, Reply::Truncated) {
            trace.step("the response is truncated; asking again over TCP");
            trace.begin(Phase::Transfer);
            trace.timeout_status = Some(failed("response truncated, and over TCP: timed out"));
            reply = over_tcp(address, route.source, &question).await.map_err(
                |status| match status {
                    Status::Failed(cause) => {
                        failed(format!("response truncated, and over TCP: {cause}"))
                    }
                    local => local,
                },
            )?;
            trace.end();
        }
        let Reply::Whole(reply) = reply else {
            return Err(failed("the response is not valid DNS"));
        };
        let (code, records) = (reply.metadata.response_code, self.records(&reply));
        trace.step(format!("{address} answered {} with {}", name_of(code), shown(&records)));
        self.evaluate(code, &records).map_err(failed)?;
        for pattern in &self.matches {
            let mut results = records.iter().map(|record| pattern.is_match(record, &trace.lease));
            let none = || failed(format!("no record matches {}", quoted(&pattern.0)));
            results.find(|it| *it != Ok(false)).ok_or_else(none)??;
        }
        Ok(())
    }
}

impl Dns {
    /// The records of the queried type. CNAMEs that lead to them are ignored.
    pub(crate) fn records(&self, reply: &Message) -> BTreeSet<String> {
        let records = reply.answers.iter().filter(|it| it.record_type() == self.record_type);
        let text = |data: &RData| match data {
            RData::TXT(parts) => String::from_utf8_lossy(&parts.txt_data.concat()).into_owned(),
            other => normalized(&other.to_string()),
        };
        records.map(|record| text(&record.data)).collect()
    }

    fn evaluate(&self, code: ResponseCode, records: &BTreeSet<String>) -> Result<(), String> {
        let is_present = |wanted: &str| {
            records.iter().any(|record| {
                record == wanted
                    || ends_with_name(self.record_type) && record.rsplit(' ').next() == Some(wanted)
            })
        };
        // A cause has no text from a response, but an address can carry none.
        let found = match self.record_type {
            RecordType::A | RecordType::AAAA => shown(records),
            _ => counted(&records.len().to_string(), "record"),
        };
        if let Some(missing) =
            self.includes.iter().find(|it| !records.is_empty() && !is_present(it))
        {
            return Err(format!("the record {} is missing; got {found}", quoted(missing)));
        }
        match (code, &self.answers) {
            (ResponseCode::NXDomain, _) if code != self.code => {
                Err("name not found (NXDOMAIN)".to_owned())
            }
            _ if code != self.code => Err(format!("answer {}", name_of(code))),
            _ if code != ResponseCode::NoError => Ok(()),
            (_, Some(expected)) if expected == records => Ok(()),
            _ if records.is_empty() => Err("empty answer".to_owned()),
            (_, Some(expected)) => {
                Err(format!("records differ: expected {}, got {found}", shown(expected)))
            }
            (_, None) => Ok(()),
        }
    }
}

const fn ends_with_name(record_type: RecordType) -> bool {
    matches!(record_type, RecordType::MX | RecordType::SRV | RecordType::CAA)
}

fn name_of(code: ResponseCode) -> String {
    let known = CODES.iter().find(|(_, known)| *known == code);
    known.map_or_else(|| format!("code {}", u16::from(code)), |(name, _)| (*name).to_owned())
}

fn shown(records: &BTreeSet<String>) -> String {
    let mut texts: Vec<_> = records.iter().take(MAX_SHOWN).map(|it| plain_line(it)).collect();
    texts
        .extend((records.len() > MAX_SHOWN).then(|| format!("{} more", records.len() - MAX_SHOWN)));
    if texts.is_empty() { "no record".to_owned() } else { texts.join(", ") }
}

/// Normalises a record for comparison, by removing differences in case, spaces, quotes and a name's
/// final dot.
fn normalized(record: &str) -> String {
    let word = |word: &str| {
        let word = word.trim_matches('"');
        match word.strip_suffix('.').filter(|name| !name.is_empty()).unwrap_or(word) {
            // Records display international names in Unicode, so convert them back to ASCII.
            name if !name.is_ascii() => {
                Host::parse(name).map_or_else(|_| name.to_owned(), |host| host.to_string())
            }
            name => name.to_ascii_lowercase(),
        }
    };
    record.split_whitespace().map(word).collect::<Vec<_>>().join(" ")
}

/// Validates a record from the checks file, and converts it to the form in which records are
/// compared.
fn expected_record(record_type: RecordType, text: &str) -> Result<String, String> {
    let record = normalized(text);
    let words: Vec<_> = record.split(' ').collect();
    let has = |numbers, count| {
        words.len() == count
            && words.iter().take(numbers).all(|word| word.parse::<u16>().is_ok())
            && record.parse::<IpAddr>().is_err()
    };
    let (valid, example) = match record_type {
        RecordType::TXT => return Ok(text.to_owned()),
        RecordType::A => (record.parse::<Ipv4Addr>().ok().map(|it| it.to_string()), "10.0.0.1"),
        RecordType::AAAA => (record.parse::<Ipv6Addr>().ok().map(|it| it.to_string()), "fd00::1"),
        RecordType::MX => (has(1, 2).then(|| record.clone()), "10 mail.example.com"),
        RecordType::SRV => (has(3, 4).then(|| record.clone()), "0 5 5060 sip.example.com"),
        RecordType::CAA => {
            (has(1, words.len().max(3)).then(|| record.clone()), "0 issue ca.example")
        }
        RecordType::SOA => (
            has(0, 7).then(|| record.clone()),
            "ns.example.com admin.example.com 1 7200 900 86400 60",
        ),
        _ => (has(0, 1).then(|| record.clone()), "host.example.com"),
    };
    valid.ok_or_else(|| {
        format!(
            "{text:?} is not a valid {record_type} record; write one like \"{example}\", or \
                 set `type`"
        )
    })
}

pub(crate) enum Reply {
    Whole(Box<Message>),
    Truncated,
    Invalid,
}

/// Parses a reply. Returns `None` if `bytes` are not a reply to `question`.
pub(crate) fn read_reply(bytes: &[u8], question: &Message) -> Option<Reply> {
    let [high, low, flags, ..] = *bytes else { return None };
    if u16::from_be_bytes([high, low]) != question.metadata.id {
        return None;
    }
    // Test the flags QR and TC before parsing, as a truncated message may end inside a record.
    if flags & 0x82 == 0x82 {
        return Some(Reply::Truncated);
    }
    let Ok(reply) = Message::from_vec(bytes) else { return Some(Reply::Invalid) };
    // Servers omit the question from some error replies, so accept such a reply by its id alone.
    let is_error =
        reply.queries.is_empty() && reply.metadata.response_code != ResponseCode::NoError;
    let is_ours = is_error || reply.queries == question.queries;
    (is_ours && reply.metadata.message_type == MessageType::Response)
        .then(|| Reply::Whole(Box::new(reply)))
}

fn encode(question: &Message) -> Result<Vec<u8>, Status> {
    question.to_vec().map_err(|error| unknown(format!("cannot write the question: {error}")))
}

async fn over_udp(
    address: SocketAddr,
    source: Option<IpAddr>,
    question: &Message,
    resend_after: Duration,
) -> Result<Reply, Status> {
    let any: IpAddr =
        if address.is_ipv4() { Ipv4Addr::UNSPECIFIED.into() } else { Ipv6Addr::UNSPECIFIED.into() };
    let socket = UdpSocket::bind(SocketAddr::new(source.unwrap_or(any), 0)).await.map_err(cause)?;
    socket.connect(address).await.map_err(cause)?;
    let bytes = encode(question)?;
    // The buffer is larger than `DATAGRAM_BYTES`, because some servers send more than the size that
    // we advertised.
    let mut buffer = vec![0; 4096];
    loop {
        socket.send(&bytes).await.map_err(cause)?;
        let resend_at = Instant::now() + resend_after;
        while let Ok(received) = timeout_at(resend_at, socket.recv(&mut buffer)).await {
            if let Some(reply) = read_reply(&buffer[..received.map_err(cause)?], question) {
                return Ok(reply);
            }
        }
    }
}

async fn over_tcp(
    address: SocketAddr,
    source: Option<IpAddr>,
    question: &Message,
) -> Result<Reply, Status> {
    let bytes = encode(question)?;
    let mut stream = connect(address, source).await?;
    let framed = [&(bytes.len() as u16).to_be_bytes(), &bytes[..]].concat();
    stream.write_all(&framed).await.map_err(cause)?;
    let mut reply = vec![0; stream.read_u16().await.map_err(cause)?.into()];
    stream.read_exact(&mut reply).await.map_err(cause)?;
    Ok(read_reply(&reply, question).unwrap_or(Reply::Invalid))
}
