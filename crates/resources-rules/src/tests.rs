use resources_model::contract::Level;
use resources_model::metric::MetricName;
use resources_model::threshold::Bound;

use super::threshold::Threshold;
use super::*;

const EXAMPLE: &str = include_str!("../../../resources-observer/rules.example.toml");

fn host(name: &str) -> HostName {
    HostName::new(name).unwrap()
}

fn rules_of(text: &str, name: &str, labels: &[&str]) -> HostRules {
    let labels = Labels::parse(labels.iter().copied()).unwrap();
    Rules::parse("r.toml", text).unwrap().for_host(&host(name), &labels)
}

/// The rule of a metric in its family's unit, or else in bytes.
fn rule(rules: &HostRules, metric: &str) -> ThresholdRule {
    let name = MetricName::of_resource(metric);
    let unit = name.family().map_or("B", |family| family.unit);
    rules.metrics.rules.resolve(name, Some(unit)).expect(metric)
}

fn upper(raise: f64, clear: f64) -> Option<Threshold> {
    Some(Threshold::Values { upper: Some(Bound { raise, clear }), lower: None })
}

#[test]
fn without_a_file_every_host_has_the_default_rules() {
    let rules = Rules::default().for_host(&host("web"), &Labels::default());
    assert!(rule(&rules, "cpu").is_on() && rules.offline.enabled && rules.clock.enabled);
    assert_eq!(rules.offline.after_ms(1_000), 15_000);
    assert_eq!(rules.offline.after_ms(60_000), 600_000);
    assert!(rules.metrics.usage_rule("disk:/").is_some());
    assert!(rules.metrics.usage_rule("gpu").is_none());
}

#[test]
fn the_rules_for_docker_compose_are_valid() {
    let deployed = include_str!("../../../deploy/rules.toml");
    let rules = Rules::parse("deploy/rules.toml", deployed).unwrap();
    let web = host("web");
    let repeat_ms = rule(&rules.for_host(&web, &Labels::default()), "cpu").repeat_ms;
    assert_eq!(repeat_ms, Some(4 * 60 * 60 * 1000));
}

#[test]
fn the_example_file_holds_the_defaults() {
    let plain = Rules::default();
    let example = Rules::parse("example", EXAMPLE).unwrap();
    let name = host("some-host");
    let labels = Labels::default();
    assert_eq!(example.explain_host(&name, &labels), plain.explain_host(&name, &labels));
    assert_eq!(example.for_check("shop").lines(), plain.for_check("shop").lines());
    assert!(example.file.group.len() >= 2 && !example.file.host.is_empty());
}

#[test]
fn a_later_table_replaces_keys_of_an_earlier_one() {
    let text = r#"
        [default.cpu]
        raise = 50
        hold = "1s"
        [[group]]
        hosts = ["db-*", "cache"]
        rules.cpu = { raise = 60 }
        rules.disks."/data" = { raise = 97 }
        [[group]]
        labels = { role = "db", zone = "eu" }
        rules.cpu = { raise = "HIGH", clear = "LOW" }
        [host."db-1.eu"]
        cpu = { enabled = false }
        expected_offline = true
    "#;
    let threshold = |name, labels: &[&str]| rule(&rules_of(text, name, labels), "cpu").threshold;
    assert_eq!(threshold("web", &[]), upper(50.0, 45.0));
    assert_eq!(threshold("web", &["role=db"]), upper(50.0, 45.0));
    assert_eq!(threshold("cache", &[]), upper(60.0, 55.0));
    let levels = Threshold::Levels { raise: Level::High, clear: Level::Low };
    assert_eq!(threshold("db-2", &["role=db", "zone=eu"]), Some(levels));
    let specific = rules_of(text, "db-1.eu", &[]);
    let cpu = rule(&specific, "cpu");
    assert!(!cpu.enabled && specific.expected_offline);
    assert_eq!((cpu.hold_ms, cpu.threshold), (1_000, upper(60.0, 55.0)));
    assert_eq!(rule(&specific, "disk:/data").threshold, upper(97.0, 92.0));
    assert_eq!(rule(&specific, "disk:/").threshold, upper(90.0, 88.0));
}

