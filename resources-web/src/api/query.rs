//! Parses and validates the query parameters of a request.

use resources_core::service::now_ms;
use resources_history::Tier;
use resources_history::read::Range;
use resources_model::contract::MAX_TIME_MS;
use resources_model::time_text::parse_time;
use resources_model::usual::HOUR_MS;
use url::form_urlencoded;

use crate::defaults::{MAX_NAMES, MAX_SEARCH_WORDS};
use crate::error::{ApiError, ApiResult};

/// The only parameter that may be repeated. Each value is one whole metric name, which may contain
/// commas.
const METRIC: &str = "metric";

/// The parameters of a request. All of them are valid for its route, and only `metric` can occur
/// twice.
#[derive(Debug)]
pub(crate) struct Query(Vec<(String, String)>);

impl Query {
    /// Parses a parameter as JSON, or returns the default if it is absent.
    pub(super) fn json<T: serde::de::DeserializeOwned + Default>(
        &self,
        name: &str,
    ) -> ApiResult<T> {
        let read = self.value(name).map(serde_json::from_str).transpose();
        read.map(Option::unwrap_or_default)
            .map_err(|error| ApiError::bad_request(format!("{name}: {error}")))
    }

    /// Parses the query string `sent`. `known` are the parameters of the route.
    ///
    /// # Errors
    /// 400 if a parameter is unknown, or is given twice.
    pub(crate) fn parse(sent: Option<&str>, known: &[&str]) -> ApiResult<Self> {
        let mut parameters: Vec<(String, String)> = Vec::new();
        for (name, value) in form_urlencoded::parse(sent.unwrap_or_default().as_bytes()) {
            if !known.contains(&&*name) {
                let hint = match known {
                    [] => "this route takes no parameters".to_owned(),
                    known => format!("known are {}", known.join(", ")),
                };
                return Err(ApiError::bad_request(format!(
                    "there is no parameter {name:?} here; {hint}"
                )));
            }
            if name != METRIC && parameters.iter().any(|(given, _)| *given == name) {
                return Err(ApiError::bad_request(format!("{name} may be given only once")));
            }
            parameters.push((name.into_owned(), value.into_owned()));
        }
        Ok(Self(parameters))
    }

    /// Like [`Self::parse`], but ignores the parameters that are not `known`.
    pub(super) fn parse_lenient(sent: Option<&str>, known: &[&str]) -> ApiResult<Self> {
        let pairs = form_urlencoded::parse(sent.unwrap_or_default().as_bytes());
        let pairs = pairs.filter(|(name, _)| known.contains(&&**name));
        let kept = form_urlencoded::Serializer::new(String::new()).extend_pairs(pairs).finish();
        Self::parse(Some(&kept), known)
    }

    /// The value of a parameter; `None` when it is not given.
    pub(crate) fn value(&self, name: &str) -> Option<&str> {
        self.0.iter().find(|(given, _)| given == name).map(|(_, value)| &**value)
    }

    /// Parses a whole number, which must be within `range`.
    pub(super) fn number(
        &self,
        name: &str,
        range: std::ops::RangeInclusive<u64>,
    ) -> ApiResult<Option<u64>> {
        let Some(value) = self.value(name) else { return Ok(None) };
        let number = value.parse().ok().filter(|number| range.contains(number));
        number.map(Some).ok_or_else(|| {
            ApiError::bad_request(format!(
                "{name} must be a whole number from {} to {}, not {value:?}",
                range.start(),
                range.end()
            ))
        })
    }

