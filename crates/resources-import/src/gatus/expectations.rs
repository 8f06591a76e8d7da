//! Converts the conditions of a Gatus endpoint into the keys of a check.

use std::collections::BTreeSet;
use std::time::Duration;

use regex_lite::{Regex, escape};
use resources_model::text::parse_duration;

use super::condition::Operator::{Above, AtLeast, AtMost, Below, Equal, Unequal};
use super::condition::{Condition, Function, Operand};
use super::variables::has_variable;
use crate::domains::registered_domain;
use crate::draft::{Draft, STATUS, compile};
use crate::value::Value;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum EndpointType {
    Http,
    WebSocket,
    Ssh,
    Tcp,
    Tls,
    Ping,
    Dns,
}

const UNSUPPORTED_COMPARISON: &str = "the checker has no such comparison";

const NO_DOMAIN: &str = "its url names no registered domain; add a domain:// check";

/// The largest body length that can be tested. A regular expression does the counting, and gets
/// slow beyond this.
const MAX_COUNTED_LENGTH: u32 = 20_000;

const DAY_S: u64 = 86_400;

/// An endpoint with more conditions is left out.
const MAX_CONDITIONS: usize = 100;

/// The combined result of an endpoint's conditions.
#[derive(Default)]
struct Expected {
    /// The accepted status codes. Gatus accepts all of them unless a condition says otherwise.
    status: BTreeSet<u64>,
    /// The maximum response time.
    slowest: Option<Duration>,
    /// The minimum remaining lifetime of the certificate.
    certificate: Duration,
    /// Whether a condition has set the expected DNS response code.
    has_rcode: bool,
    /// Whether a condition requires a record in the DNS response.
    needs_record: bool,
}

/// Applies `conditions` to `draft`. Returns the maximum response time, if a condition sets one.
///
/// # Errors
/// When the check would mean the opposite, or could never pass.
pub(super) fn add(
    draft: &mut Draft,
    kind: EndpointType,
    conditions: &[String],
) -> Result<Option<Duration>, String> {
    if conditions.len() > MAX_CONDITIONS {
        return Err(format!("it has more than {MAX_CONDITIONS} conditions"));
    }
    let mut expected = Expected { status: STATUS.collect(), ..Expected::default() };
    let mut lacks_status = false;
    for (number, text) in (1..).zip(conditions) {
        // Gatus has no operator `contains`, but real configurations use it, so rewrite it as a
        // pattern.
        let pattern = text
            .strip_prefix("[BODY] contains ")
            .map(|it| format!("[BODY] == pat(*{}*)", it.trim_matches(['"', '\'', ' '])));
        let condition = match Condition::parse(pattern.as_ref().unwrap_or(text)) {
            Ok(condition) => condition,
            Err(reason) => {
                lacks_status |= text.to_ascii_uppercase().contains("[STATUS]");
                draft.note(format!("condition {number} is not checked: {reason}"));
                continue;
            }
        };
        if condition.placeholder == "[CONNECTED]" && condition.truth() == Some(false) {
            return Err("it expects that no connection is possible, which no check can".into());
        }
        let taken = match has_variable(text) {
            true => Err("it uses an environment variable"),
            false => expected.take(draft, kind, &condition),
        };
        if let Err(reason) = taken {
            lacks_status |= condition.placeholder == "[STATUS]";
            draft.note(format!("condition {number}, {condition}, is not checked: {reason}"));
        }
    }
    draft.is_only_domain =
        !conditions.is_empty() && conditions.iter().all(|it| it.contains("[DOMAIN_EXPIRATION]"));
    // Such a check would always be up, while seeming to watch the registration.
    if draft.is_only_domain && draft.domain.is_none() {
        return Err(draft.notes.pop().unwrap_or_default());
    }
    if kind == EndpointType::Http && expected.status.len() == STATUS.count() && lacks_status {
        draft.note("it accepts the status 200-299 instead");
    } else if kind == EndpointType::Http {
        draft.status(&expected.status)?;
    } else if kind == EndpointType::Dns && !expected.has_rcode && !expected.needs_record {
        draft.differs(
            "DNS without `[DNS_RCODE]`: the check needs NOERROR, where Gatus accepted any code",
        );
    }
    draft.certificate_days(expected.certificate.as_secs().div_ceil(DAY_S));
    Ok(expected.slowest)
}