#[test]
fn a_later_table_wins_and_within_a_table_the_more_exact_pattern() {
    let text = r#"
        [default.metrics]
        "container:db:memory".raise = "4kB"
        "container:d*:memory".raise = "3kB"
        "container:*:memory".raise = "2kB"
        "*:*:memory" = { raise = "1kB", hold = "7s" }
        [[group]]
        hosts = "big"
        rules.metrics."container:*:*".raise = "9kB"
        [host.big]
        repeat = "1h"
    "#;
    for (host, metric, raise) in [
        ("web", "container:db:memory", 4e3),
        ("web", "container:dns:memory", 3e3),
        ("web", "container:mail:memory", 2e3),
        ("web", "process:sh:memory", 1e3),
        ("big", "container:db:memory", 9e3),
    ] {
        let rule = rule(&rules_of(text, host, &[]), metric);
        assert_eq!((rule.threshold, rule.hold_ms), (upper(raise, raise * 0.95), 7_000), "{metric}");
        assert_eq!(rule.repeat_ms.is_some(), host == "big");
    }
}

#[test]
fn a_short_key_is_another_name_of_its_pattern() {
    for (key, pattern, metric, raise) in [
        ("cpu", "cpu", "cpu", "50"),
        ("swap", "swap", "swap", "'HIGH'"),
        ("disk", "disk:*", "disk:/", "50"),
        ("disks.'C:\\'", "disk:C:\\", "disk:C:\\", "50"),
        ("load", "load", "load", "3"),
        ("iowait", "cpu_iowait", "iowait", "'20%'"),
        ("iowait", "iowait", "cpu_iowait", "20"),
        ("inodes", "inodes:*", "inodes:/", "50"),
        ("temperature", "temperature", "temperature", "'70°C'"),
        ("temperatures.a", "temperature:a", "temperature:a", "70"),
        ("network", "network:*", "network:eth0", "'8Mbit/s'"),
        ("networks.'eth0:1'", "network:eth0:1", "network:eth0:1", "'1MB/s'"),
        ("figures.queue", "figure:queue", "figure:queue", "5"),
    ] {
        let of = |key: &str| {
            rule(&rules_of(&format!("default.{key}.raise = {raise}"), "web", &[]), metric)
        };
        assert!(of(key).is_on(), "{key}");
        assert_eq!(of(key), of(&format!("metrics.'{pattern}'")), "{key}");
    }
}

#[test]
fn a_sensor_inherits_from_the_hottest_and_a_lower_threshold_replaces_an_upper_one() {
    let text = "default.temperatures.a.hold = '1s'\ndefault.figures.a.raise = 5\n\
                [host.web]\ntemperature.raise = 60\nfigures.a = { raise_below = 1, clear = 2 }";
    let rules = rules_of(text, "web", &[]);
    let sensor = rule(&rules, "temperature:a");
    assert_eq!((sensor.threshold, sensor.hold_ms), (upper(60.0, 57.0), 1_000));
    let lower = Some(Bound { raise: 1.0, clear: 2.0 });
    assert_eq!(rule(&rules, "figure:a").threshold, Some(Threshold::Values { upper: None, lower }));
}

#[test]
fn each_default_rule_is_named_by_its_key() {
    for line in Rules::defaults() {
        let text = match &*line.name {
            table @ ("pipeline" | "check.NAME") => format!("[{table}]"),
            key @ "check.NAME.certificate" => format!("{key} = 5"),
            table => format!("[default.{table}]"),
        };
        Rules::parse("r.toml", &text).unwrap();
    }
    assert!(
        Rules::defaults().iter().any(|line| line.text.starts_with("raised from 90% for 5 min"))
    );
}