    /// Parses a time: milliseconds since the Unix epoch, or an ISO date or time.
    pub(super) fn time(&self, name: &str) -> ApiResult<Option<u64>> {
        let Some(value) = self.value(name) else { return Ok(None) };
        // Reject numbers from 1e9 to 1e11. As milliseconds they would be dates from 1970 to 1973,
        // so the client almost certainly sent seconds.
        if value.parse().is_ok_and(|number: f64| (1e9..1e11).contains(&number)) {
            return Err(ApiError::bad_request(format!(
                "{name} is in milliseconds since 1970, and {value} looks like seconds: multiply it by \
                 1000"
            )));
        }
        let time = match value.parse() {
            Ok(_) if is_like_date(value) => parse_time(value),
            // `is_like_date` accepts only the years 2010 to 2099. Try any other eight digits as a
            // date too, such as 99991231, before taking them as milliseconds.
            Ok(time_ms) if value.len() == 8 => parse_time(value).or(Some(time_ms)),
            Ok(time_ms) => Some(time_ms),
            Err(_) => parse_time(value),
        };
        time.filter(|time| *time <= MAX_TIME_MS).map(Some).ok_or_else(|| {
            ApiError::bad_request(format!(
                "{name} must be milliseconds since 1970 or a time such as 2026-01-31 or \
                 2026-01-31T18:00:00Z, not {value:?}"
            ))
        })
    }

    /// Parses `from` and `to`. The default of `from` is calculated from `to`.
    pub(super) fn range(
        &self,
        default_to_ms: u64,
        default_from_ms: impl FnOnce(u64) -> u64,
    ) -> ApiResult<Range> {
        let to_ms = self.time("to")?.unwrap_or(default_to_ms);
        let from_ms = self.time("from")?.unwrap_or_else(|| default_from_ms(to_ms));
        if from_ms >= to_ms {
            return Err(ApiError::bad_request(format!(
                "from ({from_ms}) must be earlier than to ({to_ms}); both are milliseconds since \
                 1970, UTC"
            )));
        }
        Ok(Range { from_ms, to_ms })
    }

    /// Parses `from` and `to`, which may be at most `max_days` apart. The default is the last
    /// `default_ms`.
    pub(super) fn short_range(&self, default_ms: u64, max_days: u64) -> ApiResult<Range> {
        let range = self.range(now_ms(), |to_ms| to_ms.saturating_sub(default_ms))?;
        if range.to_ms - range.from_ms > max_days * 24 * HOUR_MS {
            return Err(ApiError::bad_request(format!(
                "a range may be at most {max_days} days long; ask for a longer one in several \
                 requests"
            )));
        }
        Ok(range)
    }

    /// Parses a comma-separated list of names, and drops duplicates.
    pub(super) fn names(&self, name: &str) -> ApiResult<Vec<Box<str>>> {
        let mut names: Vec<Box<str>> = Vec::new();
        let Some(value) = self.value(name) else { return Ok(names) };
        // Trim only the start: no name begins with a space, but a mount point may end with one.
        for one in value.split(',').map(str::trim_start) {
            if one.is_empty() {
                return Err(ApiError::bad_request(format!(
                    "{name} must be names with commas between them"
                )));
            }
            if names.iter().any(|name| &**name == one) {
                continue;
            }
            if names.len() == MAX_NAMES {
                return Err(ApiError::bad_request(format!(
                    "{name} may hold at most {MAX_NAMES} names"
                )));
            }
            names.push(one.into());
        }
        Ok(names)
    }

    /// Returns the metric names in `resource`, followed by each `metric`, without duplicates.
    pub(super) fn resources(&self) -> ApiResult<Vec<Box<str>>> {
        let mut names = self.names("resource")?;
        for (_, name) in self.0.iter().filter(|(given, _)| given == METRIC) {
            if !names.iter().any(|known| **known == **name) {
                names.push(name.as_str().into());
            }
            if name.is_empty() || names.len() > MAX_NAMES {
                return Err(ApiError::bad_request(format!(
                    "metric must be a name, and a request may have at most {MAX_NAMES} names"
                )));
            }
        }
        Ok(names)
    }

    /// Parses `limit`, which may be from 0 to `max`.
    pub(super) fn limit(&self, default: usize, max: usize) -> ApiResult<usize> {
        let limit = self.number("limit", 0..=max as u64)?;
        Ok(limit.map_or(default, |limit| limit.try_into().unwrap_or(max)))
    }

