//! Parses times of day and days of the week in the forms in which people write them.

use std::fmt;

use jiff::civil::Time;
use serde::Deserialize;

use crate::defaults::DAY_MS;

const DAYS: [&str; 7] =
    ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"];

/// A time of day: `"22:00"`, `"10pm"`, or the TOML time `22:00:00`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(try_from = "toml::Value")]
pub struct TimeOfDay {
    pub(super) time: Time,
    /// Whether it was written as `24:00`, which is the midnight at which the next day begins.
    pub(super) is_end_of_day: bool,
}

impl TimeOfDay {
    pub fn after_midnight_ms(&self) -> u64 {
        let seconds = self.time.duration_since(Time::midnight()).as_secs().unsigned_abs();
        if self.is_end_of_day { DAY_MS } else { seconds * 1_000 }
    }
}

impl TryFrom<toml::Value> for TimeOfDay {
    type Error = String;

    fn try_from(value: toml::Value) -> Result<Self, String> {
        let text = match value {
            toml::Value::String(text) => text,
            toml::Value::Datetime(time) => time.to_string(),
            _ => return Err("a time of day stands in quotes; write \"22:00\"".to_owned()),
        };
        let compact = text.replace(char::is_whitespace, "").to_ascii_uppercase();
        if matches!(&*compact, "24:00" | "24:00:00") {
            return Ok(Self { time: Time::midnight(), is_end_of_day: true });
        }
        let formats = ["%H:%M", "%H:%M:%S", "%I:%M%p", "%I%p"];
        let time = formats.iter().find_map(|format| Time::strptime(format, &compact).ok());
        let time = time.ok_or_else(|| format!("{text:?} is not a time of day; write 22:00"))?;
        Ok(Self { time, is_end_of_day: false })
    }
}

/// A set of days of the week, Monday first: `["sat", "Sunday"]`, `"mon-fri"` or `"weekend"`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(try_from = "DaysText")]
pub(super) struct Days(pub(super) [bool; 7]);

#[derive(Deserialize)]
#[serde(untagged, expecting = "write days such as [\"sat\", \"sun\"] or \"mon-fri\"")]
enum DaysText {
    One(String),
    Many(Vec<String>),
}

impl TryFrom<DaysText> for Days {
    type Error = String;

    fn try_from(text: DaysText) -> Result<Self, String> {
        let texts = match text {
            DaysText::One(text) => vec![text],
            DaysText::Many(texts) => texts,
        };
        let mut days = [false; 7];
        for text in texts.iter().flat_map(|text| text.split(',')) {
            let (first, last) = range(&text.trim().to_lowercase()).ok_or_else(|| {
                format!("{text:?} is not a day of the week; write mon, tue, wed, thu, fri, sat, sun, or mon-fri")
            })?;
            (first..=first + (last + 7 - first) % 7).for_each(|day| days[day % 7] = true);
        }
        Ok(Self(days))
    }
}

impl fmt::Display for Days {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0 == [true; 7] {
            return f.write_str("each day");
        }
        let named = DAYS.iter().zip(self.0).filter(|(_, is_named)| *is_named);
        write!(f, "on {}", named.map(|(day, _)| &day[..3]).collect::<Vec<_>>().join(", "))
    }
}

/// The first and the last day that a lower-case `text` names, with Monday as 0.
fn range(text: &str) -> Option<(usize, usize)> {
    let day = |name: &str| {
        let name = name.trim();
        DAYS.iter().position(|day| name.len() >= 2 && day.starts_with(name))
    };
    match text {
        "weekday" | "weekdays" => Some((0, 4)),
        "weekend" | "weekends" => Some((5, 6)),
        _ => {
            let ends = ["-", "–", "..", ":"].iter().find_map(|between| text.split_once(between));
            let (first, last) = ends.unwrap_or((text, text));
            day(first).zip(day(last))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read<T: serde::de::DeserializeOwned>(value: &str) -> Result<T, String> {
        let table =
            toml::from_str::<std::collections::BTreeMap<String, T>>(&format!("a = {value}"));
        table.map(|mut table| table.remove("a").unwrap()).map_err(|error| error.to_string())
    }

    #[test]
    fn a_time_of_day_has_its_usual_spellings() {
        for text in ["'22:00'", "'22:00:00'", "22:00:00", "'10pm'", "'10:00 PM'"] {
            assert_eq!(
                read::<TimeOfDay>(text).unwrap().time,
                Time::constant(22, 0, 0, 0),
                "{text}"
            );
        }
        assert_eq!(read::<TimeOfDay>("'12am'").unwrap().time, Time::midnight());
        for text in ["'24:01'", "'25:00'", "'13am'", "'22'", "22", "2027-01-01"] {
            assert!(read::<TimeOfDay>(text).unwrap_err().contains("22:00"), "{text}");
        }
    }

    #[test]
    fn days_are_names_and_ranges_in_any_case() {
        let days = |text| read(text).map(|Days(days)| days.map(u8::from));
        for text in ["['Sat', 'Sunday']", "'sat, SUN'", "'weekend'", "['Sa-Su']"] {
            assert_eq!(days(text), Ok([0, 0, 0, 0, 0, 1, 1]), "{text}");
        }
        assert_eq!(days("'fri - mon'"), Ok([1, 0, 0, 0, 1, 1, 1]));
        for text in ["'s'", "''", "'sonntag'", "'mon-'", "[6]"] {
            assert!(days(text).unwrap_err().contains("mon-fri"), "{text}");
        }
    }

    #[test]
    fn a_day_ends_at_24() {
        const HOUR_MS: u64 = 3_600_000;
        // 1970 began on a Thursday.
        let hours_in = |text| {
            let quiet: super::super::quiet::QuietHours = read(text).unwrap();
            (0..168).filter(|hour| quiet.contains(hour * HOUR_MS)).collect::<Vec<_>>()
        };
        let saturday = hours_in("{ from = '00:00', to = '24:00', days = ['sat'] }");
        assert_eq!(saturday, (48..72).collect::<Vec<_>>());
        assert_eq!(hours_in("{ from = '24:00', to = '02:00', days = ['sat'] }"), [72, 73]);
    }
}
