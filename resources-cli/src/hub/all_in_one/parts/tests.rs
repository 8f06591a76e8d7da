use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use self::Source::{AllInOne, Compose, Dockerfile, Launcher, Systemd};
use super::*;

/// A file, or a group of files, that sets default environment variables for the services.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Source {
    Systemd,
    Dockerfile,
    Compose,
    AllInOne,
    Launcher,
}

/// The services, by their names without the prefix `resources-`.
const SERVICES: [&str; 6] = ["analyzer", "checker", "inspector", "observer", "tracker", "web"];

/// The intended differences. Each has a service, or `*` for all, a variable, and the sources that
/// agree with each other but not with the remaining ones.
const DIFFERENCES: [(&str, &str, &[Source]); 15] = [
    // systemd passes the URL as a credential, and the supervisor gives each part a private copy.
    ("*", "RESOURCES_BROKER_URL_FILE", &[Systemd]),
    ("tracker", "RESOURCES_BROKER_URL_FILE", &[AllInOne]),
    // With Compose, the broker's container writes it into a volume.
    ("*", "RESOURCES_BROKER_URL_FILE", &[Compose]),
    // Containers have no `RuntimeDirectory`, and use the tmpfs that they have.
    ("*", "RESOURCES_HEALTH_FILE", &[Dockerfile, Compose]),
    ("*", "RESOURCES_HEALTH_FILE", &[AllInOne]),
    ("web", "RESOURCES_LOCAL_SOCKET", &[AllInOne]),
    // The image of a single service has its one volume at `/var/lib/resources`.
    ("web", "STATE_DIRECTORY", &[Dockerfile, Compose]),
    ("observer", "RESOURCES_OBSERVER_STATE", &[Dockerfile, Compose]),
    ("checker", "STATE_DIRECTORY", &[Dockerfile]),
    ("inspector", "RESOURCES_INSPECTOR_STATE_DIR", &[Dockerfile]),
    ("inspector", "RESOURCES_TEXTFILE_DIR", &[Dockerfile]),
    // Compose passes the inspector's results through a volume.
    ("tracker", "RESOURCES_INSPECTOR_DIR", &[Compose]),
    // All parts share one log, in which the first admin's code must stay visible.
    ("*", "RESOURCES_LOG", &[AllInOne]),
    // Each layout runs `resources` in its own way.
    ("web", "RESOURCES_ADD_HOST_COMMAND", &[AllInOne]),
    ("web", "RESOURCES_ADD_HOST_COMMAND", &[Compose]),
];

/// Reads a file of the repository.
fn read(path: &str) -> String {
    fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(path)).expect(path)
}

/// The part of `text` after `start` and before the next `end`. It is empty if `start` is missing.
fn section<'a>(text: &'a str, start: &str, end: &str) -> &'a str {
    text.split_once(start).and_then(|(_, rest)| rest.split(end).next()).unwrap_or_default()
}

/// Splits `NAME=VALUE`, and removes the quotes.
fn assignment(text: &str) -> Option<(String, String)> {
    let (name, value) = text.split_once('=')?;
    Some((name.trim_matches('"').to_owned(), value.trim_matches('"').to_owned()))
}

/// The variables of a service's unit, with those of the drop-in that the package adds on a hub.
fn systemd_defaults(service: &str) -> Vec<(String, String)> {
    let mut unit = read(&format!("deploy/resources-{service}.service"));
    if !["inspector", "tracker"].contains(&service) {
        unit += &read(&format!("deploy/packages/hub/{service}.conf"));
    }
    let unit = unit
        .replace("StateDirectory=", "Environment=STATE_DIRECTORY=%S/")
        .replace("%S", "/var/lib");
    unit.lines().filter_map(|line| assignment(line.strip_prefix("Environment=")?)).collect()
}

fn dockerfile_defaults(service: &str) -> Vec<(String, String)> {
    let text = read("Dockerfile").replace("\\\n", " ");
    let stage = section(&text, &format!("FROM runtime AS {service}\n"), "\nFROM ");
    let lines = stage.lines().filter_map(|line| line.strip_prefix("ENV "));
    lines.flat_map(str::split_whitespace).filter_map(assignment).collect()
}

