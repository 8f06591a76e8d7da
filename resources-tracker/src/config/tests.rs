use clap::Parser;

use super::*;

#[derive(Parser)]
struct Line {
    #[command(flatten)]
    tracker: TrackerArgs,
}

fn settings(line: &str) -> Result<Settings, String> {
    settings_of(&line.split_whitespace().collect::<Vec<_>>())
}

fn settings_of(words: &[&str]) -> Result<Settings, String> {
    let line = Line::try_parse_from(std::iter::once(&"test").chain(words));
    line.map_err(|error| error.to_string())?
        .tracker
        .settings()
        .map_err(|failure| failure.to_string())
}

#[test]
fn defaults_are_an_interval_of_a_second_an_hour_of_samples_and_five_processes() {
    let settings = settings("--host me").unwrap();
    assert_eq!((settings.interval_ms, settings.outbox.capacity), (1000, 3600));
    for (interval, samples) in [("100ms", 36_000), ("7s", 515), ("1h", 128)] {
        let line = format!("--host me --interval {interval}");
        assert_eq!(self::settings(&line).unwrap().outbox.capacity, samples, "{interval}");
    }
    let processes = settings.collect.processes.unwrap();
    assert!((processes.above_percentage - 75.0).abs() < f64::EPSILON && processes.count == 5);
    for name in ["lo", "lo0", "veth12ab", "docker0", "br-01ef", "tap0"] {
        assert!(!settings.collect.networks.admits(name), "{name}");
    }
    assert!(settings.collect.networks.admits("eth0"));
}

#[test]
fn globs_may_be_repeated_or_separated_by_commas() {
    let settings =
        settings("--host me --disks-include /,/home --disks-include /var --networks-exclude wg*")
            .unwrap();
    for name in ["/", "/home", "/var"] {
        assert!(settings.collect.disks.admits(name), "{name}");
    }
    assert!(!settings.collect.disks.admits("/srv"));
    let disks =
        settings_of(&["--host", "me", "--disks-include", "/nope, /home/,\"/var\""]).unwrap();
    for name in ["/home", "/var"] {
        assert!(disks.collect.disks.admits(name), "{name}");
    }
    assert!(settings.collect.networks.admits("lo"), "a given list replaces the default");
    let networks = settings_of(&["--host", "me", "--networks-include", "eth0, en{p1,p2}s0,"]);
    let networks = networks.unwrap().collect.networks;
    assert!(networks.admits("eth0") && networks.admits("enp2s0") && !networks.admits("wlan0"));
}

#[test]
fn labels_may_be_repeated_or_separated_by_commas() {
    let labels = settings("--host me --label role=web,zone=eu-1, --label rack=").unwrap().labels;
    let seen: Vec<_> = labels.iter().collect();
    assert_eq!(seen, [("rack", ""), ("role", "web"), ("zone", "eu-1")]);
    assert!(settings("--host me").unwrap().labels.is_empty());
    let labels =
        settings_of(&["--host", "me", "--label", "role= web, 'zone=eu-1'"]).unwrap().labels;
    assert_eq!((labels.get("role"), labels.get("zone")), (Some("web"), Some("eu-1")));
}

#[test]
fn samples_are_stored_on_disk_only_with_a_spool_directory() {
    let outbox = settings("--host me").unwrap().outbox;
    assert_eq!((outbox.capacity, outbox.replay_rate.get(), outbox.spool), (3600, 10, None));
    let line = "--host me --spool-dir /var/spool/x --replay-rate 10000";
    let outbox = settings(line).unwrap().outbox;
    let expected = SpoolSettings { dir: "/var/spool/x".into(), limit_bytes: 64 << 20 };
    assert_eq!((outbox.replay_rate.get(), outbox.spool), (10_000, Some(expected)));
}

#[test]
fn a_count_of_zero_turns_processes_off() {
    assert!(settings("--host me --top-processes 0").unwrap().collect.processes.is_none());
}

