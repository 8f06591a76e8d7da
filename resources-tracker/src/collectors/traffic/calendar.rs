//! Computes billing months and dates in UTC. All times are seconds since 1970.

const DAY: u64 = 86_400;

/// The start of the billing month that contains `time`. Billing months begin on `day`, or on the
/// last day of a shorter month.
pub(super) fn month_start(time: u64, day: u8) -> u64 {
    let starts = months().map(|month| (month.first + month.days.min(day.into()) - 1) * DAY);
    starts.take_while(|start| *start <= time).last().unwrap_or(0)
}

/// Formats the date of `time`, as in `2026-01-31`.
pub(super) fn date(time: u64) -> String {
    let today = time / DAY;
    let month = months().take_while(|month| month.first <= today).last().unwrap_or_default();
    format!("{}-{:02}-{:02}", month.year, month.number, today - month.first + 1)
}

#[derive(Default)]
struct CalendarMonth {
    year: u64,
    number: u64,
    /// The first day of the month, in days since 1970.
    first: u64,
    days: u64,
}

/// Yields all months from 1970 on. Iterating over them once a minute costs less than linking a date
/// library into the tracker.
fn months() -> impl Iterator<Item = CalendarMonth> {
    (1970 * 12..10_000 * 12).scan(0, |next: &mut u64, index: u64| {
        let (year, number) = (index / 12, index % 12 + 1);
        let is_leap = year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
        let days = match number {
            2 => 28 + u64::from(is_leap),
            4 | 6 | 9 | 11 => 30,
            _ => 31,
        };
        Some(CalendarMonth { year, number, first: std::mem::replace(next, *next + days), days })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_month_begins_on_its_day_or_on_the_last_one_of_a_short_month() {
        // 2024-03-01 and 2100-03-01, at 00:00.
        let (leap, common) = (1_709_251_200, 4_107_542_400);
        for (time, day, start) in [
            (leap, 1, "2024-03-01"),
            (leap - 1, 1, "2024-02-01"),
            (leap, 31, "2024-02-29"),
            (leap - DAY - 1, 31, "2024-01-31"),
            (leap + 29 * DAY, 31, "2024-02-29"),
            (leap - 50 * DAY, 15, "2023-12-15"),
            (common, 29, "2100-02-28"),
            (5, 15, "1970-01-01"),
        ] {
            assert_eq!(date(month_start(time, day)), start);
        }
    }
}
