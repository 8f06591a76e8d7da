use std::io::{BufRead as _, BufReader, Write as _};
use std::os::unix::net::{UnixListener, UnixStream};

use proptest::prelude::*;
use resources_core::test_support::eventually;

use super::*;
use crate::collect::services::dbus::{REPLY_SERIAL, SIGNAL, Writer, frame};
use crate::collect::services::start_watching;

const RETURN: u8 = 2;
const ERROR: u8 = 3;
const FAILED_AT_MS: u64 = 1_800_000_000_123;

type Names = Arc<Mutex<Vec<&'static str>>>;

/// Replies like the bus and systemd, with `failed` as the list of failed units. The wanted
/// `nginx.service` is running unless it is in that list. The name `away` takes systemd off the bus.
fn serve(stream: UnixStream, failed: &Names) -> io::Result<()> {
    let mut stream = BufReader::new(stream);
    for reply in ["DATA\r\n", "OK 1234\r\n", ""] {
        stream.read_line(&mut String::new())?;
        stream.get_mut().write_all(reply.as_bytes())?;
    }
    let mut is_watched = false;
    loop {
        let call = Message::read(&mut stream)?;
        let has = |word: &str| call.bytes.windows(word.len()).any(|part| part == word.as_bytes());
        let mut body = Writer::default();
        is_watched |= has("AddMatch") && has("path='/unit/nginx.service'");
        if has("ListUnits") {
            let units = if has("ListUnitsByNames") {
                let names: Vec<_> =
                    ["nginx.service", "backup.timer"].into_iter().filter(|it| has(it)).collect();
                units(&names, if is_watched { "active" } else { "outdated" })
            } else {
                assert!(has("failed"));
                units(&failed.lock().unwrap(), "failed")
            };
            body.length(units.0.len());
            body.align(8);
            body.0.extend(units.0);
        } else if has("StateChangeTimestamp") {
            body.signature("t");
            body.align(8);
            body.0.extend((FAILED_AT_MS * 1_000 + 999).to_le_bytes());
        } else if has("Result") && has("systemd1.Timer") {
            body.signature("s");
            body.text("resources");
        }
        let mut fields = Writer::default();
        fields.begin_field(REPLY_SERIAL, "u");
        fields.u32(u32::from_le_bytes(call.bytes[8..12].try_into().unwrap()));
        let kind = if failed.lock().unwrap().contains(&"away") { ERROR } else { RETURN };
        stream.get_mut().write_all(&frame(kind, 1, &fields, &body))?;
    }
}

fn units(names: &[&str], state: &str) -> Writer {
    let mut units = Writer::default();
    for name in names {
        units.align(8);
        let path = format!("/unit/{name}");
        for text in [*name, "A unit", "loaded", state, state, "", &path] {
            units.text(text);
        }
        units.u32(0);
        units.text("");
        units.text("/");
    }
    units
}

#[tokio::test]
async fn the_list_follows_the_signals_of_systemd() {
    let root = tempfile::tempdir().unwrap();
    for dir in ["run/systemd/system", "run/dbus"] {
        std::fs::create_dir_all(root.path().join(dir)).unwrap();
    }
    let listener = UnixListener::bind(root.path().join("run/dbus/system_bus_socket")).unwrap();
    let services = start_watching(root.path(), &["nginx.service".into()]);
    let (stream, _) = listener.accept().unwrap();
    let (mut signals, failed) = (stream.try_clone().unwrap(), Names::default());
    *failed.lock().unwrap() = vec!["nginx.service", "backup.timer"];
    let served = Arc::clone(&failed);
    std::thread::spawn(move || serve(stream, &served));

    let service = |name: &str| FailedService { name: name.into(), since_ms: Some(FAILED_AT_MS) };
    let both = [service("backup.timer"), service("nginx.service")];
    eventually("both are listed", async || services.failed() == both).await;
    let units = services.lock().units.clone().unwrap();
    assert_eq!((units.len(), &*units[0].result), (2, "resources"));
    *failed.lock().unwrap() = vec!["away"];
    signals.write_all(&frame(SIGNAL, 1, &Writer::default(), &Writer::default())).unwrap();
    eventually("systemd is away", async || services.lock().away_since.is_some()).await;
    assert_eq!(services.failed(), both);
    services.lock().has_update = false;
    failed.lock().unwrap().clear();
    signals.write_all(&frame(SIGNAL, 1, &Writer::default(), &Writer::default())).unwrap();
    eventually("none is listed", async || services.failed().is_empty()).await;
    let systemd = services.lock();
    let [wanted] = systemd.units.as_deref().unwrap() else { panic!("{systemd:?}") };
    assert_eq!(
        (&*wanted.active_state, systemd.has_update, systemd.problem),
        ("active", true, None)
    );
    assert_eq!(systemd.away_since, None);
}

#[tokio::test]
async fn a_bus_that_is_absent_or_refuses_is_named() {
    let dir = tempfile::tempdir().unwrap();
    let socket = dir.path().join("socket");
    let services = start(socket.clone(), Vec::new());
    let is_absent = async || services.lock().problem == Some(UnreadableCode::DbusAbsent);
    eventually("the bus is absent", is_absent).await;
    assert!(services.lock().error.as_ref().unwrap().contains("install the package dbus"));

    let socket = socket.with_extension("refusing");
    let listener = UnixListener::bind(&socket).unwrap();
    let services = start(socket, Vec::new());
    let (mut stream, _) = listener.accept().unwrap();
    stream.write_all(b"REJECTED EXTERNAL\r\n").unwrap();
    let is_refused = async || services.lock().problem == Some(UnreadableCode::DbusRefused);
    eventually("the bus refuses", is_refused).await;
}

#[test]
fn a_host_without_systemd_needs_no_thread() {
    let root = tempfile::tempdir().unwrap();
    let services = start_watching(root.path(), &[]);
    assert_eq!((Arc::weak_count(&services.0), &services.lock().error), (0, &None));
    let services = start_watching(root.path(), &["nginx.service".into()]);
    assert!(services.lock().error.as_ref().unwrap().contains("systemd does not run"));
}

proptest! {
    #[test]
    fn no_text_is_read_beyond_its_message(body in prop::collection::vec(0_u8..4, 0..64)) {
        let bytes = frame(RETURN, 1, &Writer::default(), &Writer(body.clone()));
        let message = Message::read(&mut &bytes[..]).unwrap();
        prop_assert!(message.body().text().map_or(0, str::len) <= body.len());
        prop_assert!(Message::read(&mut &bytes[..bytes.len() - 1]).is_err());
    }
}
