use fastrand::Rng;
use resources_model::contract::{HostName, Labels};

use super::*;
use crate::ThresholdRule;
use crate::levels::Resource;

fn hosts() -> Hosts {
    let host = |(name, label)| (HostName::new(name).unwrap(), Labels::parse([label]).unwrap());
    [("web-1", "role=web"), ("db-1", "role=db"), ("db-2", "role=web")].map(host).into()
}

fn tables(operator: &str, dashboard: &str) -> Tables {
    Tables {
        operator: toml::from_str(operator).unwrap(),
        dashboard: toml::from_str(dashboard).unwrap(),
    }
}

fn target(metric: &str, scope: Scope) -> ThresholdTarget {
    ThresholdTarget { metric: metric.to_owned(), scope }
}

fn saved(resolver: &Resolver<'_>, target: &ThresholdTarget, changed: &Value) -> Tables {
    let mut tables = resolver.tables.clone();
    if let Some(edit) = resolver.edit(target, changed.as_object().cloned()).unwrap() {
        edit.apply(&mut tables.dashboard).unwrap();
    }
    tables
}

#[test]
fn a_pattern_of_sensors_wins_over_the_hottest_sensor() {
    let (operator, hosts) = (
        "[default]\ntemperature.raise = 80\nmetrics.'temperature:nvme*'.raise = 60\nmetrics.'temperature:nvme?'.raise = 70",
        hosts(),
    );
    let resolver = Resolver::new(Part::Rules, tables(operator, ""), &hosts).unwrap();
    for (metric, raise, origin) in
        [("temperature:nvme*", 60, "temperature:nvme*"), ("temperature:a", 80, "temperature")]
    {
        let found = resolver.effective(&target(metric, Scope::All));
        assert_eq!(
            (&found.values["raise"], &*found.origin.metric, found.source),
            (&json!(raise), origin, SettingSource::File)
        );
    }
}

#[test]
fn a_detail_names_what_is_inherited_and_what_still_wins() {
    let operator = "default.disk.raise = 70\ndefault.disks.'/var'.raise = 60\nhost.db-1.disk.raise = 50\nhost.db-2.disk.hold = '1h'";
    let hosts = hosts();
    let resolver =
        Resolver::new(Part::Rules, tables(operator, "default.disk.raise = 95"), &hosts).unwrap();
    let detail = resolver.detail(&target("disk:*", Scope::All)).unwrap();
    assert_eq!(
        (detail.effective.source, &detail.inherited["raise"]),
        (SettingSource::Dashboard, &json!(70))
    );
    assert_eq!(Vec::from_iter(detail.overrides.iter().map(|it| &it.values["raise"])), [60, 50]);
    assert_eq!(
        (json!(detail.overridden_hosts), detail.has_overridden_items),
        (json!(["db-1"]), true)
    );
}

#[test]
fn resolving_one_target_reads_no_override_of_another_host_or_metric() {
    let hosts = hosts();
    let target = target("disk:/d0", Scope::Host { host: "h0".parse().unwrap() });
    let [few, many] = [1, 200].map(|count| {
        let overrides = (0..count).map(|number| {
            format!("host.h{number}.disk.raise = 70\ndefault.disks.'/d{number}'.raise = 60\n")
        });
        let tables = tables(&overrides.collect::<String>(), "");
        let resolver = Resolver::new(Part::Rules, tables, &hosts).unwrap();
        assert_eq!(resolver.effective(&target).values["raise"], 70);
        (resolver.candidates(&target).len(), resolver.all().len() - 2 * count)
    });
    assert_eq!(few, many);
}

#[test]
fn a_group_gets_only_the_changed_keys_and_is_removed_with_its_last_entry() {
    let scope = json!({"kind": "group", "hosts": [], "labels": {"role": "db"}});
    let (target, hosts) = (target("cpu", serde_json::from_value(scope).unwrap()), hosts());
    let mut now = tables("", "");
    for (changed, expected) in [
        (json!({"hold": "9m"}), json!({"hold": "9m"})),
        (
            json!({"raise": 90, "raise_below": 5, "hold": null}),
            json!({"raise": 90, "clear": 80.0, "raise_below": 5}),
        ),
        (json!({"raise": 70}), json!({"raise": 70, "raise_below": 5})),
    ] {
        now = saved(&Resolver::new(Part::Rules, now, &hosts).unwrap(), &target, &changed);
        assert_eq!(
            now.dashboard,
            json!({"group": [{"labels": {"role": "db"}, "rules": {"cpu": expected}}]})
        );
    }
    assert_eq!(
        saved(&Resolver::new(Part::Rules, now, &hosts).unwrap(), &target, &Value::Null).dashboard,
        json!({})
    );
}

/// A file in which each table has some of `keys`. `prefix` leads to the keys of a group.
fn random_file(
    random: &mut Rng,
    keys: &str,
    prefix: &str,
    values: fn(&mut Rng) -> String,
) -> String {
    let mut heads =
        ["[default]", "[host.db-1]", "[[group]]\nhosts = 'db-*'", "[[group]]\nlabels.role = 'web'"];
    random.shuffle(&mut heads);
    let mut text = String::new();
    for head in &heads[random.usize(..3)..] {
        text += &format!("{head}\n");
        let prefix = if head.starts_with("[[") { prefix } else { "" };
        for key in keys.split_whitespace() {
            if random.u8(..3) == 0 {
                text += &format!("{prefix}{key} = {{ {} }}\n", values(random));
            }
        }
    }
    text
}

