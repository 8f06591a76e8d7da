//! Decodes all samples of a message on `<host>.analysis`.
//!
//! A message has its newest sample at the top level, and may have older ones in the field
//! `earlier`. An analyzer computes levels only for the newest sample, and includes the thresholds
//! that it used. The levels of the earlier samples are computed here, where those samples are
//! parsed anyway.

use std::ops::Range;

use bytes::Bytes;

use super::decode::{host_of, same_host, try_object};
use super::earlier::{self, Skipped};
use super::fields::{Fields, WithFields};
use super::{
    Analysis, Coverage, Kind, Level, Levels, List, MAX_INTEGER, Measure, Rejection, ResourceLevel,
    Thresholds,
};

/// The whole message on `<host>.analysis`. [`Analysis`] decodes only its newest sample, and without
/// the fields `coverage` and `lists`.
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub struct AnalysisMessage {
    /// The valid samples before the newest one, in the order of the message: oldest first.
    pub earlier: Vec<AnalysedSample>,
    /// The sample at the top level.
    pub newest: AnalysedSample,
    /// The earlier samples that are invalid. A reader must count or log them.
    pub skipped: Option<Skipped>,
    /// The byte range of the field `earlier` in the body.
    span: Option<Range<usize>>,
}

/// One sample with its levels.
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub struct AnalysedSample {
    /// The sample's fields. `interval_ms` is the longest time between two messages of its host.
    pub analysis: Analysis,
    /// The time between two samples of its host, in milliseconds; at most `interval_ms`.
    pub sample_interval_ms: Option<u64>,
    /// The sources that the tracker could not read.
    pub coverage: Coverage,
    /// The sample's lists, as [`List::all_of_body`] returns them.
    pub lists: Vec<List>,
}

impl AnalysisMessage {
    /// Reads and checks a message received on routing key `key`.
    ///
    /// # Errors
    /// As for [`Analysis::decode`]. An invalid earlier sample is no error; see
    /// [`skipped`](Self::skipped).
    pub fn decode(key: &str, body: &[u8]) -> Result<Self, Rejection> {
        let host = host_of(key, Kind::Analysis, body)?;
        let Some(WithFields(analysis, fields)) = try_object::<WithFields<'_, Analysis>>(body)
        else {
            // Parse again with the slower decoder, which explains the error.
            return Analysis::decode(key, body).map(|analysis| Self::completed(analysis, body));
        };
        same_host(&analysis.host, &host)?;
        Ok(Self::new(analysis.checked()?, &fields, body))
    }

    /// Like [`decode`](Self::decode), but accepts the same minimal messages as
    /// [`Analysis::decode_received`], and also returns the completed body.
    ///
    /// # Errors
    /// As for [`Analysis::decode_received`].
    pub fn decode_received(
        key: &str,
        body: &Bytes,
        received_ms: u64,
    ) -> Result<(Self, Bytes), Rejection> {
        match Self::decode(key, body) {
            Err(Rejection::Malformed(_)) => {}
            outcome => return outcome.map(|message| (message, body.clone())),
        }
        let (analysis, body) = Analysis::decode_received(key, body, received_ms)?;
        Ok((Self::completed(analysis, &body), body))
    }

    /// Builds the message from the already decoded `newest` sample and the other fields of `body`.
    fn completed(newest: Analysis, body: &[u8]) -> Self {
        let fields = try_object::<WithFields<'_, serde::de::IgnoredAny>>(body);
        Self::new(newest, &fields.map(|WithFields(_, fields)| fields).unwrap_or_default(), body)
    }

    fn new(newest: Analysis, fields: &Fields<'_>, body: &[u8]) -> Self {
        let mut samples = Vec::new();
        let skipped = earlier::read(fields.earlier, &newest.host, |measure, fields| {
            let levels = levels_of(&measure, &newest);
            samples.push(AnalysedSample::new(Analysis::of(measure, levels), fields));
        });
        let span = earlier::span(fields.earlier, body);
        Self { earlier: samples, newest: AnalysedSample::new(newest, fields), skipped, span }
    }

