use proptest::prelude::*;

use super::*;

#[test]
fn matches_as_the_broker_does() {
    for (pattern, key, expected) in [
        ("#.measure", "web.measure", true),
        ("#.measure", "web-1.eu.example.com.measure", true),
        ("#.measure", "measure", true),
        ("#.measure", "web.measures", false),
        ("*.measure", "web.measure", true),
        ("*.measure", "a.b.measure", false),
        ("*.measure", "measure", false),
        ("#", "", true),
        ("#", "a.b.c", true),
        ("a.#", "a", true),
        ("a.#.c", "a.c", true),
        ("a.#.c", "a.b.b.c", true),
        ("a.#.c", "a.c.b", false),
        ("#.a.#", "b.a.b", true),
        ("#.*", "", false),
        ("*.#.*", "a", false),
        ("*.#.*", "a.b", true),
        ("a.b", "a.b", true),
        ("a.b", "a.b.c", false),
        ("#.a.*.b", "a.a.x.b", true),
    ] {
        assert_eq!(matches(pattern, key), expected, "{pattern} on {key}");
    }
}

#[test]
fn refuses_wildcards_inside_words() {
    for text in ["", "web*.measure", "#measure", "a b", "**"] {
        assert!(Pattern::new(text).is_err(), "{text:?} must be refused");
    }
}

#[test]
fn refuses_more_than_two_hashes() {
    assert!(Pattern::new("#.a.*.#.b.*").is_ok());
    let error = Pattern::new("#.a.#.b.#").unwrap_err().to_string();
    assert!(error.contains("more than two `#`"), "{error}");
}

/// A reference implementation: slow, and obviously right.
fn by_definition(pattern: &[&str], words: &[&str]) -> bool {
    match (pattern, words) {
        ([], []) => true,
        (["#", rest @ ..], _) => (0..=words.len()).any(|n| by_definition(rest, &words[n..])),
        ([word, rest @ ..], [first, others @ ..]) if *word == "*" || word == first => {
            by_definition(rest, others)
        }
        _ => false,
    }
}

proptest! {
    #[test]
    fn agrees_with_the_definition(
        pattern in prop::collection::vec(prop::sample::select(vec!["a", "b", "*", "#"]), 1..7),
        words in prop::collection::vec(prop::sample::select(vec!["a", "b"]), 0..8),
    ) {
        prop_assert_eq!(
            matches(&pattern.join("."), &words.join(".")),
            by_definition(&pattern, &words)
        );
    }

    #[test]
    fn never_panics(pattern in ".{0,40}", key in ".{0,40}") {
        let _: bool = matches(&pattern, &key);
    }
}