    /// Splits a parameter into search terms.
    pub(super) fn terms(&self, name: &str) -> ApiResult<SearchTerms> {
        let terms = SearchTerms::new(self.value(name).unwrap_or_default());
        if terms.wanted.len() > MAX_SEARCH_WORDS {
            let problem = format!("{name} may have at most {MAX_SEARCH_WORDS} words");
            return Err(ApiError::bad_request(problem));
        }
        Ok(terms)
    }

    /// Parses `tier`, the resolution of history.
    pub(super) fn tier(&self) -> ApiResult<Option<Tier>> {
        let Some(value) = self.value("tier") else { return Ok(None) };
        let tier = Tier::ALL.into_iter().find(|tier| tier.name() == value);
        tier.map(Some).ok_or_else(|| {
            ApiError::bad_request(format!("tier must be raw, 10s, 1m or 1h, not {value:?}"))
        })
    }
}

/// The terms of a case-insensitive search.
#[derive(Debug)]
pub(super) struct SearchTerms {
    wanted: Vec<String>,
    excluded: Vec<String>,
}

impl SearchTerms {
    pub(super) fn new(text: &str) -> Self {
        let wanted = text.split_whitespace().map(str::to_lowercase).collect();
        Self { wanted, excluded: Vec::new() }
    }

    /// Treats `-term` and `!term` as terms that must not occur. A lone `-` or `!` is ignored.
    pub(super) fn with_exclusions(self) -> Self {
        let (negated, wanted): (Vec<String>, _) =
            self.wanted.into_iter().partition(|term| term.starts_with(['-', '!']));
        let excluded = negated.iter().map(|term| term[1..].to_owned());
        Self { wanted, excluded: excluded.filter(|term| !term.is_empty()).collect() }
    }

    /// Whether each wanted term occurs in one of `texts`, and no excluded term does.
    pub(super) fn are_in<'a>(&self, texts: impl IntoIterator<Item = &'a str>) -> bool {
        if self.wanted.is_empty() && self.excluded.is_empty() {
            return true;
        }
        let joined: String = texts.into_iter().flat_map(|text| [text, " "]).collect();
        let joined = joined.to_lowercase();
        self.wanted.iter().all(|term| joined.contains(term))
            && !self.excluded.iter().any(|term| joined.contains(term))
    }
}

/// Whether `digits` look like a year, a month, a day or a time from 2010 to 2099, such as `2026`,
/// `2026031` or `202601311800`. Read as milliseconds, they would be a time that nobody asks for.
fn is_like_date(digits: &str) -> bool {
    let year = digits.get(..4).and_then(|year| year.parse::<u16>().ok());
    year.is_some_and(|year| (2010..2100).contains(&year))
        && matches!(digits.len(), 4 | 6 | 7 | 8 | 12 | 14)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_with_commas_is_asked_for_as_a_metric() {
        let names = |sent| Query::parse(Some(sent), &["resource", "metric"]).unwrap().resources();
        let found = names("metric=a:b,c:d&resource=cpu,swap&metric=cpu&metric=e").unwrap();
        assert_eq!(found.join(" "), "cpu swap a:b,c:d e");
        assert!(names("metric=").is_err());
    }

    #[test]
    fn a_time_is_parsed_correctly_or_rejected() {
        let time = |text: &str| {
            Query::parse(Some(&format!("from={text}")), &["from"]).unwrap().time("from").ok()?
        };
        for text in
            ["1769817600000", "20260131", "2026031", "2026-W05-6", "20260131T0100+01", "2026-031"]
        {
            assert_eq!(time(text), Some(1_769_817_600_000), "{text}");
        }
        for text in ["2026", "202601", "20260231", "202601311800", "20260131180000", "1769817600"] {
            assert_eq!(time(text), None, "{text}");
        }
        assert_eq!(["0", "2000", "3600001"].map(time), [0, 2_000, 3_600_001].map(Some));
    }
}