#[test]
fn an_error_names_file_line_and_remedy() {
    for (text, line, wanted) in [
        ("[default.cpu]\nraise = 50\nclear = 60", 3, "`clear` must not be above `raise`"),
        ("[default]\n\ncpu = { raise = 50, clear = 60 }", 3, "`clear` must not be above `raise`"),
        ("[default.cpu]\nclear = 60", 2, "clear goes with raise"),
        ("[default.cpu]\nraise = 150", 2, "0 to 100"),
        ("[default.cpu]\nraise = \"hot\"", 2, "\"HIGH\""),
        ("[default.cpu]\nraise = \"LOW\"", 2, "everything is LOW"),
        ("[default.cpu]\nraise = \"HIGH\"\nclear = 10", 3, "both"),
        ("[default.cpu]\nrise = 50", 2, "`raise`"),
        ("[default.gpu]\nraise = 50", 1, "`memory`"),
        ("[defaults]\n", 1, "`default`"),
        ("\n[reactions.page]\nurl = 1", 2, "`reaction`"),
        ("[default.cpu]\nhold = \"soon\"", 2, "500ms"),
        ("[default.cpu]\nhold = 300", 2, "write \"300s\""),
        ("[default.cpu]\nhold = true", 2, "such as \"30s\""),
        ("[default.cpu]\nhold = \"5M\"", 2, "a minute is 1m"),
        ("[default.cpu]\nraise = 0", 2, "never clear"),
        ("[default.cpu]\nraise = 5\nclear = 0", 3, "write clear = 1"),
        ("default.cpu = 90", 1, "{ raise = 90, clear = 80 }"),
        ("default.silent = false", 1, "{ enabled = false }"),
        ("\n[host.web-1.example.com]\ncpu.raise = 5", 2, "write [host.\"web-1.example.com\"]"),
        ("[group]\nhosts = \"a\"\nrules.cpu.raise = 5", 1, "write [[group]]"),
        ("[[group]]\nlabels = [\"role=db\"]\nrules.cpu.raise = 5", 2, "{ NAME = VALUE }"),
        ("[[group]]\nlabels = { \"a b\" = \"c\" }\nrules.cpu.raise = 5", 2, "label name \"a b\""),
        ("[[group]]\nhosts = \"db-1, db-2\"", 2, "as a list: [\"db-*\", \"web-1\"]"),
        ("[default.disks.\"/mnt/*\"]\nraise = 55", 1, "not a mount point"),
        ("[default]\nrepeat = \"1s\"", 2, "at least \"1m\""),
        ("[default.flapping]\nchanges = 1", 2, "2 to 20"),
        ("[default.silent]\nintervals = 3", 2, "4 to 10000"),
        ("[[group]]\nhosts = \"a[\"", 2, "\"a[\""),
        ("[[group]]\nhosts = []", 2, "\"db-*\""),
        ("[[group]]\nhosts = 5", 2, "\"db-*\""),
        ("\n[[group]]\nrules.cpu.raise = 5", 2, "hosts"),
        ("[host.\"a b\"]\n", 1, "host"),
        ("[default]\nquiet = [{ from = \"22\", to = \"06:00\" }]", 2, "22:00"),
        ("[default]\nquiet = [{ from = \"22:00\", to = \"06:00\", zone = \"Mars\" }]", 2, "Berlin"),
        ("[default]\nquiet = [{ from = \"22:00\", to = \"06:00\", days = [\"x\"] }]", 2, "mon"),
        ("[default.load]\nraise = \"2GB\"", 2, "its unit is per core"),
        ("[default.metrics.'disk:/var']\nraise_below = '9GiB'", 2, "\"disk_free:/var\""),
        ("[default.metrics.'disk_free:*']\nraise_below = '9%'", 2, "a size such as"),
        ("[default.metrics.'a:b:c']\nraise = 'HIGH'", 2, "with its unit"),
        ("[default.metrics.'a:b:c']\nraise = '2GiB'\nclear = 1", 3, "units that fit"),
        ("[default.metrics.'a:b:c']\nraise = '2GiB'\nclear = '1s'", 3, "units that fit"),
        ("[default.metrics.'a:b:c']\nraise = 2\nclear_above = 1", 3, "goes with raise_below"),
        ("\n[default.metrics.'a:[b:c']\nraise = 2", 2, "[b:c"),
        ("[default.states.container]\nraise = 5", 2, "\"warning\""),
        ("[default.lists.backup]\nraise = 5", 2, "`hold`"),
        ("[default.unusual]\nmetrics = ['container:*:cpu']", 2, "without a pattern"),
        ("[default.load]\nraise = 2\nclear = 3", 3, "`clear` must not be above `raise`"),
        ("[default.iowait]\nraise = 150", 2, "0 to 100"),
        ("[default.network]\nraise = 100", 2, "\"800Mbit/s\""),
        ("[default.network]\nraise = \"100Mb/s\"", 2, "\"800Mbit/s\""),
        ("[default.figures.\"a b\"]\nraise = 1", 1, "letters, digits"),
        ("[default.figures.a]\nraise = 1\nraise_below = 2", 2, "above the lower"),
        ("[default.figures.a]\nraise_below = 5\nclear = 4", 3, "must not be below `raise_below`"),
        ("[default.figures.a]\nraise = nan", 2, "write a number"),
        ("[default.unusual]\nfigures = [\"disk\"]", 2, "figure:NAME"),
        ("[host.a.events.backup.done]\nevery = \"1h\"", 1, "events.\"backup.done\""),
        ("[host.a.events.\"backup.*\"]", 1, "\"backup.done\""),
        ("[host.a.events.measure]", 1, "for Resources itself"),
        ("[default.cpu]\nmemory_above = 5", 2, "only to swap"),
        ("[default\n", 1, ""),
    ] {
        let error = Rules::parse("r.toml", text).expect_err(text).to_string();
        assert!(error.starts_with(&format!("r.toml, line {line}: ")), "{text}: {error}");
        assert!(error.contains(wanted), "{text}: {error}");
        assert_eq!(error.lines().count(), 1, "{error}");
    }
}

