use std::io::{BufRead as _, BufReader, Write as _};
use std::os::unix::net::{UnixListener, UnixStream};
use std::sync::{Arc, Mutex};

use resources_model::contract::List;
use serde_json::{Value, json};

use super::*;
use crate::job::inspect_once;

/// The state of a fake engine, which has the version 1.44 and refuses requests without it.
#[derive(Default)]
struct Fake {
    /// The containers, oldest first. Each has the id of its index, and is `null` once removed.
    containers: Vec<Value>,
    /// Responses that replace those about a container. An empty one is never sent.
    odd: BTreeMap<usize, String>,
    events: Vec<UnixStream>,
    stuck: Vec<UnixStream>,
}

impl Fake {
    fn add(&mut self, name: &str, state: Value) -> usize {
        let policy = json!({"RestartPolicy": {"Name": "always"}});
        self.containers
            .push(json!({"Name": format!("/{name}"), "State": state, "HostConfig": policy}));
        self.containers.len() - 1
    }

    fn announce(&mut self, at: usize) {
        let event = json!({"Action": "health_status", "Actor": {"ID": format!("{at:064}")}});
        self.events.iter_mut().for_each(|stream| writeln!(stream, "{event}").unwrap());
    }

    fn respond(&mut self, mut stream: UnixStream) {
        let head = BufReader::new(&stream).lines().map(Result::unwrap);
        let head: Vec<String> = head.take_while(|line| !line.is_empty()).collect();
        let path: Vec<&str> = head[0].split([' ', '/', '?']).skip(2).collect();
        let body = match path[..] {
            ["_ping", ..] => "OK".to_owned(),
            ["v1.44", "events", ..] => return self.events.push(stream),
            ["v1.44", "containers", "json", ..] => {
                let all = self.containers.iter().enumerate().rev().filter(|(_, it)| !it.is_null());
                let entries = all.map(|(at, it)| {
                    let (id, state) = (format!("{at:064}"), &it["State"]["Status"]);
                    json!({"Id": id, "Names": [it["Name"]], "State": state, "Command": "x".repeat(999)})
                });
                entries.collect::<Value>().to_string()
            }
            ["v1.44", "containers", id, "json", ..] => {
                let at = id.parse().unwrap();
                self.odd.get(&at).cloned().unwrap_or_else(|| self.containers[at].to_string())
            }
            _ => panic!("unexpected request {head:?}"),
        };
        if body.is_empty() {
            return self.stuck.push(stream);
        }
        let status = if body == "null" { 404 } else { 200 };
        write!(stream, "HTTP/1.0 {status} \r\nApi-Version: 1.44\r\n\r\n{body}").ok();
    }
}

/// The job on a host with a rootless fake engine.
struct Rig {
    _root: tempfile::TempDir,
    host: Host,
    job: Containers,
    fake: Arc<Mutex<Fake>>,
}

impl Rig {
    fn new(fake: Fake) -> Self {
        let uid = rustix::process::geteuid().as_raw();
        let (_root, host) = Host::with_files(&[("/etc/passwd", &format!("ada:x:{uid}:0::/:"))]);
        host.write(&format!("/run/user/{uid}/x"), "");
        let listener =
            UnixListener::bind(host.path(&format!("/run/user/{uid}/docker.sock"))).unwrap();
        let fake = Arc::new(Mutex::new(fake));
        let served = Arc::clone(&fake);
        std::thread::spawn(move || {
            listener.incoming().for_each(|it| served.lock().unwrap().respond(it.unwrap()));
        });
        Self { _root, host, job: Containers::new(false), fake }
    }

    fn change(&self, at: usize, change: impl FnOnce(&mut Value)) {
        let mut fake = self.fake.lock().unwrap();
        change(&mut fake.containers[at]);
        fake.announce(at);
    }

