//! Keeps the repository's generated files in step with the code.
//!
//! A test whose name has `generated_` builds the text and calls [`keep_current`]. `make reference`
//! runs those tests with [`REWRITE`] set.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

/// With this variable set, the tests write the files instead of comparing them.
pub const REWRITE: &str = "REWRITE_GENERATED";

/// For a comment at the top of each generated file.
pub const NOTICE: &str = "Generated from the code by `make reference`; do not edit.";

fn in_repository(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(path)
}

/// Checks that the file at `path`, relative to the repository's root, contains `text`. With
/// [`REWRITE`] set, writes the file instead.
///
/// # Panics
/// When the file is outdated.
pub fn keep_current(path: &str, text: &str) {
    let file = in_repository(path);
    let found = fs::read_to_string(&file).unwrap_or_default();
    let Some(difference) = difference(&found, text) else { return };
    assert!(is_rewriting(), "{path} is outdated: run `make reference`\n{difference}");
    fs::create_dir_all(file.parent().expect("a directory"))
        .expect("a directory that can be written");
    fs::write(&file, text).expect("a file that can be written");
}

/// Like [`keep_current`], for a directory that must contain exactly `files`, keyed by name.
///
/// # Panics
/// When a file is outdated, or is no longer generated.
pub fn keep_directory_current(dir: &str, files: &BTreeMap<String, String>) {
    for (name, text) in files {
        keep_current(&format!("{dir}/{name}"), text);
    }
    for entry in fs::read_dir(in_repository(dir)).expect("a directory") {
        let entry = entry.expect("an entry");
        let name = entry.file_name().to_string_lossy().into_owned();
        if !files.contains_key(&name) {
            assert!(is_rewriting(), "{dir}/{name} is left over: run `make reference`");
            fs::remove_file(entry.path()).expect("a file that can be removed");
        }
    }
}

fn is_rewriting() -> bool {
    std::env::var_os(REWRITE).is_some()
}

/// The first line in which the texts differ.
fn difference(found: &str, generated: &str) -> Option<String> {
    let (mut found, mut generated) = (found.split('\n'), generated.split('\n'));
    let pairs = std::iter::repeat_with(|| (found.next(), generated.next()));
    let mut pairs = pairs.take_while(|pair| *pair != (None, None)).zip(1..);
    let ((found, generated), line) = pairs.find(|((found, generated), _)| found != generated)?;
    let [found, generated] = [found, generated].map(|text| text.unwrap_or("(the end)"));
    Some(format!("line {line} is:  {found}\nthe code says: {generated}"))
}

/// A page of `docs/reference/`, in Markdown.
#[derive(Debug)]
pub struct Page(String);

impl Page {
    /// A page with nothing but its title.
    pub fn new(title: &str) -> Self {
        Self(format!("<!-- {NOTICE} -->\n\n# {title}\n"))
    }

    /// Adds a heading or paragraphs, unless `markdown` is empty.
    pub fn text(&mut self, markdown: &str) {
        if !markdown.trim().is_empty() {
            self.0 += &format!("\n{}\n", markdown.trim());
        }
    }

    /// Adds a block of code.
    pub fn code(&mut self, language: &str, code: &str) {
        self.text(&format!("```{language}\n{}\n```", code.trim_end()));
    }

    /// Adds a table, unless it has no rows. Columns without any content are left out.
    pub fn table<const N: usize>(
        &mut self,
        head: [&str; N],
        rows: impl IntoIterator<Item = [String; N]>,
    ) {
        let rows: Vec<[String; N]> = rows.into_iter().collect();
        let is_used = |column: &usize| rows.iter().any(|row| !row[*column].is_empty());
        let columns: Vec<usize> = (0..N).filter(is_used).collect();
        if columns.is_empty() {
            return;
        }
        let line = |cells: [&str; N]| {
            let cells: Vec<String> = columns.iter().map(|column| cell(cells[*column])).collect();
            format!("| {} |\n", cells.join(" | "))
        };
        let body = rows.iter().map(|row| line(row.each_ref().map(String::as_str)));
        self.text(&[line(head), line(["---"; N])].into_iter().chain(body).collect::<String>());
    }

    /// Calls [`keep_current`] for `docs/reference/<name>`.
    pub fn keep_current(&self, name: &str) {
        keep_current(&format!("docs/reference/{name}"), &self.0);
    }
}

/// `text` as code; empty if it is empty.
pub fn code(text: impl AsRef<str>) -> String {
    match text.as_ref() {
        "" => String::new(),
        text => format!("`{text}`"),
    }
}

/// Each of `texts` as code, with commas between them.
pub fn codes(texts: impl IntoIterator<Item: AsRef<str>>) -> String {
    texts.into_iter().map(code).collect::<Vec<_>>().join(", ")
}

/// A link to a heading on the same page, with the anchor that GitHub gives it.
pub fn link(heading: &str) -> String {
    let kept = heading.chars().filter(|c| c.is_alphanumeric() || matches!(c, ' ' | '-' | '_'));
    format!("[{heading}](#{})", kept.collect::<String>().to_lowercase().replace(' ', "-"))
}

/// Escapes `<` and `*` outside of backticks, so that they stay visible in Markdown.
pub fn escaped(text: &str) -> String {
    let parts = text.split('`').enumerate().map(|(at, part)| match at % 2 {
        0 => part.replace('<', "&lt;").replace('*', "\\*"),
        _ => part.to_owned(),
    });
    parts.collect::<Vec<_>>().join("`")
}

fn cell(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ").replace('|', "\\|")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_difference_names_its_first_line() {
        assert_eq!(difference("a\nb\n", "a\nb\n"), None);
        assert_eq!(difference("a\nb\n", "a\nc\n").unwrap(), "line 2 is:  b\nthe code says: c");
        assert!(difference("a", "a\n").unwrap().contains("(the end)"));
    }

    #[test]
    #[should_panic(expected = "README.md is outdated: run `make reference`")]
    fn an_outdated_file_fails_with_the_command_that_rewrites_it() {
        assert!(!is_rewriting(), "this test would overwrite a file");
        keep_current("README.md", "another text");
    }

    #[test]
    fn a_table_keeps_each_row_in_one_line_and_has_no_empty_column() {
        let mut page = Page(String::new());
        page.table(["a", "b"], [["x|y\n\nz".to_owned(), String::new()]]);
        page.table(["none"], []);
        assert_eq!(page.0, "\n| a |\n| --- |\n| x\\|y z |\n");
    }

    #[test]
    fn placeholders_and_links_survive_rendering() {
        assert_eq!(escaped("<host>.* or `<host>.*`"), "&lt;host>.\\* or `<host>.*`");
        assert_eq!(link("`GET /a/{b}-c`"), "[`GET /a/{b}-c`](#get-ab-c)");
    }
}
