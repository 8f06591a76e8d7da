//! Parses an engine's list of containers while it arrives. Only one entry is held at a time, so the
//! list may have any length, and an unreadable entry affects no other.

use std::io::{self, Write};

use serde::Deserialize;

use super::responses::{Config, Container, Labels, Text, is_id};

/// The size limit of an entry. Of a larger one, only the id is read.
const MAX_ENTRY: usize = 64 << 10;

/// One entry of `GET /containers/json`.
#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct Entry {
    pub(super) id: String,
    names: Option<Vec<Text>>,
    state: Text,
    labels: Option<Labels>,
}

impl Entry {
    fn parse(bytes: &[u8]) -> Option<Self> {
        let entry = serde_json::from_slice(bytes).ok().or_else(|| {
            let id = bytes.strip_prefix(br#"{"Id":"#)?.split(|byte| *byte == b'"').nth(1)?;
            Some(Self { id: str::from_utf8(id).ok()?.to_owned(), ..Self::default() })
        });
        entry.filter(|entry| is_id(&entry.id))
    }

    pub(super) fn is_stopped(&self) -> bool {
        matches!(&*self.state, "exited" | "stopped" | "created" | "configured")
    }

    /// The id, and the container with only its name and labels.
    pub(super) fn split(self) -> (String, Container) {
        // A linked container also has names such as `/web/db`.
        let name = self.names.into_iter().flatten().find(|name| name.rfind('/') < Some(1));
        let config = Some(Config { labels: self.labels, ..Config::default() });
        (self.id, Container { name: name.unwrap_or_default(), config, ..Container::default() })
    }
}

/// Splits the JSON array that is written to it, and passes each entry to a function. An entry
/// without a valid id is passed as `None`.
pub(super) struct Splitter<F> {
    take: F,
    entry: Vec<u8>,
    depth: usize,
    is_in_string: bool,
    is_escaped: bool,
    /// Whether the array has been closed.
    pub(super) is_complete: bool,
}

impl<F: FnMut(Option<Entry>)> Splitter<F> {
    pub(super) const fn new(take: F) -> Self {
        let (is_in_string, is_escaped, is_complete) = (false, false, false);
        Self { take, entry: Vec::new(), depth: 0, is_in_string, is_escaped, is_complete }
    }
}

impl<F: FnMut(Option<Entry>)> Write for Splitter<F> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        for &byte in bytes {
            if self.depth < 2 {
                self.entry.clear();
            }
            if self.entry.len() < MAX_ENTRY {
                self.entry.push(byte);
            }
            match byte {
                _ if self.is_escaped => self.is_escaped = false,
                b'"' => self.is_in_string = !self.is_in_string,
                _ if self.is_in_string => self.is_escaped = byte == b'\\',
                b'[' | b'{' => self.depth += 1,
                b']' | b'}' => {
                    self.depth = self.depth.saturating_sub(1);
                    self.is_complete = (self.depth, byte) == (0, b']');
                    if self.depth == 1 {
                        (self.take)(Entry::parse(&self.entry));
                    }
                }
                _ => {}
            }
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;
    use serde_json::json;

    use super::*;

    /// The name in each entry of `list`, which arrives in parts of `size` bytes.
    fn names(list: &str, size: usize) -> Option<Vec<Option<String>>> {
        let mut names = Vec::new();
        let name = |entry: Entry| entry.split().1.name.to_string();
        let mut splitter = Splitter::new(|entry: Option<Entry>| names.push(entry.map(name)));
        list.as_bytes().chunks(size).for_each(|part| splitter.write_all(part).unwrap());
        assert!(splitter.entry.capacity() <= MAX_ENTRY);
        let is_complete = splitter.is_complete;
        is_complete.then_some(names)
    }

    #[test]
    fn an_entry_far_beyond_the_limits_keeps_its_id_and_affects_no_other() {
        let entry = |rest: &str| format!(r#"{{"Id":"{}",{rest}}}"#, "a".repeat(64));
        let long = entry(&format!(r#""Names":["{}"]"#, "x".repeat(100 * MAX_ENTRY)));
        let deep = entry(&format!(r#""Names":{}{}"#, "[".repeat(12_800), "]".repeat(12_800)));
        let list =
            format!(r#"[{long},{deep},{{"Id":"../x"}},{}]"#, entry(r#""Names":["/a/b","/b"]"#));
        let expected = [Some(""), Some(""), None, Some("/b")].map(|it| it.map(str::to_owned));
        assert_eq!(names(&list, 8192).unwrap(), expected);
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn a_list_gives_each_entry_and_is_complete_only_at_its_end(
            texts in prop::collection::vec(r#"[\[\]{}"\\,aé]{0,9}"#, 0..5),
            size in 1..99_usize,
        ) {
            let entry = |text| json!({"Id": "a".repeat(64), "Names": [text], "Ports": [{"a": text}]});
            let list = json!(texts.iter().map(entry).collect::<Vec<_>>()).to_string();
            prop_assert_eq!(names(&list[..list.len() - 1], size), None);
            prop_assert_eq!(names(&list, size), Some(texts.into_iter().map(Some).collect()));
        }
    }
}