/// The rule that the observer applies to `metric` on `host`.
fn observed(rules: &Rules, host: &HostName, metric: &str) -> Option<ThresholdRule> {
    let name = MetricName::of_resource(metric);
    rules.for_host(host, &hosts()[host]).metrics.rules.resolve(name, Some(name.family()?.unit))
}

#[test]
fn random_rules_resolve_as_in_the_observer_and_saving_them_unchanged_changes_nothing() {
    const KEYS: &str = "cpu metrics.cpu metrics.'cp*' iowait metrics.'cpu_*' disk disks.'/var' \
                        metrics.'disk:/v*' temperature temperatures.nvme0 metrics.'temperature:nvme*'";
    let values = |random: &mut Rng| match (random.u8(..5), random.u8(30..99)) {
        (0, value) => format!("hold = '{value}s'"),
        (1, value) => format!("raise_below = 5, clear = {value}"),
        (2, _) => format!("enabled = {}", random.bool()),
        (_, value) => format!("raise = {value}, clear = 20"),
    };
    let (mut random, hosts, mut compared) = (Rng::with_seed(1), hosts(), 0);
    for _ in 0..100 {
        let [operator, dashboard] =
            [(); 2].map(|()| random_file(&mut random, KEYS, "rules.", values));
        let resolver = Resolver::new(Part::Rules, tables(&operator, &dashboard), &hosts).unwrap();
        let (rules, host) =
            (resolver.tables.rules().unwrap(), random.choice(hosts.keys()).unwrap());
        for metric in
            ["cpu", "cpu_iowait", "disk:/var", "disk:/", "temperature", "temperature:nvme0"]
        {
            let Some(expected) = observed(&rules, host, metric) else { continue };
            let target = target(metric, Scope::Host { host: host.clone() });
            let shown = json!(resolver.effective(&target).values);
            let alone = Tables {
                operator: json!({"default": {"metrics": {metric: shown}}}),
                dashboard: json!({}),
            };
            for tables in [alone, saved(&resolver, &target, &shown)] {
                assert_eq!(
                    observed(&tables.rules().unwrap(), host, metric),
                    Some(expected),
                    "{target:?}\n{operator}\n{dashboard}"
                );
            }
            compared += 1;
        }
        for EffectiveThreshold { target, .. } in resolver.all() {
            assert_eq!(resolver.edit(&target, Some(Values::new())), Ok(None));
        }
    }
    assert!(compared > 500, "{compared}");
}

#[test]
fn random_levels_resolve_as_in_the_analyzer() {
    let values = |random: &mut Rng| format!("medium = 1, high = {}", random.u8(2..99));
    let (mut random, hosts) = (Rng::with_seed(1), hosts());
    for _ in 0..100 {
        let [operator, dashboard] =
            [(); 2].map(|()| random_file(&mut random, "cpu disk disks.'/var'", "", values));
        let resolver = Resolver::new(Part::Levels, tables(&operator, &dashboard), &hosts).unwrap();
        let (levels, (host, labels)) =
            (resolver.tables.levels().unwrap(), random.choice(&hosts).unwrap());
        let of_host = levels.for_labelled(host, |name, value| labels.get(name) == Some(value));
        for resource in [Resource::Cpu, Resource::Disk("/"), Resource::Disk("/var")] {
            let shown =
                resolver.effective(&target(&resource.name(), Scope::Host { host: host.clone() }));
            assert_eq!(
                shown.values["high"],
                of_host.of(resource).high(),
                "{operator}\n{dashboard}"
            );
        }
    }
}

/// Rules with `count` tables of each kind, whose hosts, labels and metrics all differ.
fn many_tables(count: usize) -> (String, Hosts) {
    let table = |n| {
        format!(
            "[default.metrics.'container:app-{n}-*:cpu']\nraise = 9\n\
             [host.web-{n}-a]\nmetrics.'container:shop-{n}-*:memory'.raise = 9\n\
             [[group]]\nhosts = ['db-{n}-*', 'web-{n}-?']\nrules.cpu.raise = 9\n\
             [[group]]\nlabels.rack = 'r{n}'\nrules.metrics.'container:*:memory'.raise = 9\n\
             [[group]]\nhosts = '*-a'\nlabels.rack = 'r{n}'\nrules.iowait.raise = 9\n"
        )
    };
    let host = |n| {
        let label = format!("rack=r{n}");
        (HostName::new(&format!("web-{n}-a")).unwrap(), Labels::parse([&*label]).unwrap())
    };
    ((0..count).map(table).collect(), (0..count).map(host).collect())
}

#[test]
fn the_index_finds_each_setting_that_applies_and_no_more_among_ten_times_as_many() {
    let most_candidates = [3, 30].map(|count| {
        let (text, hosts) = many_tables(count);
        let resolver = Resolver::new(Part::Rules, tables(&text, ""), &hosts).unwrap();
        let scopes = resolver.settings.iter().map(|setting| &setting.target.scope);
        let metrics = ["cpu", "iowait", "container:shop-1-*:memory", "container:app-2-x:cpu"];
        let targets = scopes.flat_map(|scope| metrics.map(|metric| target(metric, scope.clone())));
        let counts = targets.map(|target| {
            let found = resolver.index.candidates(&target, &hosts);
            for (at, setting) in resolver.settings.iter().enumerate() {
                let applies = setting.target.scope.includes(&target.scope, &hosts)
                    && covers(setting.entry.selector.as_ref(), &target.metric);
                assert!(!applies || found.contains(&at), "{target:?} lacks {:?}", setting.target);
            }
            found.len()
        });
        counts.max()
    });
    assert_eq!(most_candidates[0], most_candidates[1]);
}
