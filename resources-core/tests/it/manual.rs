//! Tests that the manual's examples match the code, and that every link into it has a target.

use std::fs;
use std::path::{Path, PathBuf};

/// Directories with generated or downloaded files.
const NOT_OURS: [&str; 8] =
    [".git", "target", "node_modules", "dist", "corpus", "artifacts", "coverage", "screenshots"];

/// Markdown in these directories becomes part of generated pages, where its links are checked.
const TEMPLATES: [&str; 3] =
    ["resources-web/src/api/reference", "tools/resources-bench/benches", "resources-cli/src"];

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap()
}

/// Every text file below `dir`, with its text.
fn texts(dir: &Path) -> Vec<(PathBuf, String)> {
    let mut found = Vec::new();
    for entry in fs::read_dir(dir).unwrap().map(Result::unwrap) {
        if NOT_OURS.iter().any(|name| entry.file_name() == *name) {
            continue;
        }
        let kind = entry.file_type().unwrap();
        if kind.is_dir() {
            found.extend(texts(&entry.path()));
        } else if kind.is_file()
            && entry.path().extension().is_none_or(|extension| extension != "log")
            && let Ok(text) = fs::read_to_string(entry.path())
        {
            found.push((entry.path(), text));
        }
    }
    found
}

/// The lines of a page that are not in a block of code.
fn prose(page: &str) -> impl Iterator<Item = &str> {
    page.split("\n```").step_by(2).flat_map(str::lines)
}

/// The anchor that GitHub gives a heading.
fn anchor(heading: &str) -> String {
    let kept = heading.trim().chars().filter(|c| c.is_alphanumeric() || " -_".contains(*c));
    kept.collect::<String>().to_lowercase().replace(' ', "-")
}

/// The targets of the relative links of a page.
fn links(page: &str) -> Vec<&str> {
    let outside_code = prose(page).flat_map(|line| line.split('`').step_by(2));
    let targets = outside_code.flat_map(|text| text.split("](").skip(1));
    let targets = targets.filter_map(|rest| Some(rest.split_once(')')?.0));
    targets.filter(|target| !target.contains("://")).collect()
}

/// The paths of manual pages that `text` mentions, relative to the repository's root.
fn mentions(text: &str) -> Vec<&str> {
    let lines = text.lines().filter(|line| line.contains("docs/"));
    let words =
        lines.flat_map(|line| line.split(|c: char| !c.is_alphanumeric() && !"/.-_#".contains(c)));
    let paths = words.map(|word| word.trim_start_matches(['.', '/']).trim_end_matches('.'));
    paths.filter(|path| path.starts_with("docs/")).collect()
}

/// Whether `target`, with its anchor, exists as seen from the file `from`.
fn exists(from: &Path, target: &str) -> bool {
    let (path, wanted) = target.split_once('#').unwrap_or((target, ""));
    let path = if path.is_empty() { from.to_owned() } else { from.with_file_name(path) };
    let has_anchor = |page: String| {
        let mut headings = prose(&page).filter_map(|line| line.strip_prefix('#'));
        headings.any(|heading| anchor(heading.trim_start_matches('#')) == wanted)
    };
    if wanted.is_empty() { path.exists() } else { fs::read_to_string(path).is_ok_and(has_anchor) }
}

#[test]
fn every_link_and_every_mention_of_a_page_has_a_target() {
    let readme = root().join("README.md");
    let (mut count, mut broken) = (0, Vec::new());
    for (path, text) in texts(root()) {
        let is_page = path.extension().is_some_and(|extension| extension == "md");
        let is_template = TEMPLATES.iter().any(|dir| path.starts_with(root().join(dir)));
        let links = if is_page && !is_template { links(&text) } else { Vec::new() };
        let links = links.into_iter().map(|target| (&path, target));
        for (from, target) in links.chain(mentions(&text).into_iter().map(|path| (&readme, path))) {
            count += 1;
            if !exists(from, target) {
                broken.push(format!("{}: {target}", path.display()));
            }
        }
    }
    assert!(count > 100, "only {count} links were found");
    assert!(broken.is_empty(), "these have no target:\n{}", broken.join("\n"));
}

#[test]
fn the_manual_shows_the_example_of_a_module_as_it_is() {
    let page = include_str!("../../../docs/reference/rust.md");
    let example = include_str!("../../examples/high_hosts.rs");
    let code = &example[example.find("\nuse ").unwrap()..];
    assert!(page.contains(code), "docs/reference/rust.md and examples/high_hosts.rs differ");
}
