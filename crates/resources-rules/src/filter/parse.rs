//! Parses a filter, or reports what is wrong with its text.

use std::str::FromStr;

use resources_model::filter_syntax::{self, Split};
use resources_model::limit;

use super::value::{Operand, Order, Text, Token};
use super::{Condition, Filter, Term};

/// The longest text of a filter.
const MAX_BYTES: usize = 4096;

/// The most values, and bytes of values, that all braces of a filter may stand for. Braces multiply,
/// so a few short filters could otherwise take all memory.
const MAX_EXPANDED_VALUES: usize = 1_024;
const MAX_EXPANDED_BYTES: usize = 16_384;

/// What the braces of a filter have stood for so far.
#[derive(Default)]
struct Expansion {
    values: usize,
    bytes: usize,
}

/// Why a text is not a filter.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("filter: {0}")]
pub struct FilterError(String);

impl FromStr for Filter {
    type Err = FilterError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        check_length(text)?;
        let terms = checked_pieces(filter_syntax::terms(text))?;
        let mut expansion = Expansion::default();
        let terms: Vec<Term> = terms
            .into_iter()
            .filter(|term| !term.is_empty())
            .map(|text| term(text, &mut expansion))
            .collect::<Result<_, _>>()?;
        if terms.is_empty() {
            let hint = "it is empty; write terms such as `level=HIGH`, or leave it out";
            return Err(FilterError(hint.to_owned()));
        }
        Ok(Self(terms))
    }
}

pub(super) fn check_length(text: &str) -> Result<(), FilterError> {
    match text.len() {
        ..=MAX_BYTES => Ok(()),
        bytes => Err(FilterError(format!("{bytes} bytes, at most {MAX_BYTES} are allowed"))),
    }
}

/// The pieces into which `split` has divided a filter or its values, or an error if a quote is not
/// closed.
pub(super) fn checked_pieces(split: Split<'_>) -> Result<Vec<&str>, FilterError> {
    let texts: Vec<&str> = split.pieces.into_iter().map(|piece| piece.text).collect();
    match texts.last() {
        Some(last) if split.has_open_quote => {
            Err(FilterError(format!("`{last}`: a quote (\") is not closed")))
        }
        _ => Ok(texts),
    }
}

fn term(text: &str, expansion: &mut Expansion) -> Result<Term, FilterError> {
    let because = |reason: &str| FilterError(format!("`{text}`: {reason}"));
    let invalid = |reason: &str| Err(because(reason));
    let Some(at) = text.find(['=', '!', '<', '>']) else {
        return invalid(
            "no operator; write `field=value` without spaces, with one of = != < <= > >=, or \
             `labels.NAME=*` for a tag",
        );
    };
    let (field, rest) = text.split_at(at);
    if field.split('.').any(str::is_empty) || field.contains(['"', '|', '*']) {
        return invalid(
            "a field comes before the operator: a name such as `level`, `labels.role` or `key`",
        );
    }
    let operators = ["!=", "<=", ">=", "=", "<", ">"];
    let Some((operator, values)) =
        operators.iter().find_map(|known| Some((*known, rest.strip_prefix(known)?)))
    else {
        return invalid("an operator is one of = != < <= > >=");
    };
    if values.is_empty() {
        return invalid("a value follows the operator; an empty one is written \"\"");
    }
    if values.starts_with(['=', '<', '>', '!']) {
        return invalid("an operator is one of = != < <= > >=; a value like this stands in quotes");
    }
    let condition = if let Some(order) = Order::named(operator) {
        let Some(operand) = Operand::read(values) else {
            return invalid("< <= > >= compare with one number, or with LOW, MEDIUM or HIGH");
        };
        Condition::Ordered(order, operand)
    } else {
        let mut texts = Vec::new();
        for value in checked_pieces(filter_syntax::values(values))? {
            texts.extend(read_texts(value, expansion).map_err(|reason| because(&reason))?);
        }
        if operator == "=" { Condition::Is(texts) } else { Condition::IsNot(texts) }
    };
    Ok(Term { field: field.into(), condition })
}

/// Parses one value. With braces it stands for several, as in `{db,web}-*`.
fn read_texts(value: &str, expansion: &mut Expansion) -> Result<Vec<Text>, String> {
    if value.is_empty() {
        return Err("a value is empty; an empty one is written \"\"".into());
    }
    let Some(inner) = value.strip_prefix('"') else {
        if value.contains('"') {
            return Err("quotes stand around the whole value: \"disk full*\"".into());
        }
        let texts = expanded(value, expansion)?;
        return Ok(texts.iter().map(|text| Text::new(text.chars().map(token).collect())).collect());
    };
    let mut tokens = Vec::new();
    let mut characters = inner.chars();
    loop {
        match characters.next() {
            Some('\\') => tokens.extend(characters.next().map(Token::Char)),
            Some('"') | None => break,
            Some(other) => tokens.push(token(other)),
        }
    }
    if characters.next().is_some() {
        return Err("quotes stand around the whole value: \"disk full*\"".into());
    }
    Ok(vec![Text::new(tokens)])
}

