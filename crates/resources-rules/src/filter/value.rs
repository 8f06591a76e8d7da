//! The values in a filter's terms, and how they are compared with the fields of an event.

use std::cmp::Ordering;
use std::fmt::{self, Write as _};

use resources_model::contract::Level;
use serde::Deserialize;
use serde_json::{Number, Value};

/// One element of a pattern.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Token {
    /// This character.
    Char(char),
    /// `?`: any character.
    AnyChar,
    /// `*`: any number of characters, including none.
    AnyText,
}

impl Token {
    const fn character(&self) -> Option<char> {
        match self {
            Self::Char(character) => Some(*character),
            Self::AnyChar | Self::AnyText => None,
        }
    }
}

/// A literal text or a pattern. A literal that is a number also equals that number in JSON.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Text {
    tokens: Box<[Token]>,
    /// The text as a number, if it is one.
    number: Option<Number>,
}

impl Text {
    pub(super) fn new(tokens: Vec<Token>) -> Self {
        let mut this = Self { tokens: tokens.into(), number: None };
        this.number = this.literal().and_then(|text| number(&text));
        this
    }

    /// The text, unless it has wildcards.
    pub(super) fn literal(&self) -> Option<String> {
        self.tokens.iter().map(Token::character).collect()
    }

    /// The characters before the first `*` or `?`.
    pub(super) fn prefix(&self) -> String {
        self.tokens.iter().map_while(Token::character).collect()
    }

    /// The characters after the last `*` or `?`.
    pub(super) fn suffix(&self) -> String {
        let end: Vec<char> = self.tokens.iter().rev().map_while(Token::character).collect();
        end.into_iter().rev().collect()
    }

    /// Whether `is_allowed` is true for every character that is not a wildcard.
    pub(super) fn has_only(&self, is_allowed: impl Fn(char) -> bool) -> bool {
        self.tokens.iter().filter_map(Token::character).all(is_allowed)
    }

    pub(super) fn can_be_number(&self) -> bool {
        self.number.is_some() || self.literal().is_none()
    }

    /// The text as a number, if it is one.
    pub(super) fn number(&self) -> Option<f64> {
        self.number.as_ref().and_then(Number::as_f64)
    }

    /// Whether `value` matches. An object or a list only matches a lone star.
    pub(super) fn is(&self, value: &Value) -> bool {
        match value {
            Value::String(text) => self.matches_text(text),
            Value::Bool(true) => self.matches_text("true"),
            Value::Bool(false) => self.matches_text("false"),
            Value::Null => self.matches_text("null"),
            Value::Number(found) => match &self.number {
                Some(number) => compare(found, number) == Some(Ordering::Equal),
                None => self.matches_text(&found.to_string()),
            },
            Value::Array(_) | Value::Object(_) => {
                !self.tokens.is_empty() && self.tokens.iter().all(|token| *token == Token::AnyText)
            }
        }
    }

    /// Matches `text` against the pattern. It only backtracks to the last star, so it needs no
    /// recursion, and its time is at most the product of both lengths.
    fn matches_text(&self, text: &str) -> bool {
        let (mut tokens, mut rest) = (&*self.tokens, text);
        // The tokens after the last star, and the text that they were last tried on. After a
        // mismatch, the star takes one more character.
        let mut retry: Option<(&[Token], &str)> = None;
        loop {
            let mut characters = rest.chars();
            let next = characters.next();
            let (is_match, remaining) = match tokens.split_first() {
                Some((Token::AnyText, [])) => return true,
                Some((Token::AnyText, remaining)) => {
                    retry = Some((remaining, rest));
                    tokens = remaining;
                    continue;
                }
                Some((Token::AnyChar, remaining)) => (next.is_some(), remaining),
                Some((Token::Char(wanted), remaining)) => (next == Some(*wanted), remaining),
                None if next.is_none() => return true,
                None => (false, tokens),
            };
            if is_match {
                (tokens, rest) = (remaining, characters.as_str());
                continue;
            }
            let Some((remaining, taken)) = retry else { return false };
            let mut characters = taken.chars();
            if characters.next().is_none() {
                return false;
            }
            (tokens, rest) = (remaining, characters.as_str());
            retry = Some((tokens, rest));
        }
    }
}

impl fmt::Display for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let needs_quotes = |token: &Token| match token {
            Token::Char(character) => character.is_whitespace() || "\"|*?{".contains(*character),
            Token::AnyChar | Token::AnyText => false,
        };
        let is_plain = match self.tokens.first() {
            None | Some(Token::Char('=' | '<' | '>' | '!')) => false,
            _ => !self.tokens.iter().any(needs_quotes),
        };
        let quote = if is_plain { "" } else { "\"" };
        f.write_str(quote)?;
        for token in self.tokens.iter() {
            match token {
                Token::AnyText => f.write_char('*')?,
                Token::AnyChar => f.write_char('?')?,
                Token::Char(character) => {
                    if !is_plain && matches!(character, '\\' | '"' | '*' | '?') {
                        f.write_char('\\')?;
                    }
                    f.write_char(*character)?;
                }
            }
        }
        f.write_str(quote)
    }
}

/// An operator that compares by order.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Order {
    Below,
    AtMost,
    Above,
    AtLeast,
}

impl Order {
    pub(super) fn named(operator: &str) -> Option<Self> {
        let all = [Self::Below, Self::AtMost, Self::Above, Self::AtLeast];
        all.into_iter().find(|order| order.operator() == operator)
    }

    pub(super) const fn operator(self) -> &'static str {
        match self {
            Self::Below => "<",
            Self::AtMost => "<=",
            Self::Above => ">",
            Self::AtLeast => ">=",
        }
    }

    /// Whether any percentage from 0 to 100 compares in this way with `number`.
    pub(super) fn has_percentage(self, number: f64) -> bool {
        match self {
            Self::Below => number > 0.0,
            Self::AtMost => number >= 0.0,
            Self::Above => number < 100.0,
            Self::AtLeast => number <= 100.0,
        }
    }

    const fn matches(self, found: Ordering) -> bool {
        match self {
            Self::Below => found.is_lt(),
            Self::AtMost => found.is_le(),
            Self::Above => found.is_gt(),
            Self::AtLeast => found.is_ge(),
        }
    }
}

/// A value that can be compared by order.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum Operand {
    Number(Number),
    Level(Level),
}

impl Operand {
    pub(super) fn read(text: &str) -> Option<Self> {
        let level = || Level::deserialize(&Value::from(text)).ok();
        number(text).map(Self::Number).or_else(|| level().map(Self::Level))
    }

    pub(super) fn matches(&self, order: Order, value: &Value) -> bool {
        let found = match (self, value) {
            (Self::Number(number), Value::Number(found)) => compare(found, number),
            (Self::Level(level), Value::String(_)) => {
                Level::deserialize(value).ok().map(|found| found.cmp(level))
            }
            _ => None,
        };
        found.is_some_and(|found| order.matches(found))
    }
}

impl fmt::Display for Operand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Number(number) => write!(f, "{number}"),
            Self::Level(level) => write!(f, "{level}"),
        }
    }
}

fn number(text: &str) -> Option<Number> {
    text.parse().ok()
}

/// Compares integers exactly, and other numbers as floats.
fn compare(left: &Number, right: &Number) -> Option<Ordering> {
    match (left.as_i128(), right.as_i128()) {
        (Some(left), Some(right)) => Some(left.cmp(&right)),
        _ => left.as_f64()?.partial_cmp(&right.as_f64()?),
    }
}