#[test]
fn a_changed_swap_threshold_ignores_memory_unless_memory_above_is_set() {
    for (text, memory_above) in [
        ("default.swap = { raise = 80, clear = 70, hold = '1m' }", 80),
        ("default.swap.raise = 20", 0),
        ("host.web.swap.raise = 'HIGH'", 0),
        ("host.db.swap.raise = 20", 80),
        ("default.swap.raise = 20\nhost.web.swap.memory_above = 80", 80),
        ("default.swap.memory_above = 60\nhost.web.swap.raise = 20", 60),
    ] {
        assert_eq!(rule(&rules_of(text, "web", &[]), "swap").memory_above, memory_above, "{text}");
        let rules = Rules::parse("r.toml", text).unwrap();
        let expected_text = rules.explain_host(&host("web"), &Labels::default());
        assert_eq!(
            expected_text.contains("however much memory is free"),
            memory_above == 0,
            "{expected_text}"
        );
    }
}

#[test]
fn an_alert_always_clears_at_a_usage_that_exists() {
    for (raise, clear) in [(90.0, 85.0), (8.0, 4.0), (3.0, 1.5)] {
        let text = format!("default.cpu.raise = {raise}");
        assert_eq!(rule(&rules_of(&text, "web", &[]), "cpu").threshold, upper(raise, clear));
    }
}

