use resources_model::contract::Column;

use super::*;

const START_MS: u64 = 1_800_000_000_000;

/// A host with cgroups v2 and two cores, whose clock advances by 5 s at each reading.
struct Stage {
    host: Host,
    collector: Container,
    begun: Instant,
    seconds: u64,
    _root: tempfile::TempDir,
}

fn id_of(number: u32) -> String {
    format!("{number:012}{}", "f".repeat(52))
}

fn dir(number: u32) -> String {
    format!("/sys/fs/cgroup/kubepods/docker-{}.scope", id_of(number))
}

impl Stage {
    fn new() -> Self {
        let (_root, host) = Host::with_files(&[
            ("/sys/fs/cgroup/cgroup.controllers", "cpu memory"),
            ("/proc/stat", "cpu  1\ncpu0 1\ncpu1 1\nctxt 1"),
            ("/proc/uptime", "1000.00 1"),
            ("/proc/1/net/dev", "eth0: 9 0 0 0 0 0 0 0 9"),
        ]);
        let stage = Self {
            host,
            collector: Container::default(),
            begun: Instant::now(),
            seconds: 0,
            _root,
        };
        stage.kernel_kills(0);
        stage
    }

    fn now_ms(&self) -> u64 {
        START_MS + self.seconds * 1000
    }

    /// Starts the container `number`, whose process has the same number and is `age_s` old.
    fn start(&self, number: u32, age_s: u32) {
        let files = [
            "cpu.stat=usage_usec 1000",
            "memory.current=50",
            "memory.stat=inactive_file 0",
            "memory.max=100",
            "memory.events=oom_kill 0",
        ];
        files.iter().for_each(|file| self.set(number, file));
        self.set(number, &format!("cgroup.procs={number}"));
        let stat = format!("{number} (a) b) S{} {}", " 0".repeat(18), (1000 - age_s) * 100);
        self.host.write(&format!("/proc/{number}/stat"), &stat);
        self.host.write(&format!("/proc/{number}/comm"), "nginx\n");
    }

    fn set(&self, number: u32, file: &str) {
        let (name, text) = file.split_once('=').unwrap();
        self.host.write(&format!("{}/{name}", dir(number)), text);
    }

    fn stop(&self, number: u32) {
        std::fs::remove_dir_all(self.host.path(&dir(number))).unwrap();
    }

    fn kernel_kills(&self, total: u32) {
        self.host.write("/proc/vmstat", &format!("a 1\noom_kill {total}"));
    }

    fn report(&self, items: impl IntoIterator<Item = Item>) {
        let mut list = List::new("container", 600_000);
        list.columns = ["restarts", "killed_ms", "sigkill_ms"].map(|it| Column::new(it, "")).into();
        list.items.extend(items);
        self.host.write_inspection(&list);
    }

    fn read(&mut self) -> Vec<Item> {
        self.seconds += 5;
        let (now, now_ms) = (self.begun + Duration::from_secs(self.seconds), self.now_ms());
        self.collector.read_at(&mut self.host, now, now_ms).unwrap()
    }

    /// Describes each item as `NAME STATE`, with `+` if it has metrics.
    fn summary(&mut self) -> String {
        let summary = self.read().into_iter().map(|item| {
            let numbers = if item.values.is_empty() { "" } else { "+" };
            format!("{} {}{numbers}", item.name, item.state.map_or("none", ItemState::as_str))
        });
        summary.collect::<Vec<_>>().join(", ")
    }
}

fn stopped(name: &str, number: u32) -> Item {
    Item::new(name).with_fact("id", &id_of(number)).with_value(0.0)
}

fn running(name: &str, number: u32) -> Item {
    stopped(name, number).with_state(ItemState::Ok)
}

#[test]
fn without_the_inspector_a_container_has_numbers_a_name_and_a_hint_but_no_state() {
    let mut stage = Stage::new();
    stage.start(2, 100);
    assert_eq!(stage.summary(), "nginx-000000000002 none+");
    stage.set(2, "cpu.stat=usage_usec 2501000");
    assert_eq!(stage.read()[0].values[..4], [25.0, 50.0, 100.0, 50.0].map(Some));
    let mut list = description::CONTAINER.list();
    stage.collector.annotate(&mut list);
    assert_eq!((list.hint.as_deref(), list.validate()), (Some(NO_INSPECTOR), Ok(())));

    stage.set(2, "cpu.stat=usage_usec 7");
    assert_eq!(stage.read()[0].values[0], None, "counters fall at a restart");
}