#[test]
fn the_error_names_an_invalid_setting_and_its_allowed_values() {
    for (line, named, allowed) in [
        ("--host me --interval 1ms", "--interval 1ms", "100ms to 1h"),
        ("--host me --interval 2h", "--interval 7200s", "100ms to 1h"),
        ("--host me --interval 5M", "--interval", "a minute is 1m"),
        ("--host me --disks-include disk:/var", "--disks-include", "`df`"),
        ("--host me --interval 0.1005", "--interval", "whole milliseconds"),
        ("--host a*b", "--host", "letters, digits"),
        ("--host me --label =web", "--label", "name"),
        ("--host me --label rôle=web", "--label", "use only letters"),
        ("--host me --label a=1,a=2", "--label", "twice"),
        ("--host me --send-every 61s", "--send-every", "at most 1m"),
        ("--host me --buffer 5", "--buffer", "128"),
        ("--host me --replay-rate 0", "--replay-rate", "1–10000"),
        ("--host me --replay-rate 10001", "--replay-rate", "1–10000"),
        ("--host me --spool-bytes 64XB", "--spool-bytes", "64MiB"),
        ("--host me --spool-bytes 1KiB", "--spool-bytes", "1MiB to 1GiB"),
        ("--host me --processes-above 101", "--processes-above", "0 to 100"),
        ("--host me --disks-include [a", "--disks-include", "[a"),
        ("--host me --host-root relative", "--host-root relative", "absolute path"),
        ("--host me --host-root /no/such/folder", "--host-root /no", "existing"),
    ] {
        let error = settings(line).unwrap_err();
        assert!(error.contains(named) && error.contains(allowed), "{line}: {error}");
    }
    for (flag, list) in [
        ("--disks-include", "/home /var"),
        ("--disks-exclude", "/home;/var"),
        ("--networks-include", "eth0 wlan0"),
        ("--networks-exclude", "eth0;wlan0"),
    ] {
        let error = settings_of(&["--host", "me", flag, list]).unwrap_err();
        assert!(error.contains(flag) && error.contains("write commas between"), "{error}");
    }
    assert!(settings_of(&["--host", "me", "--disks-include", "/mnt/My Disk"]).is_ok());
}

#[test]
fn an_invalid_system_name_is_an_error_that_names_the_setting() {
    assert_eq!(host_name(None, || Ok("web-1".into())).unwrap().as_str(), "web-1");
    assert_eq!(host_name(Some("a"), || Err("no".into())).unwrap().as_str(), "a");
    for name in [Ok("my pc".to_owned()), Ok(String::new()), Err("unreadable".to_owned())] {
        let error = host_name(None, || name.clone()).unwrap_err();
        assert!(error.contains("--host"), "{error}");
    }
}

#[test]
fn the_directory_for_scripts_is_the_one_that_the_unit_creates_unless_it_is_off() {
    let dir = settings("--host me").unwrap().textfile_dir.unwrap();
    let unit = include_str!("../../../deploy/resources-tracker.service");
    assert!(unit.contains(&format!("mkdir -p -m 755 {}\n", dir.display())));
    assert_eq!(settings("--host me --textfile-dir OFF").unwrap().textfile_dir, None);
    assert!(settings("--host me --textfile-dir a").unwrap().textfile_dir.unwrap().is_absolute());
}

#[test]
fn the_lists_of_the_inspector_are_in_the_directory_for_scripts_unless_another_is_named() {
    let dir = |flags: &str| settings(&format!("--host me {flags}")).unwrap().collect.inspector_dir;
    assert_eq!(dir("--textfile-dir /a"), Some("/a/inspector".into()));
    assert_eq!(dir("--textfile-dir off --inspector-dir /b"), Some("/b".into()));
    assert_eq!([dir("--textfile-dir off"), dir("--inspector-dir off")], [None, None]);

    let usual = dir("--interval 1s").unwrap().display().to_string();
    let tracker = include_str!("../../../deploy/resources-tracker.service");
    let inspector = include_str!("../../../deploy/resources-inspector.service");
    assert!(tracker.contains(&format!("Environment=RESOURCES_INSPECTOR_DIR={usual}\n")));
    assert!(inspector.contains(&format!("ReadWritePaths=-{usual}\n")));
}