    fn wait_for(&mut self, is_expected: impl Fn(&List) -> bool) -> List {
        let end = Instant::now() + Duration::from_secs(120);
        loop {
            let list = inspect_once(&mut self.job, &self.host).unwrap();
            if is_expected(&list) {
                return list;
            }
            assert!(Instant::now() < end, "{:.999}", states(&list));
            self.job.wait();
        }
    }

    /// Waits until the items with a state are `expected`, and returns the list.
    fn until(&mut self, expected: &str) -> List {
        self.wait_for(|list| states(list) == expected)
    }
}

fn states(list: &List) -> String {
    let states = list.items.iter().filter_map(|it| Some((&it.name, it.state?.as_str())));
    let mut states: Vec<_> = states.map(|(name, state)| format!("{name} {state}")).collect();
    states.sort();
    states.join(", ").replace("ada/", "")
}

fn has_stopped(list: &List) -> bool {
    list.items.iter().any(|item| item.state.is_none())
}

fn running(health: &str) -> Value {
    json!({"Status": "running", "Health": {"Status": health}})
}

#[test]
fn thousands_of_finished_containers_hide_no_running_or_failed_one() {
    let mut fake = Fake::default();
    let db = fake.add("db", running("healthy"));
    fake.add("old", json!({"Status": "exited", "Error": "no such file"}));
    (0..2000).for_each(|at| _ = fake.add(&format!("task-{at}"), json!({"Status": "exited"})));
    let mut rig = Rig::new(fake);
    rig.until("db ok, old failed");

    let new = rig.fake.lock().unwrap().add("new", running("healthy"));
    rig.change(new, |_| {});
    rig.change(db, |it| it["State"] = running("unhealthy"));
    rig.wait_for(has_stopped);
    let list = rig.until("db failed, new ok, old failed");
    assert_eq!((list.items.len(), list.omitted), (256, 2003 - 256));
}

#[test]
fn of_too_many_running_containers_the_failed_ones_stay() {
    let mut fake = Fake::default();
    fake.add("db", running("unhealthy"));
    (0..300).for_each(|at| _ = fake.add(&format!("web-{at}"), running("healthy")));
    fake.add("task", json!({"Status": "exited"}));
    let mut rig = Rig::new(fake);
    let list = rig.wait_for(|list| list.items.len() == 256 && &*list.items[0].name == "ada/db");
    assert_eq!(list.items[0].state, Some(ItemState::Failed));
    assert!(list.omitted >= 302 - 256 && !has_stopped(&list));
}

#[test]
fn stuck_containers_are_unknown_by_name_and_the_others_stay_fresh() {
    let mut fake = Fake::default();
    let [a, b, web] = ["a", "b", "web"].map(|name| fake.add(name, running("healthy")));
    fake.odd.insert(a, String::new());
    let mut rig = Rig::new(fake);
    rig.until("a unknown, b ok, web ok");

    rig.fake.lock().unwrap().odd.insert(b, String::new());
    rig.change(b, |_| {});
    rig.change(web, |it| it["State"] = running("unhealthy"));
    rig.until("a unknown, b ok, web failed");

    // A late response counts, and a broken one affects only its container.
    let [mut a, _] = std::mem::take(&mut rig.fake.lock().unwrap().stuck).try_into().unwrap();
    write!(a, "HTTP/1.0 200 \r\n\r\n{}", json!({"Name": "/a", "State": running("healthy")}))
        .unwrap();
    drop(a);
    rig.until("a ok, b unknown, web failed");
}