/// The variables that have a value, where `${NAME:-default}` counts as `default`.
fn compose_defaults(service: &str) -> Vec<(String, String)> {
    let text = read("docker-compose.yml");
    let prefix = if service == "inspector" { "" } else { "resources-" };
    let definition = section(&text, &format!("\n  {prefix}{service}:\n"), "\n\n");
    let lines = section(definition, "    environment:\n", "\n\n").lines();
    let variable = |line: &str| {
        let (name, value) = line.trim().split_once(": ").filter(|_| !line.contains('#'))?;
        let default =
            value.strip_prefix("${").and_then(|rest| rest.strip_suffix('}')?.split_once('-'));
        let value = default.map_or(value, |(_, default)| default);
        Some((name.to_owned(), value.trim_matches('"').to_owned()))
    };
    lines.take_while(|line| line.starts_with("      ")).filter_map(variable).collect()
}

fn all_in_one_defaults(service: &str) -> Vec<(String, String)> {
    let Some(part) = PARTS.iter().find(|part| part.name == format!("resources-{service}")) else {
        return Vec::new();
    };
    let paths = part.path_variables().map(|(name, path)| (name, path.display().to_string()));
    part.default_variables().chain(paths).map(|(name, value)| (name.to_owned(), value)).collect()
}

fn launcher_defaults(service: &str) -> Vec<(String, String)> {
    let name = format!("resources-{service}");
    let text = include_str!("../../installer/launcher.sh");
    let branch = section(text, &format!("\n{name})\n"), ";;").replace("$name", &name);
    let lines = branch.lines().filter_map(|line| line.trim().strip_prefix("export "));
    lines.flat_map(str::split_whitespace).filter_map(assignment).collect()
}

/// The values that the sources give to each variable of `service`.
fn defaults(service: &str) -> BTreeMap<String, Vec<(Source, String)>> {
    let mut defaults: BTreeMap<String, Vec<_>> = BTreeMap::new();
    for (source, variables) in [
        (Systemd, systemd_defaults(service)),
        (Dockerfile, dockerfile_defaults(service)),
        (Compose, compose_defaults(service)),
        (AllInOne, all_in_one_defaults(service)),
        (Launcher, launcher_defaults(service)),
    ] {
        for (name, value) in variables {
            defaults.entry(name).or_default().push((source, value));
        }
    }
    defaults
}

#[test]
fn every_way_to_run_a_service_gives_it_the_same_defaults() {
    let (mut compared, mut used_differences) = (Vec::new(), BTreeSet::new());
    for service in SERVICES {
        for (variable, values) in
            defaults(service).into_iter().filter(|(_, values)| values.len() > 1)
        {
            // The first value for each intended difference, and under `None` the usual value.
            let mut expected = BTreeMap::new();
            for (source, value) in &values {
                let difference = DIFFERENCES.iter().position(|(services, name, sources)| {
                    ["*", service].contains(services)
                        && *name == variable
                        && sources.contains(source)
                });
                assert_eq!(
                    value,
                    *expected.entry(difference).or_insert(value),
                    "{variable} of the {service} differs: {values:?}; if that is intended, add it \
                     to DIFFERENCES"
                );
                used_differences.extend(difference);
                compared.push(*source);
            }
        }
    }
    for source in [Systemd, Dockerfile, Compose, AllInOne, Launcher] {
        assert!(compared.contains(&source), "no default was read from {source:?}");
    }
    for (index, difference) in DIFFERENCES.iter().enumerate() {
        assert!(used_differences.contains(&index), "{difference:?} no longer occurs; remove it");
    }
}

#[test]
fn a_secret_in_the_environment_reaches_only_the_parts_that_can_use_it() {
    let receivers = |name: &str, value: &str| -> Vec<&str> {
        let parts = PARTS.iter().filter(|part| part.inherits(&(name.into(), value.into())));
        parts.map(|part| part.name).collect()
    };
    assert_eq!(receivers("GOTIFY_TOKEN", "a"), [OBSERVER.name, CHECKER_SERVICE]);
    assert_eq!(receivers("RESOURCES_OIDC_CLIENT_SECRET", "a"), [WEB.name]);
    assert_eq!(receivers("RESOURCES_LOG", "debug").len(), PARTS.len());
    assert!(receivers("RESOURCES_LOGIN", "").is_empty());
    assert!(receivers("RESOURCES_BROKER_URL", "amqp://other").is_empty());
}