impl Expected {
    fn take(
        &mut self,
        draft: &mut Draft,
        kind: EndpointType,
        condition: &Condition<'_>,
    ) -> Result<(), &'static str> {
        let Condition { function, placeholder, path, operator, .. } = *condition;
        match (placeholder, kind, operator, condition.value()) {
            ("[BODY]", EndpointType::Dns, ..) if path.is_empty() && condition.wants_any() => {
                self.needs_record = true;
            }
            ("[BODY]", EndpointType::Http | EndpointType::Tcp | EndpointType::Tls, ..)
                if path.is_empty() =>
            {
                body(draft, condition)?;
            }
            ("[BODY]", EndpointType::Http, ..) => field(draft, condition)?,
            ("[BODY]", EndpointType::WebSocket, ..) => {
                return Err("the checker reads no WebSocket messages");
            }
            _ if function.is_some() => return Err(UNSUPPORTED_COMPARISON),
            ("[CONNECTED]", ..) if condition.truth() == Some(true) => {}
            // For SSH without credentials, Gatus reports status 0 if the server sent its greeting,
            // which the check tests anyway.
            ("[STATUS]", EndpointType::Ssh, Equal, Some("0")) => {}
            ("[STATUS]", EndpointType::Http, ..) => {
                self.status = &self.status & &accepted(condition)?;
            }
            ("[RESPONSE_TIME]", _, Below | AtMost, Some(value)) => {
                let time = time(value)?;
                self.slowest = Some(self.slowest.map_or(time, |known| known.min(time)));
            }
            (
                "[CERTIFICATE_EXPIRATION]",
                EndpointType::Http | EndpointType::WebSocket | EndpointType::Tls,
                Above | AtLeast,
                Some(value),
            ) => {
                self.certificate = self.certificate.max(time(value)?);
                draft.differs(
                    "`[CERTIFICATE_EXPIRATION]`: became `certificate_days`, rounded up; an expiring \
                     certificate raises its own alert, and the check stays up",
                );
            }
            ("[DNS_RCODE]", EndpointType::Dns, Equal, Some(code)) if !self.has_rcode => {
                self.has_rcode = true;
                draft.set("rcode", code);
            }
            ("[BODY]", EndpointType::Dns, Equal, Some(answer)) if path.is_empty() => {
                if draft.has("type", "SRV") {
                    return Err(
                        "`includes` takes a whole SRV record, or its name without the port",
                    );
                }
                self.needs_record = true;
                draft.push("includes", answer);
                draft.differs(
                    "`[BODY]` of DNS: any one record may have the value, where Gatus compared only the last",
                );
            }
            ("[DOMAIN_EXPIRATION]", _, Above | AtLeast, Some(value)) => {
                let name = draft.url().and_then(registered_domain).ok_or(NO_DOMAIN)?;
                let days = time(value)?.as_secs().div_ceil(DAY_S);
                draft.domain = draft.domain.take().max(Some((name, days)));
            }
            _ => return Err(UNSUPPORTED_COMPARISON),
        }
        Ok(())
    }
}

/// Parses a duration. A plain number is in milliseconds.
fn time(value: &str) -> Result<Duration, &'static str> {
    let time = value.parse().map(Duration::from_millis).or_else(|_| parse_duration(value));
    time.map_err(|_| "its value is not a duration")
}