#[test]
fn a_response_of_a_hundred_times_the_limits_affects_only_its_container() {
    let mut fake = Fake::default();
    let deep = format!("{}{}", "[".repeat(12_800), "]".repeat(12_800));
    for (name, field, value) in [
        ("deep", "Config", &*deep),
        ("ignored", "Other", &deep),
        ("long", "Other", &format!("\"{}\"", "x".repeat(100 * (512 << 10)))),
    ] {
        let at = fake.add(name, running("healthy"));
        let state = running("healthy");
        fake.odd
            .insert(at, format!(r#"{{"Name": "/{name}", "State": {state}, "{field}": {value}}}"#));
    }
    let web = fake.add("web", running("healthy"));
    let mut rig = Rig::new(fake);
    rig.until("deep unknown, ignored ok, long unknown, web ok");
    writeln!(rig.fake.lock().unwrap().events[0], r#"{{"Actor": {deep}}}"#).unwrap();
    rig.change(web, |it| it["State"] = running("unhealthy"));
    rig.until("deep unknown, ignored ok, long unknown, web failed");
}

#[test]
fn an_engine_beyond_the_limit_is_named_and_counted() {
    if !rustix::process::geteuid().is_root() {
        return eprintln!("skipped: the sockets of other users need root");
    }
    let (_root, host) = Host::with_files(&[]);
    for uid in 1000..=1000 + MAX_ENGINES as u32 {
        host.write(&format!("/run/user/{uid}/x"), "");
        let path = host.path(&format!("/run/user/{uid}/docker.sock"));
        drop(UnixListener::bind(&path).unwrap());
        std::os::unix::fs::chown(path, Some(uid), None).unwrap();
    }
    let list = inspect_once(&mut Containers::new(false), &host).unwrap();
    let last = &list.items[MAX_ENGINES];
    assert_eq!((&*last.name, last.state), ("1032/Docker engine", Some(ItemState::Unknown)));
    assert_eq!(list.omitted, 1);
}

#[test]
fn containers_with_one_name_are_all_listed() {
    let item = |name, engine, id| Item::new(name).with_fact("engine", engine).with_fact("id", id);
    let mut items = vec![
        item("web", "Podman", "3").with_state(ItemState::Ok),
        item("web", "Docker", "1"),
        item("web", "Docker", "2").with_state(ItemState::Ok),
        item("db", "Docker", "4"),
        item("db", "Podman", "5"),
        // The rootless container of a user called `podman`.
        item("podman/db", "Podman", "6"),
    ];
    make_names_unique(&mut items);
    let names: Vec<_> = items.iter().map(|it| format!("{} {}", it.facts["id"], it.name)).collect();
    assert_eq!(names, ["4 db", "5 db.5", "6 podman/db", "2 web", "1 web.1", "3 podman/web"]);
}

#[test]
fn of_two_running_tasks_of_a_swarm_service_the_worse_is_listed() {
    let mut fake = Fake::default();
    for (task, health, day) in [("a", "unhealthy", 1), ("b", "healthy", 2)] {
        let at = fake.add(&format!("web.1.{task}"), running(health));
        fake.containers[at]["Config"] = json!({"Labels": {"com.docker.swarm.task.id": task}});
        fake.containers[at]["State"]["StartedAt"] = format!("2026-01-0{day}T00:00:00Z").into();
    }
    Rig::new(fake).until("web.1 failed");
}

#[test]
fn an_engine_that_had_containers_is_reported_as_down_until_it_is_uninstalled() {
    let files = [("/container.json", r#"{"Docker": ["db"]}"#), ("/bin/dockerd", "")];
    let (_root, host) = Host::with_files(&files);
    let mut job = Containers::new(false);
    let [engine, db] = job.inspect(&host).unwrap().try_into().unwrap();
    assert_eq!(
        (&*engine.name, &*db.name, db.state),
        ("Docker engine", "db", Some(ItemState::Unknown))
    );
    let failed = job.engines[0].items(Some(&[]), now_ms() + 600_000).items.remove(0);
    assert_eq!(failed.state, Some(ItemState::Failed));
    assert_eq!(failed.cause_code().unwrap(), db.cause_code().unwrap());
    std::fs::remove_file(host.path("/bin/dockerd")).unwrap();
    assert_eq!(job.inspect(&host), Err(JobError::Absent));
}
