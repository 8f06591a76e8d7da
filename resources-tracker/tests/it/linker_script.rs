//! Tests that `scripts/tracker.ld` still names existing code. A pattern that matches nothing is no
//! error for the linker, so a rename would silently raise the tracker's memory.

use std::path::Path;

/// Each pattern with a name from our code, and the file and the text that define that name.
const PATTERNS: [(&str, &str, &str); 8] = [
    ("*scrape_interval*", "config.rs", "fn scrape_interval("),
    ("*6scrape14status_outline*", "scrape.rs", "fn status_outline("),
    ("*6scrape*StatusSource*", "scrape.rs", "struct StatusSource("),
    ("*resources_tracker*scrape*", "lib.rs", "mod scrape;"),
    ("*resources_tracker*exposition*", "lib.rs", "mod exposition;"),
    ("*collect*portable*", "collect.rs", "mod portable;"),
    ("*textfile*content*", "textfile.rs", "mod content;"),
    (
        "*resources_model*serde_error*",
        "../../crates/resources-model/src/lib.rs",
        "mod serde_error;",
    ),
];

#[test]
fn the_linker_script_names_existing_code() {
    let read = |path: &str| {
        std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).unwrap()
    };
    let script = read("../scripts/tracker.ld");
    for (pattern, file, definition) in PATTERNS {
        assert!(script.contains(pattern), "tracker.ld has no pattern {pattern}");
        let source = read(&format!("src/{file}"));
        assert!(source.contains(definition), "update the pattern {pattern} in tracker.ld");
    }
}