const fn token(character: char) -> Token {
    match character {
        '*' => Token::AnyText,
        '?' => Token::AnyChar,
        other => Token::Char(other),
    }
}

/// Expands braces: `db-{1,2}` gives `db-1` and `db-2`. Braces without a comma are ordinary
/// characters.
fn expanded(text: &str, expansion: &mut Expansion) -> Result<Vec<String>, String> {
    let over = |max, unit| Err(limit::exceeded("what its braces stand for", max, unit, "use *"));
    let mut texts = vec![String::new()];
    let mut rest = text;
    while let Some(c) = rest.chars().next() {
        let group = rest.strip_prefix('{').and_then(|rest| rest.split_once('}'));
        match group.filter(|(inner, _)| inner.contains(',') && !inner.contains('{')) {
            Some((inner, remaining)) => {
                let choices: Vec<&str> = inner.split(',').collect();
                if expansion.values + texts.len() * choices.len() > MAX_EXPANDED_VALUES {
                    return over(MAX_EXPANDED_VALUES, "values");
                }
                let with_each = |text: &String| {
                    choices.iter().map(|choice| format!("{text}{choice}")).collect::<Vec<_>>()
                };
                texts = texts.iter().flat_map(with_each).collect();
                rest = remaining;
            }
            None => {
                texts.iter_mut().for_each(|text| text.push(c));
                rest = &rest[c.len_utf8()..];
            }
        }
    }
    if texts.len() > 1 {
        expansion.values += texts.len();
        expansion.bytes += texts.iter().map(String::len).sum::<usize>();
    }
    if expansion.bytes > MAX_EXPANDED_BYTES { over(MAX_EXPANDED_BYTES, "bytes") } else { Ok(texts) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn braces_stand_for_each_text_between_their_commas() {
        let shown = |text: &str| text.parse::<Filter>().map(|filter| filter.to_string());
        for (text, expected) in [
            ("host={db,web}-*", "host=db-*|web-*"),
            ("host=a{,b}|c", "host=a|ab|c"),
            ("host={a,b}{1,2}", "host=a1|a2|b1|b2"),
            ("host={a}", "host=\"{a}\""),
            ("host={a,b", "host=\"{a,b\""),
            ("host=\"{a,b}\"", "host=\"{a,b}\""),
        ] {
            assert_eq!(shown(text).as_deref(), Ok(expected), "{text}");
        }
        assert!(shown("host={web,db,app}-{1,2,3,4,5,6,7,8,9}.{eu,us}.example.com").is_ok());
        for (many, expected) in [
            ("{a,b}".repeat(20), "limit of 1024 values"),
            (
                ["{,}".repeat(9), "{,}".repeat(9), "{a,b}".into()].join(" host="),
                "limit of 1024 values",
            ),
            ("{a,b}".repeat(9) + &"x".repeat(4_000), "limit of 16384 bytes"),
        ] {
            let error = shown(&format!("host={many}")).unwrap_err().to_string();
            assert!(error.contains(expected), "{error}");
        }
    }

    #[test]
    fn an_error_names_the_term_and_what_is_allowed() {
        for (text, expected) in [
            ("", "it is empty"),
            ("   ", "it is empty"),
            ("state=raised level", "`level`: no operator"),
            ("level = HIGH", "`level`: no operator"),
            ("=HIGH", "`=HIGH`: a field comes before"),
            ("labels..role=db", "`labels..role=db`: a field comes before"),
            (".a=1", "a field comes before"),
            ("a*=1", "a field comes before"),
            ("level=", "`level=`: a value follows"),
            ("level=HIGH|", "a value is empty"),
            ("level=|HIGH", "a value is empty"),
            ("level==HIGH", "`level==HIGH`: an operator is one of"),
            ("level=>5", "an operator is one of"),
            ("level!HIGH", "an operator is one of = != < <= > >="),
            ("percentage>much", "`percentage>much`: < <= > >= compare with one number"),
            ("percentage>1|2", "compare with one number"),
            ("percentage>NaN", "compare with one number"),
            ("percentage>1e999", "compare with one number"),
            ("level>high", "LOW, MEDIUM or HIGH"),
            ("note=\"disk full", "`note=\"disk full`: a quote (\") is not closed"),
            ("note=a\"b c\"", "quotes stand around the whole value"),
            ("note=\"a\"b", "quotes stand around the whole value"),
            ("note=\"a\\\"", "is not closed"),
        ] {
            let error = text.parse::<Filter>().unwrap_err().to_string();
            assert!(error.contains(expected), "{text}: {error}");
        }
        let long = format!("note={}", "x".repeat(MAX_BYTES));
        assert!(long.parse::<Filter>().unwrap_err().to_string().contains("at most 4096"));
    }
}