#[test]
fn quiet_hours_follow_their_zone_over_midnight() {
    let rules = |zone: &str, days: &str| {
        let text = format!(
            "[default]\nquiet = [{{ from = \"22:00\", to = \"06:00\", zone = \"{zone}\"{days} }}]"
        );
        rules_of(&text, "web", &[])
    };
    // 2026-01-01, a Thursday, 00:00 UTC; Berlin is an hour ahead in winter, two in summer.
    let midnight = 1_767_225_600_000;
    let hour = 3_600_000;
    let berlin = rules("Europe/Berlin", "");
    assert!(berlin.is_quiet(midnight) && berlin.is_quiet(midnight - 3 * hour));
    assert!(berlin.is_quiet(midnight + 5 * hour - 1) && !berlin.is_quiet(midnight + 5 * hour));
    let july = midnight + 200 * 24 * hour;
    assert!(berlin.is_quiet(july + 4 * hour - 1) && !berlin.is_quiet(july + 4 * hour));
    let india = rules("+05:30", "");
    assert!(india.is_quiet(midnight + hour / 2 - 1) && !india.is_quiet(midnight + hour / 2));
    let only_wednesday = rules("UTC", ", days = [\"wed\"]");
    assert!(only_wednesday.is_quiet(midnight + hour), "Wednesday's night is not over");
    assert!(!only_wednesday.is_quiet(midnight + 23 * hour));
}

#[test]
fn quiet_hours_without_a_zone_follow_time_zone_with_a_warning() {
    // 2026-01-01, 00:30 UTC.
    let now_ms = 1_767_227_400_000;
    for (top, specific, is_quiet, warnings) in [
        ("", "", false, 0),
        ("time_zone = 'UTC'", "", false, 0),
        ("time_zone = 'Europe/Berlin'", "", true, 1),
        ("time_zone = 'Europe/Berlin'", ", zone = 'Europe/Berlin'", true, 0),
        ("time_zone = 'Europe/Berlin'", ", zone = 'UTC'", false, 0),
    ] {
        for table in ["[default]\n", "[host.web]\n", "[[group]]\nhosts = 'w*'\nrules."] {
            let text =
                format!("{top}\n{table}quiet = [{{ from = '01:00', to = '02:00'{specific} }}]");
            assert_eq!(rules_of(&text, "web", &[]).is_quiet(now_ms), is_quiet, "{text}");
            assert_eq!(Rules::parse("r", &text).unwrap().warnings().len(), warnings, "{text}");
        }
    }
}

#[test]
fn a_rule_that_can_never_be_met_is_one_warning() {
    for (text, wanted) in [
        ("default.figures.queue.hold = '1m'", "[default]: figures.queue has no threshold"),
        ("host.a.networks.eth0.hold = '1m'", "[host.a]: networks.eth0 has no threshold"),
        ("default.network.enabled = true", "network has no threshold"),
        ("default.inodes.hold = '1m'", "inodes has no threshold"),
        ("default.networks.'eth*'.raise = '1MB/s'\nhost.a.cpu.raise = 9", "not a pattern"),
        ("[[group]]\nhosts = 'a'\nrules.temperatures.'nvme*'.raise = 70", "[[group]] 1: temp"),
        ("default.metrics.'container:*'.raise = 1", "can never match; a metric of a list is"),
        ("default.metrics.cpu_stael.raise = 1", "metrics.cpu_stael can never match"),
        ("default.metrics.disk.raise = 1", "write disk:<mount_point>"),
        ("default.metrics.'disk:*:free'.raise = 1", "can never match"),
        ("default.metrics.'disk_free:var'.raise = 1", "as `df` shows it"),
        ("default.metrics.'device:*:latency'.raise = 1", "device:<device>:reads"),
        ("default.metrics.'container:*:cpu'.hold = '1s'", "has no threshold"),
        ("default.states.'disk:*'.hold = '1s'", "no collector has this kind"),
        ("default.lists.'backup:*' = {}", "no collector has this kind"),
        ("default.temperature.raise = 90000", "never reaches"),
        ("default.figures.a.raise = 1e16", "never reaches"),
        ("default.unusual.figures = ['load']", "enabled = true"),
        ("host.a.events.'a.backup.done'.every = '1h'", "events.\"backup.done\""),
        ("default.services.ignore = ['*']", "every unit"),
        ("default.restarted.clear_after = '0s'", "never raised"),
        ("default.flapping.window = '0s'", "never noticed"),
        ("default.quiet = [{ from = '01:00', to = '02:00', days = [] }]", "never apply"),
        ("default.quiet = [{ from = '01:00', to = '01:00' }]", "never end"),
    ] {
        let rules = Rules::parse("r.toml", text).unwrap();
        let warnings = rules.warnings();
        assert!(matches!(&warnings[..], [one] if one.contains(wanted)), "{text}: {warnings:?}");
        assert!(rules.explain().contains(&warnings[0]));
        assert!(rules.explain_host(&host("a"), &Labels::default()).contains(&warnings[0]));
    }
    for text in [
        EXAMPLE,
        "[default.metrics]\n'a:*:c'.raise = 1\n'a:b:*'.hold = '1s'",
        "default.figures.a.hold = '1m'\nhost.b.figures.a.raise = 1",
    ] {
        assert_eq!(Rules::parse("r.toml", text).unwrap().warnings(), [""; 0]);
    }
}

