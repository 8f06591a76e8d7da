//! Formats a value with its unit. [`read_amount`](crate::threshold::read_amount) parses one.
//!
//! The dashboard has its own formatter and parser. Both implementations pass the test cases in
//! `static/src/lib/cases/quantities.json`.

use crate::text::number;

/// Formats a value such as `93%`, `1,234 jobs`, `6.2 GiB` or `12.4 MB/s`. Sizes use powers of 1024,
/// and traffic powers of 1000.
pub fn amount(value: f64, unit: &str) -> String {
    match unit {
        _ if value < 0.0 => format!("−{}", amount(-value, unit)),
        "B" => scaled(value, [1024.0; 2], &["B", "KiB", "MiB", "GiB", "TiB", "PiB"]),
        "B/s" => decimal_size(value) + "/s",
        "/s" => grouped(&three_digits(value)) + unit,
        "" | "%" => grouped(&rounded(value, 2)) + unit,
        _ => format!("{} {unit}", amount(value, "")),
    }
}

/// Formats a count with a noun whose plural ends in `s`: `1 host`, `2 hosts`.
pub fn counted(count: impl ToString + Copy, noun: &str) -> String {
    let count = count.to_string();
    format!("{count} {noun}{}", if count == "1" { "" } else { "s" })
}

/// Formats a size in bytes, such as `6.2 GiB`.
pub fn size(bytes: u64) -> String {
    amount(bytes as f64, "B")
}

/// Formats a volume of traffic in powers of 1000, as providers count it.
pub fn decimal_size(bytes: f64) -> String {
    scaled(bytes, [1000.0, 999.5], &["B", "kB", "MB", "GB", "TB"])
}

/// Formats a percentage without decimals, unless it is below 10: `39%`, `0.4%`.
pub fn whole_percentage(value: f64) -> String {
    rounded(value, 0) + "%"
}

/// Formats `value` in one of `units`, each of which is `base` times the previous one. The next unit
/// is used once the number reaches `next_from`.
fn scaled(mut value: f64, [base, next_from]: [f64; 2], units: &[&str]) -> String {
    let mut power = 0;
    while value >= next_from && power + 1 < units.len() {
        (value, power) = (value / base, power + 1);
    }
    format!("{} {}", if power == 0 { rounded(value, 0) } else { three_digits(value) }, units[power])
}

/// Formats a value with at least one decimal below 100, and none from 100 on.
fn three_digits(value: f64) -> String {
    match rounded(value, 1) {
        _ if value >= 99.95 => rounded(value, 0),
        digits if digits.contains(['.', 'e']) => digits,
        digits => digits + ".0",
    }
}

/// Rounds halves up, as JavaScript does. Rust would round them to the even digit.
fn rounded(value: f64, decimals: usize) -> String {
    // Only a value that is exact in binary can be a tie. Nudge it up to break the tie.
    let is_exact = value.fract() != 0.0 && (value * 64.0).fract() == 0.0;
    number(if is_exact { value.next_up() } else { value }, decimals)
}

fn grouped(digits: &str) -> String {
    let mut text = digits.to_owned();
    let whole = digits.bytes().take_while(u8::is_ascii_digit).count();
    (1..whole).rev().skip(2).step_by(3).for_each(|at| text.insert(at, ','));
    text
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::threshold::read_amount;

    #[test]
    fn the_cases_of_the_dashboard_hold() {
        #[derive(serde::Deserialize)]
        struct Cases {
            written: Vec<(f64, String, String)>,
            read: Vec<(f64, String, String)>,
            ambiguous: Vec<(String, f64, f64)>,
        }
        let cases: Cases =
            serde_json::from_str(include_str!("../../../static/src/lib/cases/quantities.json"))
                .unwrap();
        for (value, unit, text) in cases.written {
            assert_eq!(amount(value, &unit), text);
        }
        let in_settings =
            cases.ambiguous.into_iter().map(|(text, value, _)| (value, "B".into(), text));
        for (value, unit, text) in cases.read.into_iter().chain(in_settings) {
            let (number, written_unit) = read_amount(&text).unwrap();
            assert_eq!(
                written_unit.map_or(number, |written_unit| written_unit
                    .to_metric(&unit)
                    .unwrap()
                    .of(number)),
                value,
                "{text}"
            );
        }
    }
}
