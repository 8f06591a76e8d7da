//! Cuts time into the calendar months of a time zone, for uptime reports.

use std::fmt;
use std::ops::Range;
use std::str::FromStr;

use jiff::ToSpan as _;
use jiff::civil::Date;

use crate::dated::Dated;
use crate::millis::DAY_MS;
use crate::uptime::KEPT_MONTHS;
use crate::zone::Zone;

/// A calendar month, written as `2026-03`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Month(Date);

impl Month {
    /// The month that the calendars of `zone` show at `time_ms`.
    pub fn at(time_ms: u64, zone: &Zone) -> Self {
        Self(zone.at(time_ms).date().first_of_month())
    }

    /// The running month and the whole months whose uptime is kept, newest first, each with its time.
    /// A month begins by the zone of that moment, so a new zone moves no beginning that has passed.
    pub fn kept(now_ms: u64, zones: &Dated<Zone>) -> Vec<(Self, Range<u64>)> {
        // In every zone, a month begins within a day of its beginning in UTC.
        let (utc, mut until_ms) = (Zone::default(), u64::MAX);
        let newest = Self::at(now_ms + 33 * DAY_MS, &utc);
        let all =
            std::iter::successors(Some(newest), |it| Some(it.previous())).map_while(|month| {
                let near_ms = month.time(&utc).start;
                let mut zones = zones.during(near_ms.saturating_sub(DAY_MS)..near_ms + DAY_MS);
                let from_ms = zones.find_map(|(time, zone)| {
                    let from_ms = month.time(zone).start;
                    (from_ms < time.end).then_some(from_ms.max(time.start))
                })?;
                Some((month, from_ms..std::mem::replace(&mut until_ms, from_ms)))
            });
        all.skip_while(|(_, time)| time.start > now_ms).take(KEPT_MONTHS + 1).collect()
    }

    /// The month before this one.
    #[must_use]
    pub fn previous(self) -> Self {
        Self(self.0.saturating_sub(1.month()))
    }

    /// From the month's first moment in `zone` to that of the next month.
    pub fn time(self, zone: &Zone) -> Range<u64> {
        let start_ms = |day: Date| {
            zone.moment(day.into())
                .map_or(u64::MAX, |it| it.as_millisecond().try_into().unwrap_or(0))
        };
        start_ms(self.0)..start_ms(self.0.saturating_add(1.month()))
    }

    /// The English name, such as `March 2026`.
    pub fn title(self) -> String {
        self.0.strftime("%B %Y").to_string()
    }
}

impl FromStr for Month {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let month = format!("{text}-01").parse().ok().map(Self);
        month
            .filter(|month| month.to_string() == text)
            .ok_or("month must be a year and a month, such as 2026-03")
    }
}

impl fmt::Display for Month {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.strftime("%Y-%m").fmt(f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::uptime::KEPT_MS;

    #[test]
    fn kept_months_have_no_gaps_and_lie_within_the_retention() {
        // Asunción skipped the first hour of October 2023.
        for name in ["Europe/Berlin", "America/Asuncion", "+14:00"] {
            let zones = Dated::always(Zone::try_from(name.to_owned()).unwrap());
            for now_ms in (19_500..21_000).map(|day| day * DAY_MS) {
                let times: Vec<_> =
                    Month::kept(now_ms, &zones).into_iter().map(|it| it.1).collect();
                assert!(times[0].contains(&now_ms) && times[0].end - times[13].start < KEPT_MS);
                assert!(times.windows(2).all(|pair| pair[0].start == pair[1].end));
            }
        }
    }

    #[test]
    fn a_month_has_one_spelling() {
        assert_eq!("2026-03".parse().map(Month::title).as_deref(), Ok("March 2026"));
        for text in ["", "2026", "2026-3", "2026-13", "2026-03-01", "2026-03-05T10:00"] {
            assert!(text.parse::<Month>().is_err(), "{text}");
        }
    }
}
