//! Parses the dates and times that people type, and formats times for spreadsheets.

use jiff::Timestamp;
use jiff::civil::{Date, ISOWeekDate, Weekday};
use jiff::tz::Offset;

const MINUTE_MS: i64 = 60_000;
const HOUR_MS: i64 = 60 * MINUTE_MS;

/// Parses an ISO 8601 date or time, such as `2026-01-31T18:00:00Z`, `2026-W05-6 18:00` or
/// `20260131T1800+0100`. A date alone means the start of that day, and a time without an offset is
/// in UTC. Returns milliseconds since the Unix epoch.
pub fn parse_time(text: &str) -> Option<u64> {
    let text = text.trim().to_ascii_uppercase().replace('\u{2212}', "-");
    let (day, time) = match text.split_once(['T', ' ']) {
        Some((day, time)) => (day, time_in_utc_ms(time.trim_start())?),
        None => (&*text, 0),
    };
    let midnight = Offset::UTC.to_timestamp(date(day)?.at(0, 0, 0, 0)).ok()?;
    u64::try_from(midnight.as_millisecond() + time).ok()
}

/// Whether `text` is a date without a time of day.
pub fn is_date(text: &str) -> bool {
    date(&text.trim().to_ascii_uppercase()).is_some()
}

/// Parses a calendar date, a week date or an ordinal date, with all its hyphens or with none.
fn date(text: &str) -> Option<Date> {
    let text = text.strip_prefix("+00").unwrap_or(text);
    let shape: String = text.chars().map(|c| if c.is_ascii_digit() { '0' } else { c }).collect();
    let digits: String = text.chars().filter(char::is_ascii_digit).collect();
    let year = digits.get(..4)?.parse().ok()?;
    let two_and_rest = || Some((digits[4..6].parse().ok()?, digits[6..].parse().ok()?));
    match &*shape {
        "0000-00-00" | "00000000" => {
            let (month, day) = two_and_rest()?;
            Date::new(year, month, day).ok()
        }
        "0000-W00-0" | "0000W000" => {
            let (week, day) = two_and_rest()?;
            let day = Weekday::from_monday_one_offset(day).ok()?;
            ISOWeekDate::new(year, week, day).ok().map(ISOWeekDate::date)
        }
        "0000-000" | "0000000" => {
            Date::new(year, 1, 1).ok()?.with().day_of_year(digits[4..].parse().ok()?).build().ok()
        }
        _ => None,
    }
}

/// Parses a time of day with its offset, and returns the time since midnight in UTC.
fn time_in_utc_ms(text: &str) -> Option<i64> {
    let end = text.find(|c: char| !c.is_ascii_digit() && !":.,".contains(c));
    let (time, zone) = text.split_at(end.unwrap_or(text.len()));
    let time_ms = clock_ms(time).filter(|time_ms| *time_ms <= 24 * HOUR_MS)?;
    Some(time_ms - offset_ms(zone)?)
}

fn offset_ms(zone: &str) -> Option<i64> {
    // A zone name after an offset is ignored. A zone name without an offset is an error.
    let zone = match zone.strip_suffix(']').and_then(|zone| zone.split_once('[')) {
        Some((offset, _)) if !offset.trim().is_empty() => offset,
        _ => zone,
    };
    let name = zone.trim_start();
    if matches!(name, "" | "Z" | "UTC" | "GMT") {
        return Some(0);
    }
    let (sign, size) = match name.strip_prefix('-') {
        Some(size) => (-1, size),
        // The plus is optional, because an unescaped plus in a URL arrives as a space.
        None => (1, name.strip_prefix('+').unwrap_or(name)),
    };
    let size_ms = clock_ms(size).filter(|size_ms| *size_ms < 24 * HOUR_MS)?;
    (!size.contains(['.', ','])).then_some(sign * size_ms)
}

/// Parses hours, minutes and seconds of two digits each, with or without colons. Trailing parts may
/// be omitted, and the last part may have a fraction.
fn clock_ms(text: &str) -> Option<i64> {
    let (whole, fraction) = text.split_once(['.', ',']).unwrap_or((text, "0"));
    let shape: String = whole.chars().map(|c| if c.is_ascii_digit() { '0' } else { c }).collect();
    let is_clock = matches!(&*shape, "00" | "0000" | "000000" | "00:00" | "00:00:00");
    if !is_clock || !fraction.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    let digits = whole.replace(':', "");
    let (mut time_ms, mut last_unit_ms) = (0, 0);
    // The second 60 is a leap second.
    for (at, unit_ms, max) in [(0, HOUR_MS, 24), (2, MINUTE_MS, 59), (4, 1_000, 60)] {
        let Some(part) = digits.get(at..at + 2) else { break };
        time_ms += unit_ms * part.parse::<i64>().ok().filter(|part| *part <= max)?;
        last_unit_ms = unit_ms;
    }
    let fraction = fraction.get(..9).unwrap_or(fraction);
    let scale = 10_i64.pow(u32::try_from(fraction.len()).ok()?);
    Some(time_ms + last_unit_ms * fraction.parse::<i64>().ok()? / scale)
}

/// Formats a Unix time as spreadsheets read it, in UTC: `2026-01-31 18:00:00`.
pub fn in_table(seconds: u64) -> String {
    let time = i64::try_from(seconds).ok().and_then(|seconds| Timestamp::from_second(seconds).ok());
    time.map(|time| time.strftime("%Y-%m-%d %H:%M:%S").to_string()).unwrap_or_default()
}

#[cfg(test)]
mod tests;
