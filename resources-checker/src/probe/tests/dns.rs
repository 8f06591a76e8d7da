use hickory_proto::op::{Message, ResponseCode};
use hickory_proto::rr::rdata::{A, CNAME, MX, TXT};
use hickory_proto::rr::{Name, RData, Record};
use tokio::net::UdpSocket;

use super::*;

fn name(text: &str) -> Name {
    Name::from_ascii(text).unwrap()
}

fn reply(question: &Message, code: ResponseCode) -> Message {
    let mut reply = question.clone().into_response();
    reply.metadata.response_code = code;
    reply
}

/// A reply with records of several types, regardless of the queried type.
fn records(question: &Message) -> Message {
    let mut reply = reply(question, ResponseCode::NoError);
    let data = [
        RData::CNAME(CNAME(name("Alias.test."))),
        RData::A(A::new(10, 0, 0, 2)),
        RData::A(A::new(10, 0, 0, 1)),
        RData::MX(MX::new(10, name("xn--bcher-kva.test."))),
        RData::TXT(TXT::try_new(["v=spf1 ", "-All"].into_iter().map(str::as_bytes)).unwrap()),
    ];
    reply.add_answers(data.map(|data| Record::from_rdata(name("shop.test."), 60, data)));
    reply
}

pub(super) fn any_reply() -> Vec<u8> {
    records(&Message::query()).to_vec().unwrap()
}

/// Starts a server that sends the datagrams from `response`, and over TCP all [`records`]. Returns
/// its URL.
async fn serve(mut response: impl FnMut(&Message) -> Vec<Message> + Send + 'static) -> String {
    let (tcp, udp) = loop {
        let tcp = TcpListener::bind("127.0.0.1:0").await.unwrap();
        if let Ok(udp) = UdpSocket::bind(tcp.local_addr().unwrap()).await {
            break (tcp, udp);
        }
    };
    let url = format!("dns://{}/shop.test", tcp.local_addr().unwrap());
    tokio::spawn(async move {
        let mut bytes = [0; 512];
        while let Ok((length, from)) = udp.recv_from(&mut bytes).await {
            let question = Message::from_vec(&bytes[..length]).unwrap();
            assert_eq!(question.queries[0].name, name("shop.test."));
            for reply in response(&question) {
                udp.send_to(&reply.to_vec().unwrap(), from).await.unwrap();
            }
        }
    });
    tokio::spawn(async move {
        let (mut stream, _) = tcp.accept().await.unwrap();
        let mut bytes = vec![0; stream.read_u16().await.unwrap().into()];
        stream.read_exact(&mut bytes).await.unwrap();
        let reply = records(&Message::from_vec(&bytes).unwrap()).to_vec().unwrap();
        stream.write_u16(reply.len() as u16).await.unwrap();
        stream.write_all(&reply).await.unwrap();
    });
    url
}

#[tokio::test]
async fn the_records_of_the_type_are_compared_as_a_set() {
    let url = serve(|question| vec![records(question)]).await;
    for (keys, status) in [
        ("", Status::Passed),
        ("answers = ['10.0.0.1', '10.0.0.2']", Status::Passed),
        (
            "answers = ['10.0.0.1']",
            failed("records differ: expected 10.0.0.1, got 10.0.0.1, 10.0.0.2"),
        ),
        ("answers = []", failed("records differ: expected no record, got 10.0.0.1, 10.0.0.2")),
        ("includes = '10.0.0.2'\nmatches = '1$'", Status::Passed),
        (
            "includes = '10.0.0.3'",
            failed("the record \"10.0.0.3\" is missing; got 10.0.0.1, 10.0.0.2"),
        ),
        ("matches = '3$'", failed("no record matches \"3$\"")),
        ("type = 'MX'\nincludes = 'xn--bcher-kva.test.'", Status::Passed),
        ("type = 'AAAA'", failed("empty answer")),
        ("type = 'AAAA'\nanswers = []", Status::Passed),
        ("type = 'cname'\nanswers = 'alias.TEST'", Status::Passed),
        ("type = 'MX'\nanswers = '10  bücher.test.'", Status::Passed),
        ("type = 'TXT'\nanswers = 'v=spf1 -All'", Status::Passed),
        (
            "type = 'TXT'\nanswers = 'v=spf1 -all'",
            failed("records differ: expected v=spf1 -all, got 1 record"),
        ),
        ("rcode = 'NXDOMAIN'", failed("answer NOERROR")),
    ] {
        let outcome = attempt(&url, keys).await;
        assert_eq!(outcome.status, status, "{keys}: {:?}", outcome.steps);
        assert!(outcome.duration.is_some() && outcome.duration == outcome.phases.response);
    }
}

#[tokio::test]
async fn the_errors_of_a_server_and_its_silence_are_told_apart() {
    for (code, word, cause) in [
        (ResponseCode::NXDomain, "NXDOMAIN", "name not found (NXDOMAIN)"),
        (ResponseCode::ServFail, "SERVFAIL", "answer SERVFAIL"),
        (ResponseCode::Refused, "REFUSED", "answer REFUSED"),
    ] {
        let url = serve(move |question| vec![reply(question, code)]).await;
        assert_eq!(attempt(&url, "").await.status, failed(cause));
        assert_eq!(attempt(&url, &format!("rcode = '{word}'")).await.status, Status::Passed);
    }
    let outcome = attempt(&serve(|_| Vec::new()).await, "timeout = '50ms'").await;
    assert_eq!((outcome.status, outcome.phases), (failed("timed out"), Default::default()));
}

#[tokio::test]
async fn a_truncated_response_is_queried_again_over_tcp() {
    let url = serve(|question| vec![records(question).truncate()]).await;
    assert_eq!(attempt(&url, "answers = ['10.0.0.1', '10.0.0.2']").await.status, Status::Passed);
}

#[tokio::test]
async fn a_server_without_edns_is_asked_without() {
    let url = serve(|question| match question.edns {
        Some(_) => vec![reply(question, ResponseCode::FormErr)],
        None => vec![records(question)],
    });
    assert_eq!(attempt(&url.await, "").await.status, Status::Passed);
}

#[tokio::test]
async fn replies_to_other_questions_are_skipped_and_a_lost_question_is_sent_again() {
    let mut is_first = true;
    let url = serve(move |question| {
        let [mut other_id, mut other_name] =
            [0; 2].map(|_| reply(question, ResponseCode::NXDomain));
        other_id.metadata.id ^= 1;
        other_name.queries[0].name = name("other.test.");
        if std::mem::take(&mut is_first) {
            vec![other_id, other_name]
        } else {
            vec![records(question)]
        }
    });
    assert_eq!(attempt(&url.await, "").await.status, Status::Passed);
}