#[test]
fn events_and_custom_metrics_need_a_broker() {
    let text = "host.a.events.done.every = '1h'\ndefault.figures.queue.raise = 1";
    let warnings = Rules::parse("r.toml", text).unwrap().warnings_without_broker();
    assert!(warnings[0].contains("event done") && warnings[1].contains("metric queue"));
    assert_eq!(Rules::default().warnings_without_broker(), [""; 0]);
}

#[test]
fn rules_are_explained() {
    let rules = Rules::parse(
        "r.toml",
        "[[group]]\nhosts = \"db-*\"\nrules.memory = { raise = 97, hold = \"0s\" }\n\
         rules.repeat = \"1h\"\n[host.laptop]\nexpected_offline = true",
    )
    .unwrap();
    let all = rules.explain();
    assert!(all.contains("Hosts db-*, where it differs:"), "{all}");
    assert!(all.contains("Host laptop, where it differs:\n  silent     no alert: it is"), "{all}");
    let one = rules.explain_host(&host("db-1"), &Labels::default());
    let memory = "raised from 97% at once, cleared below 92% for 1 min, repeated every 1 h";
    assert!(one.contains("(from default, group 1)") && one.contains(memory), "{one}");
}

#[test]
fn the_line_of_a_metric_has_the_threshold_that_raises_its_alert() {
    let text = r#"[default]
        memory = { raise = "HIGH", clear = "MEDIUM" }
        disks."/boot".enabled = false
        figures.free.raise_below = 3"#;
    let lines = rules_of(text, "web", &[]).lines(&Findings::default());
    for (name, expected) in [
        ("cpu", r#"{"resource":"cpu","from":90.0}"#),
        ("memory", r#"{"resource":"memory","from_level":"HIGH"}"#),
        ("each disk", r#"{"resource":"disk","from":90.0}"#),
        ("disk /boot", r#"{"resource":"disk:/boot"}"#),
        ("figure free", r#"{"resource":"figure:free","below":3.0}"#),
        ("silent", "null"),
    ] {
        let line = lines.iter().find(|line| *line.name == *name).expect(name);
        assert_eq!(serde_json::to_string(&line.limit).unwrap(), expected);
    }
}

#[test]
fn a_display_name_belongs_to_one_host_and_is_reported_while_it_is_paused() {
    let text = "host.nas = { display_name = 'Büro NAS', paused = true }";
    let lines = rules_of(text, "nas", &[]).lines(&Findings::default());
    assert_eq!((&*lines[0].text, &*lines[1].name), ("Büro NAS", "paused"));
    for (text, reason) in [
        ("default.display_name = 'All'", "move it below [host.NAME]"),
        ("[[group]]\nhosts = '*'\nrules.display_name = 'All'", "move it below [host.NAME]"),
        ("host.nas.display_name = ''", "the name is empty"),
    ] {
        let error = Rules::parse("r.toml", text).unwrap_err().to_string();
        assert!(error.contains(reason), "{error}");
    }
}

#[test]
fn a_group_selects_hosts_by_a_tag() {
    let text = "[[group]]\nlabels = { prod = '' }\nrules.paused = true";
    assert!(rules_of(text, "a", &["prod"]).paused && !rules_of(text, "a", &["test"]).paused);
}
