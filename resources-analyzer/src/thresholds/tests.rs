use resources_model::contract::HostName;

use super::*;

fn of(args: &ThresholdArgs, host: &str, resource: Resource<'_>) -> (f64, f64) {
    let rules = args.rules().unwrap();
    let thresholds = rules.for_host(&HostName::new(host).unwrap()).of(resource);
    (thresholds.medium(), thresholds.high())
}

#[test]
fn flags_override_the_default_of_the_file_but_not_its_groups() {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(
        &file,
        "[default]\ncpu = { medium = 40, high = 60 }\nswap = { medium = 1, high = 2 }\n\
             [[group]]\nhosts = \"db\"\ncpu = { medium = 10, high = 20 }\n",
    )
    .unwrap();
    let args = ThresholdArgs {
        file: Some(file.path().to_owned()),
        cpu_high: Some(90.0),
        disk_medium: Some(50.0),
        ..ThresholdArgs::default()
    };
    assert_eq!(of(&args, "web", Resource::Cpu), (40.0, 90.0));
    assert_eq!(of(&args, "db", Resource::Cpu), (10.0, 20.0));
    assert_eq!(of(&args, "web", Resource::Swap), (1.0, 2.0));
    assert_eq!(of(&args, "web", Resource::Disk("/")), (50.0, 90.0));
}

#[test]
fn a_flag_that_crosses_the_other_threshold_moves_it_along() {
    let args = ThresholdArgs {
        cpu_medium: Some(85.0),
        memory_high: Some(50.0),
        swap_high: Some(95.0),
        ..ThresholdArgs::default()
    };
    assert_eq!(of(&args, "web", Resource::Cpu), (85.0, 85.0));
    assert_eq!(of(&args, "web", Resource::Memory), (50.0, 50.0));
    assert_eq!(of(&args, "web", Resource::Swap), (80.0, 95.0));
}

#[test]
fn thresholds_out_of_order_name_their_flags() {
    for (args, flag) in [
        (
            ThresholdArgs {
                memory_medium: Some(25.0),
                memory_high: Some(20.0),
                ..ThresholdArgs::default()
            },
            "--memory-high",
        ),
        (
            ThresholdArgs {
                disk_medium: Some(25.0),
                disk_high: Some(20.0),
                ..ThresholdArgs::default()
            },
            "--disk-high",
        ),
    ] {
        let error = args.rules().unwrap_err();
        assert!(matches!(error, Failure::Settings(_)));
        let error = error.to_string();
        assert!(error.contains(flag) && error.contains("medium 25"), "{error}");
    }
}

#[test]
fn a_file_that_is_not_there_is_named() {
    let args = ThresholdArgs { file: Some("/nonexistent/t.toml".into()), ..Default::default() };
    let error = args.rules().unwrap_err().to_string();
    assert!(error.contains("/nonexistent/t.toml"), "{error}");
}

/// The HIGH threshold of `resource` on the host web-1, which has the label role=web.
fn high(operator: &str, dashboard: &str, resource: Resource<'_>) -> f64 {
    let format = ThresholdArgs::default();
    let both = format.join(operator.parse().unwrap(), dashboard.parse().unwrap()).unwrap();
    let rules = format.parse("t.toml", &toml::to_string(&both).unwrap()).unwrap();
    let host = HostName::new("web-1").unwrap();
    rules.for_labelled(&host, |name, value| (name, value) == ("role", "web")).of(resource).high()
}

fn cpu(table: &str, high: u8) -> String {
    format!("{table}\ncpu = {{ medium = 1, high = {high} }}\n")
}

#[test]
fn the_dashboard_overrides_the_same_table_of_the_file_but_not_a_narrower_one() {
    for (operator, dashboard, expected) in [
        ("[default]", "[default]", 20.0),
        ("[host.web-1]", "[default]", 10.0),
        ("[[group]]\nhosts = 'web-*'", "[[group]]\nlabels = { role = 'web' }", 20.0),
        ("[default]", "[[group]]\nlabels = { role = 'db' }", 10.0),
        ("[default]", "[[group]]\nhosts = 'db-*'\nlabels = { role = 'web' }", 10.0),
        ("[[host]]\npattern = 'web-*'", "[host.web-2]", 10.0),
        ("[[host]]\npattern = 'web-*'", "[host.web-1]", 20.0),
    ] {
        assert_eq!(
            high(&cpu(operator, 10), &cpu(dashboard, 20), Resource::Cpu),
            expected,
            "{operator} {dashboard}"
        );
    }
}

#[test]
fn the_dashboard_overrides_a_disk_in_the_older_notation() {
    let operator = "[default]\n'disk:/var' = { medium = 1, high = 10 }";
    let dashboard = "[default]\ndisks.'/var' = { medium = 1, high = 20 }";
    assert_eq!(high(operator, dashboard, Resource::Disk("/var")), 20.0);
}

#[test]
fn a_level_that_a_flag_would_override_is_refused() {
    let format = ThresholdArgs { cpu_high: Some(50.0), ..ThresholdArgs::default() };
    let join = |table| format.join(Table::new(), cpu(table, 20).parse().unwrap());
    assert!(join("[default]").unwrap_err().reason.contains("--cpu-high"));
    assert!(join("[host.web-1]").is_ok());
}
