//! Parses one Gatus condition, such as `[STATUS] == any(200, 429)`.

use std::fmt;

/// The length limit of a condition.
const MAX_BYTES: usize = 8 << 10;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Operator {
    Equal,
    Unequal,
    AtMost,
    AtLeast,
    Above,
    Below,
}

impl Operator {
    /// The equivalent operator if the two sides are swapped.
    const fn mirrored(self) -> Self {
        match self {
            Self::Equal | Self::Unequal => self,
            Self::AtMost => Self::AtLeast,
            Self::AtLeast => Self::AtMost,
            Self::Above => Self::Below,
            Self::Below => Self::Above,
        }
    }
}

/// The operators, in the order in which Gatus looks for them.
pub(super) const OPERATORS: [(&str, Operator); 6] = [
    (" == ", Operator::Equal),
    (" != ", Operator::Unequal),
    (" <= ", Operator::AtMost),
    (" >= ", Operator::AtLeast),
    (" > ", Operator::Above),
    (" < ", Operator::Below),
];

const PLACEHOLDERS: [&str; 8] = [
    "[STATUS]",
    "[CONNECTED]",
    "[RESPONSE_TIME]",
    "[BODY]",
    "[DNS_RCODE]",
    "[CERTIFICATE_EXPIRATION]",
    "[DOMAIN_EXPIRATION]",
    "[IP]",
];

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Operand<'a> {
    /// A plain value, or the values of `any(…)`.
    OneOf(Vec<&'a str>),
    /// The text in `pat(…)`.
    Pattern(&'a str),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Function {
    Len,
    Has,
}

const FUNCTIONS: [(&str, Function); 2] = [("len", Function::Len), ("has", Function::Has)];

/// A condition, normalised so that its placeholder is on the left.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Condition<'a> {
    /// The function that is applied to the placeholder.
    pub(super) function: Option<Function>,
    /// The placeholder in upper case, such as `[BODY]`.
    pub(super) placeholder: &'static str,
    /// The JSON path that follows `[BODY]`, without its leading dot.
    pub(super) path: &'a str,
    pub(super) operator: Operator,
    pub(super) operand: Operand<'a>,
}

impl<'a> Condition<'a> {
    /// Parses a condition.
    ///
    /// # Errors
    /// Says why the checker cannot express the condition. The error never quotes the condition,
    /// which may contain a secret.
    pub(super) fn parse(text: &'a str) -> Result<Self, &'static str> {
        if text.len() > MAX_BYTES {
            return Err("it is longer than 8 KiB");
        }
        let (sign, operator) = OPERATORS
            .into_iter()
            .find(|(sign, _)| text.contains(sign))
            .ok_or("it has no comparison with a blank on each side")?;
        let [left, right] = text.split(sign).map(str::trim).collect::<Vec<_>>()[..] else {
            return Err("it has several comparisons");
        };
        let ((function, placeholder, path), operator, value) = match (subject(left), subject(right))
        {
            (Some(subject), None) => (subject, operator, right),
            (None, Some(subject)) => (subject, operator.mirrored(), left),
            (Some(_), Some(_)) => return Err("it compares two placeholders"),
            (None, None) => return Err("it has no known placeholder"),
        };
        let operand = match (inside(value, "pat"), inside(value, "any")) {
            (Some(pattern), _) => Operand::Pattern(pattern),
            (_, Some(values)) => Operand::OneOf(values.split(',').map(str::trim).collect()),
            _ => Operand::OneOf(vec![value]),
        };
        Ok(Self { function, placeholder, path, operator, operand })
    }

    /// The operand, if it is a single plain value.
    pub(super) fn value(&self) -> Option<&'a str> {
        match &self.operand {
            Operand::OneOf(values) if values.len() == 1 => values.first().copied(),
            _ => None,
        }
    }

    /// The boolean that the condition expects, if it compares with `true` or `false`.
    pub(super) fn truth(&self) -> Option<bool> {
        let value = self.value()?.parse::<bool>().ok()?;
        match self.operator {
            Operator::Equal => Some(value),
            Operator::Unequal => Some(!value),
            _ => None,
        }
    }

    /// Whether the condition only requires that its subject is not empty.
    pub(super) fn wants_any(&self) -> bool {
        use Operator::{Above, AtLeast, Unequal};
        match (self.function, self.operator, self.value()) {
            (Some(Function::Has), ..) => self.truth() == Some(true),
            (Some(Function::Len), Above | Unequal, Some("0"))
            | (Some(Function::Len), AtLeast, Some("1"))
            | (None, Unequal, Some("")) => true,
            _ => false,
        }
    }
}

/// Writes the condition without its value, which may be a secret.
impl fmt::Display for Condition<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let sign = OPERATORS.iter().find(|it| it.1 == self.operator).map_or("", |it| it.0);
        let dot = if self.path.is_empty() || self.path.starts_with('[') { "" } else { "." };
        let subject = format!("{}{dot}{}", self.placeholder, self.path);
        match FUNCTIONS.iter().find(|it| Some(it.1) == self.function) {
            Some((function, _)) => write!(f, "{function}({subject}){sign}…"),
            None => write!(f, "{subject}{sign}…"),
        }
    }
}

/// Parses one side of a condition into its function, placeholder and path.
fn subject(side: &str) -> Option<(Option<Function>, &'static str, &str)> {
    let wrapped =
        FUNCTIONS.into_iter().find_map(|(name, it)| Some((Some(it), inside(side, name)?)));
    let (function, side) = wrapped.unwrap_or((None, side));
    PLACEHOLDERS.into_iter().find_map(|name| {
        let (head, path) = side.split_at_checked(name.len())?;
        let fits = head.eq_ignore_ascii_case(name) && (path.is_empty() || name == "[BODY]");
        fits.then(|| (function, name, path.strip_prefix('.').unwrap_or(path)))
    })
}

fn inside<'a>(side: &'a str, function: &str) -> Option<&'a str> {
    side.strip_prefix(function)?.strip_prefix('(')?.strip_suffix(')')
}
