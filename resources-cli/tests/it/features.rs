//! Tests that the commands of `make` all use one set of features. Cargo compiles a package again
//! for each different set.

use std::collections::BTreeSet;
use std::process::Command;

const MAKEFILE: &str = include_str!("../../../Makefile");

/// Each package that Cargo would compile for `selection`, with its features.
fn packages(selection: &str) -> BTreeSet<String> {
    let output = Command::new(env!("CARGO"))
        .args(["tree", "--frozen", "--prefix=none", "--format={p} {f}", "--color=never"])
        .args(selection.split_whitespace())
        .output()
        .expect("cargo runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let text = String::from_utf8(output.stdout).expect("UTF-8");
    text.lines()
        .filter(|line| !line.is_empty())
        .map(|line| line.trim_end_matches(" (*)").to_owned())
        .collect()
}

fn packages_of_all_tests() -> BTreeSet<String> {
    packages("--workspace --exclude=resources-bench")
}

/// If this holds, it also holds for the CLI's tests together with those of any other crate.
#[test]
fn the_tests_of_the_cli_use_the_packages_of_all_tests() {
    let (all_packages, cli_packages) =
        (packages_of_all_tests(), packages("--package=resources-cli"));
    // The simulation has only tests, so nothing can depend on it.
    let is_compiled_for_others = |package: &&String| !package.starts_with("resources-simulation ");
    let others: Vec<_> =
        all_packages.symmetric_difference(&cli_packages).filter(is_compiled_for_others).collect();
    assert!(others.is_empty(), "add to the dev-dependencies of resources-cli: {others:#?}");
}

#[test]
fn make_run_uses_the_third_party_packages_of_all_tests() {
    let features = MAKEFILE.lines().find_map(|line| line.strip_prefix("TEST_FEATURES := "));
    let features = features.expect("the variable");
    let run = packages(&format!("--package=resources-cli --edges=no-dev --features={features}"));
    let all = packages_of_all_tests();
    let others = run.difference(&all).filter(|package| !package.starts_with("resources-"));
    let others: Vec<_> = others.collect();
    assert!(others.is_empty(), "add the features to TEST_FEATURES in the Makefile: {others:#?}");
}