#[test]
fn a_short_job_has_no_series_and_an_update_has_no_gap() {
    let mut stage = Stage::new();
    stage.start(2, 1);
    stage.report([running("web", 2)]);
    for _ in 0..6 {
        assert_eq!(stage.summary(), "web none");
    }
    assert_eq!(stage.summary(), "web ok+");
    stage.stop(2);
    stage.start(3, 1);
    stage.report([running("web", 3)]);
    assert_eq!(stage.summary(), "web ok+");
    assert_eq!(stage.collector.hint, None);
}

#[test]
fn a_dead_inspector_leaves_names_and_numbers_and_makes_each_state_unknown() {
    let mut stage = Stage::new();
    stage.start(2, 100);
    stage.report([running("web", 2).with_fact("health", "healthy"), stopped("job", 3)]);
    assert_eq!(stage.summary(), "web ok+, job none");
    stage.host.age_inspection("container");
    assert_eq!(stage.summary(), "job unknown, web unknown+");
    assert!(!stage.read()[1].facts.contains_key("health"));
    stage.report([Item::new("Docker engine").with_state(ItemState::Failed)]);
    stage.host.age_inspection("container");
    assert_eq!(stage.summary(), "Docker engine unknown, web unknown+");
    stage.report([]);
    assert_eq!(stage.summary(), "web unknown+", "a new inspector that its engine does not answer");
}

#[test]
fn a_kill_that_two_sources_report_counts_once_and_fails_for_five_minutes() {
    let mut stage = Stage::new();
    stage.start(2, 100);
    stage.set(2, "memory.events=oom_kill 4");
    stage.report([running("web", 2)]);
    assert_eq!(stage.summary(), "web ok+", "earlier kills have no time");
    stage.set(2, "memory.events=oom_kill 5");
    stage.report([running("web", 2).with_value(stage.now_ms() as f64)]);
    let item = stage.read().remove(0);
    assert_eq!(item.text.as_deref(), Some("killed for lack of memory in the last 10 minutes"));
    assert_eq!(item.values[9..], [Some(0.0), Some(1.0)]);
    stage.seconds += 290;
    assert_eq!(stage.summary(), "web failed+");
    assert_eq!(stage.summary(), "web ok+");
    assert_eq!(stage.read()[0].values[10], Some(1.0), "it counts for ten");
}

#[test]
fn a_kill_is_found_after_its_cgroup_has_vanished() {
    for (kernel_kills, expected) in [(1, "db failed+"), (0, "db none")] {
        let mut stage = Stage::new();
        stage.report([]);
        stage.read();
        stage.kernel_kills(kernel_kills);
        stage.read();
        stage.report([stopped("db", 2).with_value(None).with_value(stage.now_ms() as f64)]);
        assert_eq!(stage.summary(), expected);
        stage.seconds += 60;
        assert_eq!(stage.summary(), expected);
        stage.report([]);
        assert_eq!(stage.summary(), "", "a person has removed it");
    }

    for (kernel_kills, expected) in [(1, "nginx-000000000002 failed+"), (0, "")] {
        let mut stage = Stage::new();
        stage.start(2, 100);
        stage.read();
        stage.stop(2);
        stage.kernel_kills(kernel_kills);
        assert_eq!([stage.summary(), stage.summary()], [expected; 2], "without an engine");
    }
}

#[test]
fn a_kill_goes_to_the_name_that_a_slow_engine_gives_later() {
    let mut stage = Stage::new();
    stage.report([]);
    stage.read();
    stage.start(2, 1);
    stage.set(2, "memory.events=oom_kill 1");
    assert_eq!(stage.summary(), "nginx-000000000002 failed+");
    stage.stop(2);
    stage.read();
    stage.report([stopped("db", 2)]);
    assert_eq!(stage.summary(), "db failed+");
    assert_eq!(stage.host.kills_in_containers.load(Ordering::Relaxed), 1);
}

#[test]
fn a_kill_that_one_container_explains_is_not_blamed_on_another() {
    let mut stage = Stage::new();
    stage.report([]);
    stage.read();
    stage.kernel_kills(1);
    let now_ms = stage.now_ms() as f64;
    stage.report([
        stopped("a", 2).with_value(None).with_value(now_ms),
        stopped("b", 3).with_value(now_ms),
    ]);
    assert_eq!(stage.summary(), "b failed+, a none");
}

