//! Holds the phrases of a status page. Each language is one file in `language/`.
//!
//! A page can replace phrases, so they are users' text, and must be escaped like any other.

use std::collections::BTreeMap;
use std::sync::{Arc, LazyLock};

type Phrases = Arc<BTreeMap<String, String>>;

/// The code and the file of each language. The first is the default.
const FILES: [(&str, &str); 4] = [
    ("en", include_str!("language/en.toml")),
    ("de", include_str!("language/de.toml")),
    ("fr", include_str!("language/fr.toml")),
    ("es", include_str!("language/es.toml")),
];

/// The code of each language. The first is the default.
pub fn language_codes() -> [&'static str; FILES.len()] {
    FILES.map(|(code, _)| code)
}

static ALL: LazyLock<[Language; FILES.len()]> = LazyLock::new(|| {
    FILES.map(|(code, text)| Language {
        code,
        phrases: Arc::new(toml::from_str(text).expect("a test parses each file")),
    })
});

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Language {
    pub(crate) code: &'static str,
    phrases: Phrases,
}

impl Default for Language {
    fn default() -> Self {
        ALL[0].clone()
    }
}

impl Language {
    pub(crate) fn named(code: &str) -> Result<Self, String> {
        ALL.iter().find(|it| it.code.eq_ignore_ascii_case(code.trim())).cloned().ok_or_else(|| {
            format!("this language is not available; write one of {}", language_codes().join(", "))
        })
    }

    pub(crate) fn replace(&mut self, key: &str, text: String) -> Result<(), String> {
        let original = Arc::make_mut(&mut self.phrases).get_mut(key).ok_or_else(|| {
            format!("there is no phrase {key:?}; see docs/reference/status-phrases.md")
        })?;
        if placeholders(&text) != placeholders(original) {
            return Err(format!(
                "this phrase needs the same placeholders in braces as {original:?}"
            ));
        }
        if key.ends_with("month_names") && text.split(',').count() != 12 {
            return Err("write the names of twelve months, separated by commas".to_owned());
        }
        *original = text;
        Ok(())
    }

    pub(crate) fn phrase(&self, key: &'static str) -> &str {
        debug_assert!(self.phrases.contains_key(key), "there is no phrase {key}");
        self.phrases.get(key).map_or(key, String::as_str)
    }

    /// The phrase `key` with `values` in its placeholders. Braces in a value stay as they are.
    pub(crate) fn fill(&self, key: &'static str, values: &[(&str, &str)]) -> String {
        let mut parts = self.phrase(key).split('{');
        let mut text = parts.next().unwrap_or_default().to_owned();
        for (name, rest) in parts.filter_map(|part| part.split_once('}')) {
            let value = values.iter().find(|it| it.0 == name);
            debug_assert!(value.is_some(), "the phrase {key} got no {name}");
            text.extend([value.map_or(name, |it| it.1), rest]);
        }
        text
    }
}

/// The names in braces, sorted; `None` for a brace that is not closed.
fn placeholders(text: &str) -> Vec<Option<&str>> {
    let mut names: Vec<_> = text.split('{').skip(1).map(|it| Some(it.split_once('}')?.0)).collect();
    names.sort_unstable();
    names
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_language_has_every_phrase_with_its_placeholders() {
        for language in &*ALL {
            let mut english = Language::default();
            for key in ALL[0].phrases.keys().chain(language.phrases.keys()) {
                let replaced = language.phrases.get(key).map(|it| english.replace(key, it.clone()));
                assert_eq!(replaced, Some(Ok(())), "{key} in {}", language.code);
            }
        }
    }

    #[test]
    fn the_generated_list_of_phrases_is_current() {
        let mut page = resources_service::test_support::generated::Page::new("Status page phrases");
        page.text("A status page can [replace](status-page.md#languages) each of these phrases.");
        page.code("text", FILES[0].1.split_once("\n\n").unwrap().1);
        page.keep_current("status-phrases.md");
    }

    #[test]
    fn a_value_is_not_searched_for_placeholders() {
        let values = [("names", "{last}"), ("last", "{names}")];
        assert_eq!(Language::default().fill("and", &values), "{last} and {names}");
    }
}