    /// All samples, oldest first.
    pub fn samples(&self) -> impl DoubleEndedIterator<Item = &AnalysedSample> {
        self.earlier.iter().chain([&self.newest])
    }

    /// Consumes the message and yields all samples, oldest first.
    pub fn into_samples(self) -> impl DoubleEndedIterator<Item = AnalysedSample> {
        self.earlier.into_iter().chain([self.newest])
    }

    /// Returns `body`, from which this message was decoded, without the field `earlier`. Nothing is
    /// parsed, and a body without that field is not copied.
    #[must_use]
    pub fn newest_body(&self, body: &Bytes) -> Bytes {
        let around = |span: &Range<usize>| Some([body.get(..span.start)?, body.get(span.end..)?]);
        self.span.as_ref().and_then(around).map_or_else(|| body.clone(), |two| two.concat().into())
    }
}

impl AnalysedSample {
    fn new(analysis: Analysis, fields: &Fields<'_>) -> Self {
        let max_ms = analysis.interval_ms.filter(|ms| *ms > 0).unwrap_or(MAX_INTEGER);
        let sample_ms = fields.sample_interval_ms.value().filter(|ms| (1..=max_ms).contains(ms));
        Self {
            sample_interval_ms: sample_ms.or(analysis.interval_ms),
            coverage: fields.coverage.value().map(Coverage::truncated).unwrap_or_default(),
            lists: List::all_of_field(fields.lists),
            analysis,
        }
    }
}

impl From<Analysis> for AnalysedSample {
    /// A sample without coverage and lists.
    fn from(analysis: Analysis) -> Self {
        Self::new(analysis, &Fields::default())
    }
}

/// The levels that the analyzer which produced `newest` would give to `measure`.
fn levels_of(measure: &Measure, newest: &Analysis) -> Levels {
    let mut resources = Vec::with_capacity(3 + measure.disks.len());
    let mut add = |name: Box<str>, exact: f64, default| {
        let level = level_of(&name, exact, default, newest, resources.len());
        resources.push(ResourceLevel::new(name, exact, level));
        level
    };
    let cpu = Some(measure.cpu_percentage).filter(|cpu| !cpu.is_nan());
    let cpu_result = cpu.map_or(Level::Low, |cpu| add("cpu".into(), cpu, Thresholds::CPU));
    if let Some(memory) = measure.memory.filter(|memory| memory.total_bytes > 0) {
        add("memory".into(), memory.percentage(), Thresholds::CAPACITY);
    }
    if let Some(swap) = measure.swap.filter(|swap| swap.total_bytes > 0) {
        add("swap".into(), swap.percentage(), Thresholds::CAPACITY);
    }
    for disk in measure.disks.iter().filter(|disk| disk.total_bytes > 0) {
        add(["disk:", &disk.mount_point].concat().into(), disk.percentage(), Thresholds::CAPACITY);
    }
    let level = resources.iter().map(|resource| resource.level).max().unwrap_or(cpu_result);
    let thresholds = if measure.system.is_some() { newest.thresholds.clone() } else { Vec::new() };
    Levels { cpu_result, level, resources, thresholds }
}

/// The level of the resource `name` at the percentage `exact`. `at` is the likely index of the
/// resource in `newest`, which is tried first.
fn level_of(name: &str, exact: f64, default: Thresholds, newest: &Analysis, at: usize) -> Level {
    let mut stated = newest.thresholds.get(at).into_iter().chain(&newest.thresholds);
    let stated = stated.find(|pair| *pair.resource == *name);
    if let Some(Ok(thresholds)) = stated.map(|pair| Thresholds::new(pair.medium, pair.high)) {
        return thresholds.level(exact);
    }
    // An older analyzer sends no thresholds. Use the default thresholds, unless the level that the
    // analyzer gave to the newest sample contradicts them.
    let level = default.level(exact);
    let mut known = newest.resources.get(at).into_iter().chain(&newest.resources);
    match known.find(|known| *known.name == *name) {
        Some(known) if default.level(known.percentage) == level => known.level,
        Some(known) if exact < known.percentage => level.min(known.level),
        Some(known) => level.max(known.level),
        None => level,
    }
}

#[cfg(test)]
mod tests;
