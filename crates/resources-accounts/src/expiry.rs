//! Parses the expiry of an access link or an API token.

use resources_model::contract::MAX_TIME_MS;
use resources_model::millis::DAY_MS;
use resources_model::time_text::{is_date, parse_time};
use resources_service::{now_ms, parse_duration};

/// Parses a date, a time, or a duration from now. Returns milliseconds since the Unix epoch.
///
/// # Errors
/// If `text` is none of these, or is not in the future.
pub fn parse_expiry(text: &str) -> Result<u64, String> {
    let ends_ms = read(text, now_ms()).ok_or_else(|| {
        format!("{text:?} is not a time; write 2027-01-31, 2027-01-31T18:00:00Z or 30d")
    })?;
    if ends_ms <= now_ms() {
        return Err(format!("{text} is over"));
    }
    if ends_ms > MAX_TIME_MS {
        return Err(format!("{text} is too far away"));
    }
    Ok(ends_ms)
}

fn read(text: &str, now_ms: u64) -> Option<u64> {
    // A bare number is not read as a duration, because it may be a year.
    if text.ends_with(char::is_alphabetic)
        && let Ok(duration) = parse_duration(text)
    {
        return now_ms.checked_add(u64::try_from(duration.as_millis()).ok()?);
    }
    let time_ms = parse_time(text)?;
    // A date without a time includes that whole day.
    Some(if is_date(text) { time_ms + DAY_MS } else { time_ms })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_expiry_is_a_date_a_time_or_a_duration() {
        for (text, ends_ms) in [
            ("30d", Some(7 + 30 * 86_400_000)),
            ("2027-01-31", Some(1_801_440_000_000)),
            ("2027-01-31T18:00:00Z", Some(1_801_418_400_000)),
            ("2027-01-31 20:00+02:00", Some(1_801_418_400_000)),
            ("20270131T180000Z", Some(1_801_418_400_000)),
            ("2027-01-31T18", Some(1_801_418_400_000)),
            ("2027-W04-7", Some(1_801_440_000_000)),
            ("5M", None),
            ("2027", None),
            ("tomorrow", None),
            ("", None),
            ("2027-13-01", None),
        ] {
            assert_eq!(read(text, 7), ends_ms, "{text:?}");
        }
    }

    #[test]
    fn an_expiry_is_in_the_future() {
        for text in ["2020-01-31", "0s", "99999y"] {
            assert!(parse_expiry(text).is_err(), "{text:?}");
        }
        assert!(parse_expiry("1h").is_ok());
    }
}
