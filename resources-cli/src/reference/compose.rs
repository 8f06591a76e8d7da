//! Tests that the Compose files pass on from `.env` what the guides tell people to set, and that
//! they pass a secret only to the service that needs it.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use super::commands::{Flag, with_subcommands};

const FILES: [&str; 2] = ["docker-compose.yml", "docker-compose.nats.yml"];

fn in_repository(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(path)
}

/// The names of the variables and flags that occur in the README or a guide.
fn named_in_guides() -> BTreeSet<String> {
    let pages = fs::read_dir(in_repository("docs")).unwrap().map(|entry| entry.unwrap().path());
    let guides = pages.filter(|path| path.extension().is_some_and(|extension| extension == "md"));
    let files = guides.chain([in_repository("README.md")]);
    let text: String = files.map(|file| fs::read_to_string(file).unwrap()).collect();
    let words = text.split(|c: char| !c.is_ascii_alphanumeric() && !"_-".contains(c));
    words.map(str::to_owned).collect()
}

/// The services of a Compose file, each with its lines, trimmed and without comments.
fn services(file: &str) -> Vec<(String, Vec<String>)> {
    let text = fs::read_to_string(in_repository(file)).unwrap();
    let lines = text.lines().skip_while(|line| *line != "services:").skip(1);
    let mut services: Vec<(String, Vec<String>)> = Vec::new();
    for line in lines.take_while(|line| *line != "volumes:") {
        match (line.len() - line.trim_start().len(), line.trim()) {
            (_, text) if text.is_empty() || text.starts_with('#') => {}
            (2, text) => services.push((text.split(':').next().unwrap().to_owned(), Vec::new())),
            (_, text) => services.last_mut().unwrap().1.push(text.to_owned()),
        }
    }
    services
}

/// Whether the value of `variable` in `.env` reaches the service with these lines.
fn gets(lines: &[String], variable: &str) -> bool {
    let uses = [":-", "-", "}"].map(|end| format!("${{{variable}{end}"));
    let is_used = |line: &String| uses.iter().any(|it| line.contains(it));
    lines.iter().any(|line| line.strip_suffix(':') == Some(variable) || is_used(line))
}

#[test]
fn each_setting_that_a_guide_names_reaches_the_services_that_read_it() {
    let (named, services) = (named_in_guides(), services(FILES[0]));
    let (mut ignored, mut count) = (BTreeSet::new(), 0);
    for (program, command) in with_subcommands(super::programs()) {
        let entrypoint = format!("entrypoint: [{program}]");
        let Some((_, lines)) = services.iter().find(|(_, lines)| lines.contains(&entrypoint))
        else {
            continue;
        };
        for Flag { name, variable, .. } in command.get_arguments().map(Flag::new) {
            let is_named = named.contains(&variable) || named.contains(&name);
            if variable.is_empty() || !is_named {
                continue;
            }
            count += 1;
            // Compose itself sets the paths and addresses within a container. A guide may name
            // their flags, for other hubs.
            let is_set = lines.iter().any(|line| line.starts_with(&format!("{variable}: ")));
            if !gets(lines, &variable) && (!is_set || named.contains(&variable)) {
                ignored.insert(format!("{program}: {variable}"));
            }
        }
    }
    assert!(count > 40, "only {count} settings were compared");
    assert!(ignored.is_empty(), "add these to docker-compose.yml: {ignored:#?}");
}

#[test]
fn each_variable_of_the_example_is_used() {
    let example = fs::read_to_string(in_repository(".env.example")).unwrap();
    let settings = example.lines().filter_map(|line| line.strip_prefix('#')?.split_once('='));
    let files = FILES.map(|file| fs::read_to_string(in_repository(file)).unwrap()).concat();
    let words: BTreeSet<_> = files.split(|c: char| !c.is_alphanumeric() && c != '_').collect();
    for (variable, _) in settings.filter(|(name, _)| !name.starts_with(' ')) {
        assert!(words.contains(variable), "no Compose file has {variable}");
    }
}

#[test]
fn a_secret_reaches_only_the_services_that_need_it() {
    let services = FILES.map(services).concat();
    let with = |variable: &str| -> Vec<&str> {
        let getting = services.iter().filter(|(_, lines)| gets(lines, variable));
        getting.map(|(name, _)| name.trim_start_matches("resources-")).collect()
    };
    assert_eq!(with("RESOURCES_OIDC_CLIENT_SECRET"), ["web"]);
    assert_eq!(with("RABBITMQ_PASSWORD"), ["rabbitmq"]);
    let mounts_url = |lines: &[String]| lines.iter().any(|it| it.starts_with("- broker-url:"));
    let clients = services.iter().filter(|(_, lines)| mounts_url(lines));
    let clients: Vec<_> = clients.map(|(name, _)| name.trim_start_matches("resources-")).collect();
    assert_eq!(clients, ["rabbitmq", "analyzer", "observer", "web", "tracker", "hub", "nats"]);
    // That key would give a service all of `.env`.
    assert!(services.iter().flat_map(|(_, lines)| lines).all(|line| !line.contains("env_file")));
}