#[test]
fn one_kill_is_not_blamed_on_a_rollout_or_on_two_containers() {
    let mut stage = Stage::new();
    (2..4).for_each(|number| stage.start(number, 100));
    stage.report([]);
    stage.read();
    (2..4).for_each(|number| stage.stop(number));
    stage.kernel_kills(1);
    assert_eq!(stage.summary(), "");
    let signalled =
        |name, number| stopped(name, number).with_value(None).with_value(stage.now_ms() as f64);
    stage.report([signalled("a", 5), signalled("b", 6)]);
    assert_eq!([stage.summary(), stage.summary()], ["a failed+, b none"; 2]);
}

#[test]
fn a_container_keeps_its_numbers_beside_a_foreign_claim_and_a_dead_inspector() {
    let mut stage = Stage::new();
    stage.start(2, 100);
    stage.report([stopped("eve/x", 2).with_fact("uid", "1000")]);
    assert_eq!(stage.summary(), "nginx-000000000002 none+, eve/x none");
    stage.report([]);
    stage.host.age_inspection("container");
    assert_eq!(stage.summary(), "nginx-000000000002 none+");
}

#[test]
fn a_shared_network_counts_once_and_that_of_the_host_never() {
    let mut stage = Stage::new();
    let traffic =
        |bytes: u32| format!("lo: 999 0 0 0 0 0 0 0 {bytes}\neth0: {bytes} 0 0 0 0 0 0 0 7");
    (2..5).for_each(|number| stage.start(number, 100));
    stage.host.write("/proc/2/net/dev", &traffic(0));
    for (pid, owner) in [(3, 2), (4, 1)] {
        let file = |pid| stage.host.path(&format!("/proc/{pid}/net/dev"));
        std::fs::create_dir(file(pid).parent().unwrap()).unwrap();
        std::fs::hard_link(file(owner), file(pid)).unwrap();
    }
    stage.read();
    stage.host.write("/proc/2/net/dev", &traffic(500));
    let rates: Vec<_> = stage.read().iter().map(|item| (item.values[7], item.values[8])).collect();
    assert_eq!(rates, [(Some(100.0), Some(0.0)), (None, None), (None, None)]);
}

#[test]
fn a_pod_is_named_by_its_log_and_its_sandbox_is_left_out() {
    let mut stage = Stage::new();
    (2..4).for_each(|number| stage.start(number, 100));
    stage.host.write(&format!("/var/log/containers/db-0_shop_pg-main-{}.log", id_of(3)), "");
    assert_eq!(stage.summary(), "shop/db-0/pg-main none+");
    assert_eq!((&*stage.read()[0].facts["project"], stage.collector.hint), ("shop", None));
}

#[test]
fn stopped_containers_fill_only_the_remaining_capacity() {
    let mut stage = Stage::new();
    stage.start(2, 100);
    stage.report(
        (3..400).map(|number| stopped(&format!("a{number}"), number)).chain([running("z", 2)]),
    );
    let mut list = List::new("container", 1);
    list.items = stage.read();
    list.keep_items(List::MAX_ITEMS);
    assert_eq!((list.omitted, &*list.items[0].name), (398 - 256, "z"));
}

#[test]
fn the_containers_that_the_inspector_omits_are_counted() {
    use crate::lists::{CollectorSource, Source as _};

    let (_root, host) = Host::with_files(&[]);
    let mut list = List::new("container", 60_000);
    (list.items, list.omitted) = (vec![stopped("job", 1)], 7);
    host.write_inspection(&list);
    assert_eq!(CollectorSource::new(Box::<Container>::default(), host).read()[0].omitted, 7);
}

#[test]
fn a_guest_is_listed_beside_a_container_of_the_same_name() {
    let mut stage = Stage::new();
    for (file, text) in [("cpu.stat", "usage_usec 1"), ("memory.current", "50")] {
        stage.host.write(&format!("/sys/fs/cgroup/lxc.payload.db/{file}"), text);
    }
    stage.report([stopped("db", 1).with_fact("engine", "Docker")]);
    assert_eq!(stage.read().iter().filter(|item| &*item.name == "db").count(), 2);
}

#[test]
fn the_command_to_investigate_names_the_container_as_its_engine_does() {
    let item = |name| Item::new(name).with_fact("engine", "Docker").with_fact("id", "0123456789ab");
    for (item, command) in [
        (item("shop"), "sudo docker logs --tail 50 shop"),
        (item("shop_web.1"), "sudo docker logs --tail 50 0123456789ab"),
        (item("ci/shop").with_fact("uid", "1000"), "sudo -iu ci docker logs --tail 50 shop"),
    ] {
        assert_eq!(Container::default().investigate(&item).as_deref(), Some(command));
    }
}
