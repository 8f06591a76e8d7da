//! The values that a field is compared with.

use std::cmp::Ordering;
use std::fmt::{self, Write as _};

use resources_core::contract::Level;
use serde::Deserialize;
use serde_json::{Number, Value};

/// One character of a pattern.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Mark {
    /// This character.
    Char(char),
    /// `?`: any character.
    AnyChar,
    /// `*`: any characters, none included.
    AnyText,
}

impl Mark {
    const fn character(&self) -> Option<char> {
        match self {
            Self::Char(character) => Some(*character),
            Self::AnyChar | Self::AnyText => None,
        }
    }
}

/// A text or a pattern; equal to a number when it is the same one.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Text {
    marks: Box<[Mark]>,
    /// The number it is, when it is one.
    number: Option<Number>,
}

impl Text {
    pub(super) fn new(marks: Vec<Mark>) -> Self {
        let mut this = Self { marks: marks.into(), number: None };
        this.number = this.literal().and_then(|text| number(&text));
        this
    }

    /// The text, when it is no pattern.
    pub(super) fn literal(&self) -> Option<String> {
        self.marks.iter().map(Mark::character).collect()
    }

    /// The characters before the first `*` or `?`.
    pub(super) fn beginning(&self) -> String {
        self.marks.iter().map_while(Mark::character).collect()
    }

    /// The characters behind the last `*` or `?`.
    pub(super) fn end(&self) -> String {
        let end: Vec<char> = self.marks.iter().rev().map_while(Mark::character).collect();
        end.into_iter().rev().collect()
    }

    /// Whether each character that it names is one of those.
    pub(super) fn has_only(&self, is_allowed: impl Fn(char) -> bool) -> bool {
        self.marks.iter().filter_map(Mark::character).all(is_allowed)
    }

    pub(super) fn can_be_number(&self) -> bool {
        self.number.is_some() || self.literal().is_none()
    }

    /// The number it is, when it is one.
    pub(super) fn number(&self) -> Option<f64> {
        self.number.as_ref().and_then(Number::as_f64)
    }

    /// Whether `value` is equal to it. Objects are equal only to a lone star.
    pub(super) fn is(&self, value: &Value) -> bool {
        match value {
            Value::String(text) => self.takes(text),
            Value::Bool(true) => self.takes("true"),
            Value::Bool(false) => self.takes("false"),
            Value::Null => self.takes("null"),
            Value::Number(found) => match &self.number {
                Some(number) => compare(found, number) == Some(Ordering::Equal),
                None => self.takes(&found.to_string()),
            },
            Value::Array(_) | Value::Object(_) => {
                !self.marks.is_empty() && self.marks.iter().all(|mark| *mark == Mark::AnyText)
            }
        }
    }

    /// Greedy: only how many characters the last star took can still change. So the time is at most
    /// that of both lengths multiplied, without recursion.
    fn takes(&self, text: &str) -> bool {
        let (mut marks, mut rest) = (&*self.marks, text);
        // Where to go on when a later mark does not match: behind the star, one character further.
        let mut retry: Option<(&[Mark], &str)> = None;
        loop {
            let mut characters = rest.chars();
            let next = characters.next();
            let (is_match, behind) = match marks.split_first() {
                Some((Mark::AnyText, [])) => return true,
                Some((Mark::AnyText, behind)) => {
                    retry = Some((behind, rest));
                    marks = behind;
                    continue;
                }
                Some((Mark::AnyChar, behind)) => (next.is_some(), behind),
                Some((Mark::Char(wanted), behind)) => (next == Some(*wanted), behind),
                None if next.is_none() => return true,
                None => (false, marks),
            };
            if is_match {
                (marks, rest) = (behind, characters.as_str());
                continue;
            }
            let Some((behind, taken)) = retry else { return false };
            let mut characters = taken.chars();
            if characters.next().is_none() {
                return false;
            }
            (marks, rest) = (behind, characters.as_str());
            retry = Some((marks, rest));
        }
    }
}

impl fmt::Display for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let needs_quotes = |mark: &Mark| match mark {
            Mark::Char(character) => character.is_whitespace() || "\"|*?{".contains(*character),
            Mark::AnyChar | Mark::AnyText => false,
        };
        let is_plain = match self.marks.first() {
            None | Some(Mark::Char('=' | '<' | '>' | '!')) => false,
            _ => !self.marks.iter().any(needs_quotes),
        };
        let quote = if is_plain { "" } else { "\"" };
        f.write_str(quote)?;
        for mark in self.marks.iter() {
            match mark {
                Mark::AnyText => f.write_char('*')?,
                Mark::AnyChar => f.write_char('?')?,
                Mark::Char(character) => {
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

    /// Whether a number from 0 to 100 is on this side of `number`.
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

/// A value with an order.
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
