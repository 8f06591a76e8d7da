//! Collects the names of the metrics that are served, documented, and used in the deployment files.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

type Names = BTreeSet<String>;

fn in_repository(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(path)
}

fn read(path: &Path) -> String {
    std::fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// Names in the first column of the tables of docs/reference/telemetry.md.
pub(super) fn documented() -> Names {
    let text = read(&in_repository("docs/reference/telemetry.md"));
    let names = text.lines().filter_map(|line| {
        let name = line.strip_prefix("| `")?.split(['`', '{']).next()?;
        is_ours(name).then(|| name.to_owned())
    });
    names.collect()
}

fn is_ours(name: &str) -> bool {
    name.starts_with("resources_") || name.starts_with("process_")
}

/// Names in `body`. Each has a type and a help text.
pub(super) fn served(body: &str) -> Names {
    let named = |line: &str, what: &str| {
        let rest = line.strip_prefix(what)?;
        rest.split(' ').next().map(str::to_owned)
    };
    let types: Names = body.lines().filter_map(|line| named(line, "# TYPE ")).collect();
    let helps: Names = body.lines().filter_map(|line| named(line, "# HELP ")).collect();
    assert_eq!(types, helps);
    for name in &types {
        let is_in_base_units = !name.ends_with("_ms") && !name.ends_with("_percentage");
        assert!(is_in_base_units, "{name}");
    }
    types
}

/// The names in `body` that are not about hosts.
pub(super) fn of_services(body: &str) -> Names {
    served(body).into_iter().filter(|name| !name.starts_with("resources_host_")).collect()
}

/// Each file for Prometheus and Grafana with the names it uses.
pub(super) fn used_in_deployment() -> Vec<(String, Names)> {
    let mut files = Vec::new();
    collect(&in_repository("deploy/observability"), &mut files);
    assert!(files.len() >= 4, "{files:?}");
    files.iter().map(|file| (file.display().to_string(), used(&read(file)))).collect()
}

fn collect(dir: &Path, files: &mut Vec<PathBuf>) {
    for entry in std::fs::read_dir(dir).expect("a folder") {
        let path = entry.expect("an entry").path();
        if path.is_dir() { collect(&path, files) } else { files.push(path) }
    }
}

/// The services in `docker-compose.yml` that Prometheus scrapes on a separate port, and whether
/// they serve metrics there. The web server serves them on its usual port, and a tracker only on
/// request.
pub(super) fn scraped_in_compose() -> Vec<(String, bool)> {
    let scrape = read(&in_repository("deploy/observability/prometheus.yml"));
    let compose = read(&in_repository("docker-compose.yml"));
    let names = scrape.lines().filter_map(|line| {
        let list = line.trim().strip_prefix("- { names: [")?;
        list.split(']').next().map(str::to_owned)
    });
    let serves = |name: &str| {
        let section = compose.split_once(&format!("\n  {name}:\n")).map(|(_, rest)| rest);
        let lines = section.unwrap_or_default().lines();
        let mut own = lines.take_while(|line| line.is_empty() || line.starts_with("   "));
        own.any(|line| line.trim() == "RESOURCES_METRICS_LISTEN: 0.0.0.0:9464")
    };
    names.map(|name| (name.clone(), serves(&name))).collect()
}

/// Names of metrics in `text`; a part of a histogram counts as the histogram.
fn used(text: &str) -> Names {
    let words = text.split(|c: char| !(c.is_ascii_alphanumeric() || c == '_'));
    let base = |word: &str| {
        let part = ["_bucket", "_sum", "_count"].iter().find_map(|end| word.strip_suffix(end));
        part.unwrap_or(word).to_owned()
    };
    words.filter(|word| is_ours(word)).map(base).collect()
}

#[test]
fn the_rules_for_prometheus_fire_when_a_part_fails() {
    let Some(promtool) = resources_service::test_support::installed("promtool") else { return };
    let tests = in_repository("deploy/observability/rules.test.yml");
    let run = std::process::Command::new(promtool).args(["test", "rules"]).arg(tests).output();
    let run = run.expect("promtool runs");
    assert!(
        run.status.success(),
        "{}",
        String::from_utf8_lossy(&[run.stdout, run.stderr].concat())
    );
}
