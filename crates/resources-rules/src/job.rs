//! Reads the rules of jobs, which are the tables `[job.NAME]`. A job is a cron job or backup that
//! reports its runs to a ping URL. `event.rs` decides when a run is overdue, and computes the
//! default grace time.

use std::collections::BTreeMap;

use resources_model::contract::DisplayName;
use resources_model::zone::Zone;
use resources_service::settings_file::SpannedError;
use serde::Deserialize;
use serde::de::IgnoredAny;
use toml::Spanned;

use super::event::{Cron, EventRule, EventTable, EventText, Period};
use super::values::{Repeat, Time, check_name};
use crate::defaults::MAX_JOBS;

/// The rule of one job.
#[derive(Debug, Clone)]
pub struct JobRule {
    pub display_name: Option<DisplayName>,
    pub group: Option<DisplayName>,
    pub post_only: bool,
    /// When its runs are expected.
    pub runs: EventRule,
    /// The time zone for its messages: the schedule's zone, or else the file's `time_zone`.
    pub zone: Zone,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table, as in [job.NAME]")]
pub(super) struct JobTable {
    /// The token is ignored here. It is a secret, so the observer reads it together with the
    /// secrets of the notification channels.
    token: Option<IgnoredAny>,
    every: Option<Period>,
    cron: Option<Cron>,
    zone: Option<Zone>,
    grace: Option<Time>,
    timeout: Option<Period>,
    repeat: Option<Repeat>,
    enabled: Option<bool>,
    display_name: Option<DisplayName>,
    group: Option<DisplayName>,
    #[serde(default)]
    post_only: bool,
}

impl JobTable {
    fn rule(
        self,
        file_zone: Option<&Zone>,
        repeat_ms: Option<u64>,
    ) -> Result<JobRule, &'static str> {
        let Self {
            token,
            every,
            cron,
            zone,
            grace,
            timeout,
            repeat,
            enabled,
            display_name,
            group,
            post_only,
        } = self;
        if token.is_none() {
            return Err(
                "a job needs the secret of its URL; add token = \"…\" with a random text, \
                        such as one from `uuidgen`",
            );
        }
        if every.is_none() && cron.is_none() {
            return Err("a job needs a schedule; add every = \"24h\" or cron = \"0 3 * * *\"");
        }
        if zone.is_some() && cron.is_none() {
            return Err("a period has no time zone; remove `zone`, or write cron = \"0 3 * * *\"");
        }
        let text = EventText { enabled, every, cron, zone, grace, repeat, ..EventText::default() };
        let mut table = EventTable::try_from(text)?;
        if let Some(zone) = file_zone {
            table.set_default_zone(zone);
        }
        let mut runs = EventRule::new(repeat_ms);
        runs.apply(&table);
        runs.timeout_ms = timeout.map(|it| it.0);
        let zone = runs.zone().or(file_zone).cloned().unwrap_or_default();
        Ok(JobRule { display_name, group, post_only, runs, zone })
    }
}

/// Validates the `[job.NAME]` tables. `zone` and `repeat_ms` are the file's defaults.
pub(super) fn rules(
    tables: BTreeMap<Spanned<String>, JobTable>,
    zone: Option<&Zone>,
    repeat_ms: Option<u64>,
) -> Result<BTreeMap<Box<str>, JobRule>, SpannedError> {
    let mut jobs = BTreeMap::new();
    for (name, table) in tables {
        if check_name(name.get_ref(), false).is_err() {
            let allowed = "the name of a job has 1 to 64 letters, digits, '_', '-' and '.'";
            return Err(SpannedError::of(&name, allowed));
        }
        if jobs.len() == MAX_JOBS {
            return Err(SpannedError::of(&name, format!("at most {MAX_JOBS} jobs are allowed")));
        }
        let rule = table.rule(zone, repeat_ms).map_err(|reason| SpannedError::of(&name, reason))?;
        jobs.insert(name.into_inner().into(), rule);
    }
    Ok(jobs)
}