#[test]
fn exporters_have_commas_between_them_wanted_series_and_names_of_their_own() {
    let scrape = |text: &str| settings_of(&["--host", "me", "--scrape", text]);
    assert_eq!(scrape("node 9100 node_load{1,5} up, db 9187 pg_*").unwrap().exporters.len(), 2);
    let nine: String = (1..=9).map(|n| format!("a{n} {n} up,")).collect();
    for (text, words) in [
        ("node 9100", "the wanted series"),
        ("node 9100 a,b", "commas between exporters"),
        ("http://localhost:9100 a b", "the first word"),
        ("disk 9100 a", "the first word"),
        ("pressure 9100 a", "another list has the kind `pressure`"),
        ("node 9100 a, node 9101 a", "another list has the kind `node`"),
        (&nine, "at most 8"),
    ] {
        let error = scrape(text).unwrap_err();
        assert!(error.starts_with("--scrape: ") && error.contains(words), "{text}: {error}");
    }
    assert!(settings("--scrape-interval 10ms").unwrap_err().contains("1s to 1h"));
}

#[test]
fn collectors_are_selected_by_name_and_an_unknown_name_lists_the_known_ones() {
    let on = |line: &str| {
        let collectors = settings(&format!("--host me {line}")).unwrap().collect.collectors;
        ["oom", "battery"].map(|name| collectors.admits(name))
    };
    assert_eq!(on(""), [true, true]);
    assert_eq!(on("--collectors-exclude battery,reboot"), [true, false]);
    assert_eq!(on("--collectors-include battery"), [false, true]);
    assert_eq!(on("--collectors-exclude *"), [false, false]);
    let error = settings("--host me --collectors-exclude batery").unwrap_err();
    assert!(error.contains("\"batery\"; use ") && error.contains("battery, "), "{error}");
}

#[test]
fn wanted_services_get_their_whole_names() {
    let wanted = |line: &str| {
        settings(&format!("--host me --services-wanted {line}"))
            .map(|it| it.collect.wanted_services)
    };
    let whole = ["php8.2-fpm.service", "a.timer", "getty@tty1.service"];
    assert_eq!(wanted("php8.2-fpm,a.timer,getty@tty1").unwrap(), whole);
    for wrong in [
        "nginx*",
        "getty@",
        "a'b",
        ".service",
        "@a",
        &"a,".repeat(129),
        "a --collectors-exclude service",
    ] {
        assert!(wanted(wrong).unwrap_err().starts_with("--services-wanted: "), "{wrong}");
    }
}

#[test]
fn the_flags_of_collectors_are_parsed_and_an_error_names_its_remedy() {
    let line = "--host me --nut-address 4000 --traffic-quota 20TB --traffic-direction OUT \
                --traffic-day 31 --traffic-interfaces eth0,ppp*";
    let flags = settings(line).unwrap().collect.collector_args;
    assert_eq!(flags.nut_address, "127.0.0.1:4000".parse().ok());
    assert_eq!((flags.traffic_quota, flags.traffic_day), (Some(20_000_000_000_000), Some(31)));
    assert_eq!(flags.traffic_direction, crate::collect::Direction::Transmitted);
    assert!(flags.traffic_interfaces.is_some_and(|it| it.admits("ppp0") && !it.admits("eth1")));
    for (flag, remedy) in [
        ("--nut-address 192.0.2.1:3493", "only queries its own host"),
        ("--nut-address off", "--collectors-exclude ups"),
        ("--traffic-quota 1000", "with its unit"),
        ("--traffic-direction up", "transmitted"),
        ("--traffic-day 32", "1 to 31"),
        ("--traffic-interfaces eth0;eth1", "comma-separated"),
    ] {
        let error = settings(&format!("--host me {flag}")).unwrap_err();
        assert!(error.contains(remedy), "{error}");
    }
}
