//! Parses and evaluates cron expressions, with the meaning that cron gives them on Linux.

use croner::parser::{CronParser, FixedTimeRule, Year};
use resources_model::zone::Zone;
use serde::Deserialize;

/// The maximum length of an expression. An expression that lists every minute still fits.
const MAX_BYTES: usize = 256;

/// A cron expression such as `0 3 * * *`.
#[derive(Debug, Clone, Deserialize)]
#[serde(try_from = "String")]
pub struct Cron {
    /// The expression as it was written, with single spaces.
    pub(super) text: Box<str>,
    times: Box<croner::Cron>,
}

impl TryFrom<String> for Cron {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        let wrong = |cause: &str| {
            format!(
                "this is not a cron expression ({cause}); write minute, hour, day, month and \
                 weekday without the command, as in \"0 3 * * *\""
            )
        };
        if text.len() > MAX_BYTES {
            return Err(wrong(&format!("it has more than {MAX_BYTES} characters")));
        }
        let fields: Vec<&str> = text.split_whitespace().collect();
        // Either the day or the weekday must match. If either field begins with a star, both must
        // match: `1-7 * */7` is the first Sunday of a month.
        let needs_both = matches!(*fields, [.., day, _, weekday] if day.starts_with('*') || weekday.starts_with('*'));
        let parser = CronParser::builder()
            .year(Year::Disallowed)
            .dom_and_dow(needs_both)
            .sloppy_ranges(true)
            .fixed_time_rule(FixedTimeRule::NoWildcard)
            .build();
        let text = fields.join(" ");
        // The text is first parsed as it was written, because an error quotes it.
        let times = parser.parse(&text).and_then(|_| parser.parse(&with_steps_until_sunday(&text)));
        let times = times.map_err(|error| {
            let cause = error.to_string().replace("Component error: ", "").to_lowercase();
            wrong(cause.trim_end_matches('.'))
        })?;
        let cron = Self { text: text.into(), times: times.into() };
        let never = "this cron expression has no date that exists; check its day and month";
        cron.next_after(0, &Zone::default()).map(|_| cron).ok_or_else(|| never.to_owned())
    }
}

/// Writes a weekday with a step, such as `1/2`, as the range `1-7/2`. `croner` would end it on
/// Saturday, so that a job's missing run on a Sunday would raise no alert.
fn with_steps_until_sunday(text: &str) -> String {
    let Some((others, weekdays)) = text.rsplit_once(' ') else { return text.to_owned() };
    let as_range = |entry: &str| match entry.split_once('/') {
        Some((first, step)) if first.ends_with(char::is_alphanumeric) && !first.contains('-') => {
            format!("{first}-7/{step}")
        }
        _ => entry.to_owned(),
    };
    format!("{others} {}", weekdays.split(',').map(as_range).collect::<Vec<_>>().join(","))
}

impl Cron {
    /// `daily at 03:00 (0 3 * * *, UTC)`
    pub(super) fn describe(&self, zone: &str) -> String {
        let words = self.in_words().unwrap_or_else(|| "on a cron schedule".to_owned());
        format!("{words} ({}, {zone})", self.text)
    }

    /// Describes the common forms of an expression.
    fn in_words(&self) -> Option<String> {
        const DAYS: [&str; 8] = [
            "Sunday",
            "Monday",
            "Tuesday",
            "Wednesday",
            "Thursday",
            "Friday",
            "Saturday",
            "Sunday",
        ];
        let number = |field: &str| field.parse::<usize>().ok();
        // A step that does not divide its range gives uneven intervals.
        let step = |field: &str, range: usize| {
            number(field.strip_prefix("*/")?).filter(|step| range.is_multiple_of(*step))
        };
        let weekday = |field: &str| match number(field) {
            Some(index) => DAYS.get(index).copied(),
            None => DAYS.into_iter().find(|day| day[..3].eq_ignore_ascii_case(field)),
        };
        let [minute, hour, day, "*", days] = *self.text.split(' ').collect::<Vec<_>>() else {
            return self.text.strip_prefix('@').map(str::to_lowercase);
        };
        let time = || Some(format!("{:02}:{:02}", number(hour)?, number(minute)?));
        Some(match (minute, hour, day, days) {
            ("*", "*", "*", "*") => "every minute".to_owned(),
            (_, "*", "*", "*") => match step(minute, 60) {
                Some(minutes) => format!("every {minutes} min"),
                None => format!("hourly at :{:02}", number(minute)?),
            },
            (.., "*", "*") => match step(hour, 24) {
                Some(hours) => format!("every {hours} h at :{:02}", number(minute)?),
                None => format!("daily at {}", time()?),
            },
            (.., "*") => format!("monthly on day {} at {}", number(day)?, time()?),
            (.., "*", _) => match days.split_once('-') {
                Some((from, to)) => {
                    format!("{} to {} at {}", weekday(from)?, weekday(to)?, time()?)
                }
                None => format!("every {} at {}", weekday(days)?, time()?),
            },
            _ => return None,
        })
    }

    /// The first matching time after `after_ms`.
    pub fn next_after(&self, after_ms: u64, zone: &Zone) -> Option<u64> {
        let after = zone.at(after_ms - after_ms % 1_000);
        let next = self.times.find_next_occurrence(&after, false).ok()?;
        next.timestamp().as_millisecond().try_into().ok()
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn a_step_from_one_weekday_runs_until_sunday() {
        let zone = Zone::default();
        for (weekdays, expected) in [
            ("1/2", &[1, 3, 5, 7][..]),
            ("fri/2", &[5, 7]),
            ("2,4/3", &[2, 4, 7]),
            ("2/2", &[2, 4, 6]),
            ("1-5/2", &[1, 3, 5]),
            ("*/3", &[3, 6, 7]),
        ] {
            let cron = Cron::try_from(format!("0 3 * * {weekdays}")).unwrap();
            let days: Vec<_> = std::iter::successors(Some(0), |&ms| cron.next_after(ms, &zone))
                .skip(1)
                .take_while(|&ms| ms < 7 * 86_400_000)
                .map(|ms| zone.at(ms).weekday().to_monday_one_offset())
                .collect();
            assert_eq!(BTreeSet::from_iter(&days), BTreeSet::from_iter(expected), "{weekdays}");
        }
    }

    #[test]
    fn an_error_quotes_a_step_as_it_was_written() {
        let error = Cron::try_from("0 3 * * monday/2".to_owned()).unwrap_err();
        assert!(error.contains("'monday/2'"), "{error}");
    }

    #[test]
    fn only_common_expressions_are_put_into_words() {
        let cron = |text: &str| Cron::try_from(text.to_owned()).unwrap();
        assert_eq!(cron("0 3 * * *").describe("UTC"), "daily at 03:00 (0 3 * * *, UTC)");
        for (text, words) in [
            ("* * * * *", "every minute"),
            ("*/15 * * * *", "every 15 min"),
            ("5 * * * *", "hourly at :05"),
            ("0 */6 * * *", "every 6 h at :00"),
            ("30 4 1 * *", "monthly on day 1 at 04:30"),
            ("0 18 * * MON-FRI", "Monday to Friday at 18:00"),
            ("0 0 * * 7", "every Sunday at 00:00"),
            ("@weekly", "weekly"),
        ] {
            assert_eq!(cron(text).in_words().as_deref(), Some(words));
        }
        for text in ["*/7 * * * *", "0 3 1 * MON", "0 3 * * SAT#1", "0 3 * 6 *", "* 3 * * *"] {
            assert_eq!(cron(text).in_words(), None, "{text}");
        }
    }
}
