//! Explains common errors in JSON that a person or a shell script wrote, and suggests corrections.

use resources_observer::filter::field_names;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

/// Explains why `text`, which starts like an object, is not valid JSON. Returns `None` for any
/// other text.
pub(super) fn broken_object(text: &str) -> Option<String> {
    if !text.trim_start().starts_with('{') {
        return None;
    }
    // Parse into a `Value`, because only then does the error name a trailing comma.
    let error = serde_json::from_str::<Value>(text).err()?;
    let line = text.lines().nth(error.line().saturating_sub(1)).unwrap_or_default();
    // The column counts bytes, and may point inside a character.
    let at = (0..error.column()).rev().find(|at| line.is_char_boundary(*at)).unwrap_or(0);
    let (before, rest) = line.split_at(at);
    let remedy = match error.is_eof() {
        true => Some("it ends too early; in a shell, put single quotes around the whole body"),
        false => remedy(before, rest),
    };
    let remedy = remedy.map(|remedy| format!(": {remedy}")).unwrap_or_default();
    Some(format!("the body is not JSON ({error}){remedy}"))
}

/// Suggests a correction for a syntax error at the start of `rest`.
fn remedy(before: &str, rest: &str) -> Option<&'static str> {
    let is_digit = |c: char| c.is_ascii_digit();
    // The parser stops in the middle of a word that starts like `null` or `true`, so go back to the
    // word's start.
    let start = before.trim_end_matches(|c: char| c.is_ascii_alphabetic()).len();
    let word = format!("{}{rest}", &before[start..]).to_ascii_lowercase();
    let begins = |words: &[&str]| words.iter().any(|begin| word.starts_with(begin));
    let last = before.trim_end();
    let follows_number = last.ends_with(is_digit);
    Some(match rest.chars().next()? {
        '.' if !follows_number => {
            "a number needs a digit before its decimal point; write 0.5 for .5"
        }
        '0'..='9' if before.strip_suffix(',').is_some_and(|it| it.ends_with(is_digit)) => {
            "a number needs a decimal point, not a comma; set LC_ALL=C to make programs print one"
        }
        '+' | '0'..='9' if rest.starts_with('+') || before.ends_with('0') => {
            "a number cannot begin with + or extra zeros"
        }
        ',' | '}' if last.ends_with(':') => "a value is missing; is a shell variable empty?",
        '}' | ']' if last.ends_with(',') => "remove the trailing comma",
        _ if begins(&["nan", "inf"]) => "a number must be finite; leave an unknown value out",
        _ if begins(&["true", "false", "none", "null"]) => {
            "write true, false and null in lower case"
        }
        '"' if !last.ends_with([':', ',', '{', '[']) => "a comma or a colon is missing",
        c if follows_number && (c == '%' || c.is_alphabetic()) => "a number cannot have a unit",
        c if c.is_alphabetic() || "'“„\\".contains(c) => "names and strings need double quotes",
        _ => return None,
    })
}

/// Reports each field of `body` that `T` lacks but that resembles one of its fields.
pub(super) fn misspelt_fields<T: DeserializeOwned>(body: &str) -> Vec<String> {
    let known = field_names::<T>();
    let given: Map<String, Value> = serde_json::from_str(body).unwrap_or_default();
    let misspelt = |name: &String| {
        let absent = known.iter().filter(|known| !given.contains_key(**known));
        let alike = absent.map(|known| (strsim::jaro_winkler(&name.to_lowercase(), known), known));
        let (_, meant) = alike.filter(|it| it.0 >= ALIKE).max_by(|a, b| a.0.total_cmp(&b.0))?;
        Some(format!("the field {name:?} is unknown; did you mean {meant:?}?"))
    };
    given.keys().filter(|name| !known.contains(&name.as_str())).filter_map(misspelt).collect()
}

/// The similarity, from 0 to 1, at which one name counts as a misspelling of another.
const ALIKE: f64 = 0.88;

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use resources_model::contract::Measure;

    use super::*;

    #[test]
    fn each_error_in_json_has_its_own_remedy() {
        for (value, words) in [
            (".5", "write 0.5"),
            ("-.5", "write 0.5"),
            ("1,5", "not a comma"),
            ("+5", "begin with +"),
            ("08", "extra zeros"),
            ("", "shell variable"),
            ("1,", "trailing comma"),
            ("nan", "finite"),
            ("-Infinity", "finite"),
            ("True", "true, false"),
            ("80%", "have a unit"),
            ("1 \"b\": 2", "comma or a colon"),
            ("text", "double quotes"),
            ("“ä”", "double quotes"),
            ("\"open", "ends too early"),
        ] {
            let hint = broken_object(&format!("{{\n\"ä\": {value}}}")).unwrap();
            assert!(hint.contains(words), "{value}: {hint}");
        }
        assert_eq!((broken_object("{}"), broken_object("a text")), (None, None));
    }

    #[test]
    fn a_misspelt_field_is_named_with_the_one_that_was_meant() {
        let hints = misspelt_fields::<Measure>(r#"{"figure": [], "host": "a", "gpu": 1}"#);
        assert_eq!(hints, [r#"the field "figure" is unknown; did you mean "figures"?"#]);
    }

    proptest! {
        #[test]
        fn any_text_gets_its_hint_without_panic(text in "\\{[\"ä“a:,.0 \r\n}]{0,12}") {
            let is_json = serde_json::from_str::<Value>(&text).is_ok();
            prop_assert_eq!(broken_object(&text).is_none(), is_json);
        }
    }
}
