use super::*;

fn high(rules: &LevelRules, host: &str, resource: Resource<'_>) -> f64 {
    rules.for_host(&HostName::new(host).unwrap()).of(resource).high()
}

#[test]
fn defaults_are_25_and_75_for_the_cpu_and_80_and_90_for_memory_swap_and_disks() {
    let rules = LevelRules::default();
    let host = HostName::new("web").unwrap();
    let of = |resource| {
        let thresholds = rules.for_host(&host).of(resource);
        (thresholds.medium(), thresholds.high())
    };
    assert_eq!(of(Resource::Cpu), (25.0, 75.0));
    for resource in [Resource::Memory, Resource::Swap, Resource::Disk("/")] {
        assert_eq!(of(resource), (80.0, 90.0), "{resource:?}");
    }
}

#[test]
fn the_example_file_can_be_used() {
    let example = include_str!("../../../../resources-analyzer/thresholds.example.toml");
    let rules = LevelRules::parse("example", example).unwrap();
    assert!(rules.default.cpu.is_some() && !rules.default.disks.is_empty());
    assert!(rules.groups.len() >= 2 && !rules.hosts.is_empty());
}

#[test]
fn a_host_counts_before_its_groups_and_these_before_the_default() {
    let rules = LevelRules::parse(
        "t.toml",
        r#"
            [default]
            cpu = { medium = 1, high = 10 }
            disk = { medium = 1, high = 11 }
            [[group]]
            hosts = ["db-*", "cache"]
            cpu = { medium = 2, high = 20 }
            memory = { medium = 2, high = 21 }
            [[group]]
            hosts = "*.example.com"
            cpu = { medium = 3, high = 30 }
            [host."db-2.example.com"]
            cpu = { medium = 4, high = 40 }
            "#,
    )
    .unwrap();
    assert_eq!(high(&rules, "web", Resource::Cpu), 10.0);
    assert_eq!(high(&rules, "cache", Resource::Cpu), 20.0);
    assert_eq!(high(&rules, "db-1", Resource::Cpu), 20.0);
    assert_eq!(high(&rules, "db-1.example.com", Resource::Cpu), 30.0);
    assert_eq!(high(&rules, "db-2.example.com", Resource::Cpu), 40.0);
    assert_eq!(high(&rules, "db-2.example.com", Resource::Memory), 21.0);
    assert_eq!(high(&rules, "db-1", Resource::Disk("/")), 11.0);
    assert_eq!(high(&rules, "db-1", Resource::Swap), 90.0);
}

#[test]
fn the_notation_of_0_1_has_the_same_precedence() {
    let rules = LevelRules::parse(
        "t.toml",
        r#"
            default = { cpu = { medium = 1, high = 10 }, disk = { medium = 1, high = 11 } }
            [[host]]
            pattern = "db-*"
            cpu = { medium = 2, high = 20 }
            memory = { medium = 2, high = 21 }
            "disk:/var" = { medium = 2, high = 22 }
            [[group]]
            hosts = "db-1*"
            memory = { medium = 5, high = 50 }
            [[host]]
            pattern = "*.example.com"
            cpu = { medium = 3, high = 30 }
            "#,
    )
    .unwrap();
    assert_eq!(high(&rules, "web", Resource::Cpu), 10.0);
    assert_eq!(high(&rules, "db-2", Resource::Cpu), 20.0);
    assert_eq!(high(&rules, "db-2.eu.example.com", Resource::Cpu), 30.0);
    assert_eq!(high(&rules, "db-2.eu.example.com", Resource::Memory), 21.0);
    assert_eq!(high(&rules, "db-1", Resource::Memory), 50.0, "groups count in file order");
    assert_eq!(high(&rules, "db-2", Resource::Disk("/")), 11.0);
    assert_eq!(high(&rules, "db-2", Resource::Disk("/var")), 22.0);
}

#[test]
fn a_single_disk_counts_before_all_disks_of_the_same_table_only() {
    for var in ["disks.\"/var\"", "\"disk:/var\""] {
        let text = format!(
            "[default]\ndisk = {{ medium = 1, high = 10 }}\n{var} = {{ medium = 1, high = 20 }}\n\
                 [[group]]\nhosts = \"db\"\ndisk = {{ medium = 1, high = 30 }}\n"
        );
        let rules = LevelRules::parse("t.toml", &text).unwrap();
        assert_eq!(high(&rules, "web", Resource::Disk("/")), 10.0);
        assert_eq!(high(&rules, "web", Resource::Disk("/var")), 20.0);
        assert_eq!(high(&rules, "db", Resource::Disk("/var")), 30.0);
    }
}
