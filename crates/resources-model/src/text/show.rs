//! Formats numbers and untrusted texts for display.

use std::borrow::Cow;

/// Formats `value` with at most `decimals` decimals and no trailing zeros. A value below 10 keeps
/// three significant digits instead, so that 0.004 does not read as 0.
#[must_use]
pub fn number(value: f64, decimals: usize) -> String {
    let size = value.abs();
    if size == 0.0 {
        return "0".to_owned();
    }
    let scientific = format!("{value:.2e}");
    let Some((digits, Ok(exponent))) =
        scientific.split_once('e').map(|(digits, exponent)| (digits, exponent.parse::<isize>()))
    else {
        return scientific;
    };
    if !(-6..21).contains(&exponent) {
        return format!("{}e{exponent}", without_last_zeros(digits));
    }
    let needed = if size < 10.0 { (2 - exponent).unsigned_abs() } else { 0 };
    without_last_zeros(&format!("{value:.*}", decimals.max(needed))).to_owned()
}

fn without_last_zeros(number: &str) -> &str {
    if number.contains('.') { number.trim_end_matches('0').trim_end_matches('.') } else { number }
}

/// Whether `character` changes the direction of the text around it: Unicode's `Bidi_Control`.
#[must_use]
pub const fn is_direction_mark(character: char) -> bool {
    matches!(
        character,
        '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}'
    )
}

/// Removes the text direction marks from `text`. Line breaks are kept.
#[must_use]
pub fn without_direction_marks(text: &str) -> Cow<'_, str> {
    if text.contains(is_direction_mark) {
        text.replace(is_direction_mark, "").into()
    } else {
        text.into()
    }
}

/// Replaces each text direction mark with an escape such as `\u202e`. The escape is valid in JSON,
/// so JSON text keeps its meaning. A person who reads a log sees which mark was sent.
#[must_use]
pub fn escape_direction_marks(text: &str) -> Cow<'_, str> {
    if !text.contains(is_direction_mark) {
        return text.into();
    }
    let mut escaped = String::with_capacity(text.len());
    for character in text.chars() {
        if is_direction_mark(character) {
            escaped.push_str(&format!("\\u{:04x}", u32::from(character)));
        } else {
            escaped.push(character);
        }
    }
    escaped.into()
}

/// Makes `text` one harmless line: control characters and line breaks become spaces, and text
/// direction marks are removed.
#[must_use]
pub fn plain_line(text: &str) -> String {
    let is_blank = |c: char| c.is_control() || matches!(c, '\u{2028}' | '\u{2029}');
    without_direction_marks(text).replace(is_blank, " ")
}

#[cfg(test)]
mod tests {
    use super::*;

    const MARKS: &str = "\u{61c}\u{200e}\u{200f}\u{202a}\u{202b}\u{202c}\u{202d}\u{202e}\
                         \u{2066}\u{2067}\u{2068}\u{2069}";

    #[test]
    fn small_numbers_keep_three_significant_digits() {
        for (value, decimals, expected) in [
            (0.004, 1, "0.004"),
            (-0.001_234_5, 0, "-0.00123"),
            (0.999_9, 0, "1"),
            (1.254, 0, "1.25"),
            (9.999, 0, "10"),
            (95.4, 0, "95"),
            (95.44, 1, "95.4"),
            (25_000.0, 2, "25000"),
            (-0.0, 2, "0"),
            (0.000_001, 2, "0.000001"),
            (1.5e-9, 2, "1.5e-9"),
            (1e300, 2, "1e300"),
            (f64::INFINITY, 2, "inf"),
        ] {
            assert_eq!(number(value, decimals), expected);
        }
    }

    #[test]
    fn direction_marks_are_left_out_and_letters_stay() {
        let text = format!("שלום{MARKS}\nb\u{2028}\u{1b}");
        assert_eq!(without_direction_marks(&text), "שלום\nb\u{2028}\u{1b}");
        assert_eq!(plain_line(&text), "שלום b  ");
    }

    #[test]
    fn json_with_escaped_direction_marks_keeps_its_meaning() {
        let text = format!("a\\{MARKS}");
        let json = serde_json::to_string(&text).unwrap();
        let escaped = escape_direction_marks(&json);
        assert!(escaped.is_ascii(), "{escaped}");
        assert_eq!(serde_json::from_str::<String>(&escaped).unwrap(), text);
    }
}