fn field(draft: &mut Draft, condition: &Condition<'_>) -> Result<(), &'static str> {
    let (operator, value) = match (condition.function, &condition.operand) {
        // Gatus treats a field with the value null as missing, so `has()` becomes "is not null".
        (Some(Function::Has), _) if condition.wants_any() => ("not", "null".into()),
        (Some(Function::Has), _) if condition.truth().is_some() => {
            draft.differs(
                "`has() == false`: a field with null, or a body that is not JSON, now fails the check",
            );
            ("exists", false.into())
        }
        (Some(Function::Len), Operand::OneOf(values)) => {
            let numbers =
                values.iter().map(|it| it.parse::<u32>().ok().map(|it| u64::from(it).into()));
            let length = match comparison(
                condition,
                numbers.collect::<Option<_>>().ok_or(UNSUPPORTED_COMPARISON)?,
            )? {
                ("equals", number) => number,
                entry => Value::table([entry]),
            };
            draft.differs(
                "`len()`: `length` counts the keys of an object and the characters of a string, \
                 where Gatus counted bytes, and a missing field fails the check",
            );
            ("length", length)
        }
        (None, Operand::Pattern(pattern)) if condition.operator == Equal => {
            ("matches", regex(pattern)?.as_str().into())
        }
        (None, Operand::OneOf(values)) => {
            if condition.operator != Equal {
                draft.differs(
                    "`!=`, `<` and `>` in JSON: a missing field fails the check, and fractions \
                     count, where Gatus compared whole numbers",
                );
            }
            comparison(condition, values.iter().map(|it| (*it).into()).collect())?
        }
        _ => return Err(UNSUPPORTED_COMPARISON),
    };
    draft.json(condition.path, operator, value)
}

/// Converts the comparison into the checker's operator and its value.
fn comparison(
    condition: &Condition<'_>,
    mut values: Vec<Value>,
) -> Result<(&'static str, Value), &'static str> {
    let number = || condition.value().and_then(Value::number).ok_or("its value is not a number");
    Ok(match (condition.operator, values.len()) {
        (Equal, 1) => ("equals", values.remove(0)),
        (Equal, _) => ("one_of", Value::List(values)),
        (Unequal, 1) => ("not", values.remove(0)),
        (Unequal, _) => ("not", Value::List(values)),
        (AtMost, _) => ("at_most", number()?),
        (AtLeast, _) => ("at_least", number()?),
        (Above, _) => ("above", number()?),
        (Below, _) => ("below", number()?),
    })
}

/// The HTTP status codes that satisfy `condition`.
fn accepted(condition: &Condition<'_>) -> Result<BTreeSet<u64>, &'static str> {
    let number = |value: &str| value.parse::<u64>().map_err(|_| "its value is not a whole number");
    let equal: BTreeSet<u64> = match &condition.operand {
        Operand::OneOf(values) => values.iter().map(|it| number(it)).collect::<Result<_, _>>()?,
        Operand::Pattern(pattern) => {
            let pattern = regex(pattern)?;
            STATUS.filter(|code| pattern.is_match(&code.to_string())).collect()
        }
    };
    let limit = || number(condition.value().ok_or(UNSUPPORTED_COMPARISON)?);
    Ok(match condition.operator {
        Equal => equal,
        Unequal => STATUS.filter(|code| !equal.contains(code)).collect(),
        AtMost => limit().map(|limit| STATUS.filter(|code| *code <= limit).collect())?,
        AtLeast => limit().map(|limit| STATUS.filter(|code| *code >= limit).collect())?,
        Above => limit().map(|limit| STATUS.filter(|code| *code > limit).collect())?,
        Below => limit().map(|limit| STATUS.filter(|code| *code < limit).collect())?,
    })
}

fn body(draft: &mut Draft, condition: &Condition<'_>) -> Result<(), &'static str> {
    match (&condition.operand, condition.operator) {
        // For a JSON array, Gatus counts the items, so `[]` is empty too.
        _ if condition.wants_any() && condition.function == Some(Function::Len) => {
            draft.matches(r"^\s*(?:[^\s\[]|\[\s*[^\s\]])".into())
        }
        _ if condition.wants_any() => draft.matches(r"\S".into()),
        (_, operator @ (Above | AtLeast)) if condition.function == Some(Function::Len) => {
            let length = condition.value().and_then(|it| it.parse::<u32>().ok());
            let length =
                length.filter(|it| *it <= MAX_COUNTED_LENGTH).ok_or(UNSUPPORTED_COMPARISON)?;
            draft.differs(
                "`len([BODY])`: `matches` counts characters, where Gatus counted bytes or the items \
                 of a list; for a list, use `length` in `json`",
            );
            draft.matches(format!("(?s)^.{{{}}}", length + u32::from(operator == Above)))
        }
        _ if condition.function.is_some() => {
            Err("for a list in JSON, add its `length` at the path $ to `json`")
        }
        (Operand::Pattern(pattern), operator) => {
            let part = pattern.strip_prefix('*').and_then(|rest| rest.strip_suffix('*'));
            match (
                part.filter(|it| !it.is_empty() && !it.contains(['*', '?', '[', '\\'])),
                operator,
            ) {
                (Some(part), Equal) => draft.push("contains", part),
                (Some(part), Unequal) => draft.push("lacks", part),
                (None, Equal) => draft.push("matches", regex(pattern)?.as_str()),
                _ => return Err(UNSUPPORTED_COMPARISON),
            }
            Ok(())
        }
        (Operand::OneOf(values), Equal) => {
            let values: Vec<_> = values.iter().map(|value| escape(value)).collect();
            draft.matches(format!(r"^\s*(?:{})\s*$", values.join("|")))
        }
        _ => Err(UNSUPPORTED_COMPARISON),
    }
}

/// Converts a Gatus pattern to a regular expression. It allows surrounding whitespace, because
/// Gatus trims a body before comparing.
fn regex(pattern: &str) -> Result<Regex, &'static str> {
    let (mut regex, mut characters, mut is_in_class) = (String::new(), pattern.chars(), false);
    while let Some(character) = characters.next() {
        match (character, is_in_class) {
            ('*', false) => regex += ".*",
            ('?', false) => regex += ".",
            ('[', false) | (']', true) => {
                is_in_class = !is_in_class;
                regex.push(character);
            }
            ('^' | '-', true) => regex.push(character),
            ('\\', _) => regex += &escape(&characters.next().unwrap_or(character).to_string()),
            _ => regex += &escape(&character.to_string()),
        }
    }
    compile(&format!(r"(?s)^\s*{regex}\s*$")).ok_or("its pattern is not valid, or too long")
}
