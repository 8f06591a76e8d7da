//! Parses and validates the notification channels and routes of a rules file. The file calls a
//! channel `reaction`.

use std::borrow::Cow;
use std::sync::Arc;
use std::time::Duration;

use resources_core::service::settings_file::{SettingsFileError, SpannedError};
use resources_model::calendar::TimeZone as _;
use resources_model::fingerprint;
use resources_model::serde_error::SerdeErrorKind;
use resources_model::text::{Word, parse_duration};
use resources_model::zone::Zone;
use resources_rules::TimeOfDay;
use resources_rules::bounded::{DurationWithin, NumberWithin};
use serde::Deserialize;
use toml::Spanned;
use toml::de::{DeTable, DeValue};
use url::Url;

use super::heartbeat_url::{HeartbeatTable, HeartbeatUrl};
use super::job_tokens::JobTokens;
use super::notification::{Clock, Notification};
use super::outbox::{Limits, MAX_PARALLEL, Rate};
use super::route::Route;
use super::secret::Hidden;
use super::sender::{Sender, types};
use super::summary::{Period, Schedule};
use super::values::{HttpUrl, config_error, read};
use crate::defaults::{self, DEFAULT_LISTED, MAX_GROUP_MS, MAX_RETRY_MS};
use crate::filter::Filter;
use crate::hub_url;

/// The maximum total number of alerts in the notifications that a channel is sending at a time. It
/// is limited because all of them are written to the database again whenever one changes.
const MAX_LISTED_IN_FLIGHT: usize = 2_000;

/// The notification settings of a rules file. Other modules refer to a channel or a receiver by its
/// index in these lists.
#[derive(Debug, Default)]
pub(super) struct Config {
    pub(super) channels: Vec<Channel>,
    pub(super) receivers: Vec<Receiver>,
    pub(super) routes: Vec<Route>,
    /// The dashboard's address, for links in notifications.
    pub(super) dashboard_url: Option<Url>,
    /// The file's `time_zone`, for summaries and for the times in notifications.
    pub(super) zone: Option<Zone>,
    /// The zone in `TZ`, for the times in notifications if the file has no `time_zone`. Schedules
    /// never use it, as they would move on hubs where `TZ` was already set.
    process_zone: Option<Zone>,
    pub(super) heartbeat: Option<HeartbeatUrl>,
    pub(super) job_tokens: JobTokens,
}

impl Config {
    /// Prepares `notification` for an attempt at `now_ms`. Removes its log lines unless its channel
    /// asks for them.
    pub(super) fn for_attempt(&self, notification: &Notification, now_ms: u64) -> Notification {
        let timed = notification
            .for_attempt(Clock { zone: self.zone_of_texts(), now_ms })
            .with_link_updated(self.dashboard_url.as_ref());
        let asks = |channel: &Channel| channel.name == timed.channel && channel.has_log_lines;
        if self.channels.iter().any(asks) { timed } else { timed.without_log_lines() }
    }

    /// Whether a channel, such as Alertmanager, identifies an alert by its host's first name.
    pub(super) fn needs_first_host(&self) -> bool {
        self.channels.iter().any(|channel| channel.sender.resend_every().is_some())
    }

    fn zone_of_texts(&self) -> Option<Zone> {
        self.zone.as_ref().or(self.process_zone.as_ref()).cloned()
    }

    /// Whether the channel with this index has a route or gets a summary.
    pub(super) fn is_used(&self, channel: usize) -> bool {
        self.channels[channel].summary.is_some()
            || self.routes.iter().any(|route| route.to.contains(&channel))
    }
}

/// One destination of a channel. An email channel has one for each address, and other channels have
/// one. Each receiver has its own queue of notifications, so that one full mailbox delays no other.
#[derive(Debug)]
pub(super) struct Receiver {
    /// The index of its channel.
    pub(super) channel: usize,
    /// The index of its email address in the channel; 0 for other types.
    pub(super) address: usize,
    /// Identifies the receiver in the stored state, and across reloads.
    pub(super) key: Box<str>,
}

/// The configuration as one receiver sees it.
#[derive(Debug, Clone)]
pub(super) struct ReceiverConfig {
    pub(super) whole: Arc<Config>,
    /// The receiver's index in [`Config::receivers`].
    pub(super) index: usize,
}

impl ReceiverConfig {
    /// The configuration of each receiver of `config`, in order.
    pub(super) fn all(config: &Arc<Config>) -> impl Iterator<Item = Self> {
        (0..config.receivers.len()).map(|index| Self { whole: Arc::clone(config), index })
    }

    fn receiver(&self) -> &Receiver {
        &self.whole.receivers[self.index]
    }

    /// See [`Receiver::key`].
    pub(super) fn key(&self) -> &str {
        &self.receiver().key
    }

    /// See [`Receiver::address`].
    pub(super) fn address(&self) -> usize {
        self.receiver().address
    }

    pub(super) fn channel_index(&self) -> usize {
        self.receiver().channel
    }

    pub(super) fn channel(&self) -> &Channel {
        &self.whole.channels[self.channel_index()]
    }

    /// Whether alerts reach people through this receiver. The log is not read in time. A program or
    /// a subscriber that gets only certain alerts probably acts on them, for example by restarting
    /// a service.
    pub(super) fn reaches_people(&self) -> bool {
        let mut routes =
            self.whole.routes.iter().filter(|it| it.to.contains(&self.channel_index()));
        match self.channel().sender {
            Sender::Log => false,
            Sender::Exec(_) | Sender::Publish(_) => routes.any(|it| it.filter.takes_everything()),
            _ => routes.next().is_some(),
        }
    }
}

fn receivers(channels: &[Channel]) -> Vec<Receiver> {
    let mut receivers = Vec::new();
    for (channel, Channel { name, sender, .. }) in channels.iter().enumerate() {
        let keys: Vec<Box<str>> = match sender {
            Sender::Email(email) => {
                email.addresses().map(|to| format!("{name} to {to}").into()).collect()
            }
            _ => vec![name.clone()],
        };
        let keys = keys.into_iter().enumerate();
        receivers.extend(keys.map(|(address, key)| Receiver { channel, address, key }));
    }
    receivers
}

/// A notification channel: one `[reaction.NAME]` of the rules file.
#[derive(Debug)]
pub(super) struct Channel {
    pub(super) name: Box<str>,
    pub(super) sender: Sender,
    /// Identifies who gets its notifications. If that is edited, the open alerts are sent again.
    pub(super) destination: u64,
    pub(super) limits: Limits,
    /// How long a notification is retried.
    pub(super) retry_for: Duration,
    /// Whether it was created in the dashboard. Its errors then never quote the server's response.
    /// Otherwise an admin of the dashboard could point a channel at any server that the hub can
    /// reach, and read the response in the error.
    pub(super) is_from_dashboard: bool,
    /// Whether it gets the log lines of failures, which may hold secrets.
    pub(super) has_log_lines: bool,
    pub(super) summary: Option<Schedule>,
}

/// The key that marks the dashboard's channels once the dashboard's rules are merged with the
/// hand-written rules file.
pub(crate) const FROM_DASHBOARD_KEY: &str = "of_page";

/// The top-level keys for notifications, apart from the channels. The file's other keys are alert
/// rules, which are parsed separately.
#[derive(Deserialize)]
struct FileTable {
    page_url: Option<HttpUrl>,
    time_zone: Option<Zone>,
    heartbeat: Option<HeartbeatTable>,
    #[serde(default)]
    job: JobTokens,
    #[serde(default)]
    route: Vec<Spanned<RouteTable>>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RouteTable {
    #[serde(rename = "where")]
    filter: Option<Spanned<String>>,
    to: Vec<Spanned<String>>,
    group: Option<DurationWithin<0, MAX_GROUP_MS>>,
    after: Option<DurationWithin<0, MAX_RETRY_MS>>,
    #[serde(default)]
    stop: bool,
}

/// The keys that every channel takes.
const COMMON_KEYS: [&str; 8] =
    ["rate", "retry_for", "parallel", "list", "per_alert", "log_lines", "summary", "summary_at"];

/// The keys that say who gets the notifications of a channel.
const DESTINATION_KEYS: [&str; 6] = ["url", "topic", "chat", "room", "user", "key"];

#[derive(Deserialize)]
struct CommonTable {
    rate: Option<RateLimit>,
    retry_for: Option<DurationWithin<0, MAX_RETRY_MS>>,
    parallel: Option<NumberWithin<1, MAX_PARALLEL>>,
    list: Option<Spanned<NumberWithin<1, 1_000>>>,
    per_alert: Option<Spanned<bool>>,
    log_lines: Option<Spanned<bool>>,
    summary: Option<Spanned<Period>>,
    summary_at: Option<Spanned<TimeOfDay>>,
}

impl CommonTable {
    fn per_alert(&self, opens_incidents: bool) -> Result<bool, SpannedError> {
        match &self.per_alert {
            Some(given) if opens_incidents && !given.get_ref() => {
                let reason = "this service opens an incident for each alert; remove per_alert";
                Err(SpannedError::of(given, reason))
            }
            given => Ok(opens_incidents || given.as_ref().is_some_and(|given| *given.get_ref())),
        }
    }

    /// `name_at` is the position of the channel's name in the file, for errors.
    fn limits(
        &self,
        sender: &Sender,
        per_alert: bool,
        name_at: usize,
    ) -> Result<Limits, SpannedError> {
        let max_parallel = match sender {
            Sender::Preset(preset) => preset.max_parallel(),
            _ => MAX_PARALLEL,
        };
        let parallel = self.parallel.as_ref().map_or(1, |parallel| parallel.0.min(max_parallel));
        let list = self.list.as_ref();
        let listed = if per_alert { 1 } else { list.map_or(DEFAULT_LISTED, |it| it.get_ref().0) };
        if parallel * listed > MAX_LISTED_IN_FLIGHT {
            let reason = format!(
                "parallel times list is at most {MAX_LISTED_IN_FLIGHT}, not {parallel} times \
                 {listed}; with parallel = {parallel}, list is at most {}",
                MAX_LISTED_IN_FLIGHT / parallel
            );
            return Err(SpannedError::at(list.map_or(name_at, |list| list.span().start), reason));
        }
        let rate = self.rate.as_ref().map_or_else(|| default_rate(sender), |rate| rate.0);
        Ok(Limits { rate, parallel, listed, per_alert })
    }

    fn retry_for(&self, sender: &Sender) -> Duration {
        let default_ms = match sender {
            Sender::Exec(_) => defaults::PROGRAM_RETRY_MS,
            _ => defaults::RETRY_MS,
        };
        Duration::from_millis(self.retry_for.as_ref().map_or(default_ms, |time| time.0))
    }

    fn has_log_lines(&self, sender: &Sender) -> Result<bool, SpannedError> {
        match self.log_lines.as_ref().filter(|asks| *asks.get_ref()) {
            Some(asks) if matches!(sender, Sender::Log) => Err(SpannedError::of(
                asks,
                "log lines may hold secrets, and are never logged; remove log_lines",
            )),
            asks => Ok(asks.is_some()),
        }
    }

    fn summary(&self, opens_incidents: bool) -> Result<Option<Schedule>, SpannedError> {
        match (&self.summary, &self.summary_at) {
            (Some(period), _) if opens_incidents => Err(SpannedError::of(
                period,
                "this service only takes alerts; send the summary through another channel",
            )),
            (Some(period), at) => {
                Ok(Some(Schedule::new(*period.get_ref(), at.as_ref().map(Spanned::get_ref))))
            }
            (None, Some(at)) => Err(SpannedError::of(
                at,
                "summary_at needs summary = \"daily\", \"weekly\" or \"monthly\"",
            )),
            (None, None) => Ok(None),
        }
    }
}

fn default_rate(sender: &Sender) -> Option<Rate> {
    let count = match sender {
        Sender::Preset(preset) => preset.per_minute(),
        Sender::Webhook(_) | Sender::Exec(_) => defaults::PER_MINUTE,
        Sender::Email(_) => defaults::EMAILS_PER_MINUTE,
        Sender::Publish(_) | Sender::Log => return None,
    };
    Some(Rate { count, period_ms: 60_000 })
}

/// The periods that a rate may have: the unit, its milliseconds, and its name in explanations.
pub(super) const PERIODS: [(&str, u64, &str); 4] = [
    ("s", 1_000, "a second"),
    ("min", 60_000, "a minute"),
    ("h", 3_600_000, "an hour"),
    ("day", 86_400_000, "a day"),
];

/// A rate such as `"20/min"`, or `"off"`.
#[derive(Deserialize)]
#[serde(try_from = "String")]
struct RateLimit(Option<Rate>);

impl TryFrom<String> for RateLimit {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        if Word::of(&text) == Some(Word::Off) {
            return Ok(Self(None));
        }
        let parts = text.split_once('/').or_else(|| text.split_once(" per "));
        let parts = parts.filter(|(_, period)| period.contains(char::is_alphabetic));
        let rate = parts.and_then(|(count, period)| {
            let count = count.trim().parse().ok().filter(|count| (1..=1_000).contains(count))?;
            let one = if period.contains(char::is_numeric) { "" } else { "1" };
            let period = parse_duration(&format!("{one}{period}")).ok()?.as_millis();
            let (_, period_ms, _) = PERIODS.into_iter().find(|it| u128::from(it.1) == period)?;
            Some(Rate { count, period_ms })
        });
        let allowed = "\"off\" or 1 to 1000 per s, min, h or day, such as \"20/min\"";
        rate.map(|rate| Self(Some(rate))).ok_or_else(|| format!("rate is {allowed}, not {text:?}"))
    }
}

/// The index of the channel `name`, or an error that lists the known channels.
pub(super) fn channel_index(channels: &[Channel], name: &str) -> Result<usize, String> {
    channels.iter().position(|channel| *channel.name == *name).ok_or_else(|| {
        let known: Vec<&str> = channels.iter().map(|channel| &*channel.name).collect();
        let known = if known.is_empty() {
            "none; write [reaction.NAME]".to_owned()
        } else {
            known.join(", ")
        };
        // Only a valid name is quoted. People also write the URL here, which may be a secret.
        let name = if is_name(name) { format!("{name:?}") } else { "of this name".to_owned() };
        format!("there is no notification channel {name}; known channels: {known}")
    })
}

fn is_name(name: &str) -> bool {
    (1..=64).contains(&name.len())
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_'))
}

/// Parses `text`, the content of the rules file `path`.
pub(super) fn parse(path: &str, text: &str) -> Result<Config, SettingsFileError> {
    // This call only checks the depth. It could not add the subject to the errors below.
    resources_service::settings_file::parse(path, text, |_| Ok(()))?;
    parse_text(text).map_err(|InvalidConfig { channel, error }| {
        let subject = channel.map(|name| format!("notification channel {name}"));
        SettingsFileError::new(path, text, subject.as_deref(), &error)
    })
}

/// An error in the notification settings.
struct InvalidConfig {
    /// The name of the channel whose table has the error.
    channel: Option<String>,
    error: SpannedError,
}

impl From<SpannedError> for InvalidConfig {
    fn from(error: SpannedError) -> Self {
        Self { channel: None, error }
    }
}

fn parse_text(text: &str) -> Result<Config, InvalidConfig> {
    let file = DeTable::parse(text).map_err(config_error)?;
    let span = file.span();
    let mut file = file.into_inner();
    let mut channels = Vec::new();
    if let Some(tables) = file.remove("reaction") {
        for (name, table) in table_of(tables)? {
            if !is_name(name.get_ref()) {
                let allowed = "the name of a notification channel has 1 to 64 letters, digits, \
                               '-' and '_'";
                return Err(SpannedError::of(&name, allowed).into());
            }
            let channel = parse_channel(&name, table).map_err(|error| InvalidConfig {
                channel: Some(name.get_ref().to_string()),
                error,
            });
            channels.push(channel?);
        }
    }
    if let Some(routes) = file.get("route").filter(|routes| routes.get_ref().as_array().is_none()) {
        return Err(SpannedError::of(routes, "routes are a list of tables: write [[route]]").into());
    }
    let FileTable { page_url, time_zone, heartbeat, job: job_tokens, route: routes } =
        read(Spanned::new(span, DeValue::Table(file)))?;
    let routes = routes.into_iter().map(|table| parse_route(table, &channels));
    let routes = routes.collect::<Result<_, _>>()?;
    Ok(Config {
        receivers: receivers(&channels),
        channels,
        routes,
        dashboard_url: page_url.map(|url| url.0).or_else(hub_url::get),
        zone: time_zone,
        // Unit tests must not depend on the developer's time zone.
        process_zone: std::env::var("TZ").ok().filter(|_| !cfg!(test)).and_then(|tz| zone_in(&tz)),
        heartbeat: heartbeat.map(HeartbeatUrl::new).transpose()?,
        job_tokens,
    })
}

/// The zone that a value of `TZ` names, as in `Europe/Berlin` or `:/usr/share/zoneinfo/Asia/Tokyo`.
/// `None` for UTC, so that times still say "UTC", and for POSIX rules such as `CET-1CEST`.
fn zone_in(tz: &str) -> Option<Zone> {
    let name = tz.rsplit("zoneinfo/").next()?.trim_start_matches(':');
    Zone::named(name).filter(|_| !name.ends_with("UTC"))
}

/// Checks that a value such as `reaction.chat` is a table.
fn table_of(table: Spanned<DeValue<'_>>) -> Result<DeTable<'_>, SpannedError> {
    let at = table.span().start;
    match table.into_inner() {
        DeValue::Table(keys) => Ok(keys),
        _ => Err(SpannedError::at(
            at,
            "each notification channel has a name and a table: write [reaction.NAME]",
        )),
    }
}

fn parse_channel(
    name: &Spanned<Cow<'_, str>>,
    table: Spanned<DeValue<'_>>,
) -> Result<Channel, SpannedError> {
    let span = table.span();
    let mut table = table_of(table)?;
    let Some(kind) = table.remove("type") else {
        return Err(SpannedError::of(name, format!("it needs a type: {}", types())));
    };
    let is_from_dashboard =
        table.remove(FROM_DASHBOARD_KEY).map(read::<bool>).transpose()?.unwrap_or_default();
    let common = COMMON_KEYS.iter().filter_map(|key| table.remove_entry(*key)).collect();
    let common: CommonTable = read(Spanned::new(span.clone(), DeValue::Table(common)))?;
    let addresses = DESTINATION_KEYS.iter().filter_map(|key| table.get(*key));
    let destination = addresses.chain([&kind]).map(plain_text).collect::<Vec<_>>().join("\0");
    let sender = Sender::read(&read(kind)?, Spanned::new(span, DeValue::Table(table)));
    let sender = sender.map_err(|mut error| {
        if SerdeErrorKind::of(&error.reason) == SerdeErrorKind::UnknownField {
            let common = COMMON_KEYS.map(|key| format!("`{key}`")).join(", ");
            error.reason.push_str(&format!("; every notification channel takes {common}"));
        }
        error
    })?;
    let opens_incidents = matches!(&sender, Sender::Preset(preset) if preset.opens_incidents());
    let per_alert = common.per_alert(opens_incidents)?;
    let (has_log_lines, summary) =
        (common.has_log_lines(&sender)?, common.summary(opens_incidents)?);
    Ok(Channel {
        name: name.get_ref().as_ref().into(),
        limits: common.limits(&sender, per_alert, name.span().start)?,
        retry_for: common.retry_for(&sender),
        // Each email address is a receiver of its own, whichever server is used.
        destination: if matches!(sender, Sender::Email(_)) {
            0
        } else {
            fingerprint(destination.as_bytes())
        },
        sender,
        is_from_dashboard,
        has_log_lines,
        summary,
    })
}

/// The text or whole number in `value`, or the secret that it refers to.
fn plain_text(value: &Spanned<DeValue<'_>>) -> String {
    match value.get_ref() {
        DeValue::Integer(number) => number.to_string(),
        _ => read::<Hidden>(value.clone()).map(|it| it.reveal().to_owned()).unwrap_or_default(),
    }
}

fn parse_route(table: Spanned<RouteTable>, channels: &[Channel]) -> Result<Route, SpannedError> {
    let RouteTable { filter, to, group, after, stop } = table.get_ref();
    if to.is_empty() {
        return Err(SpannedError::of(
            &table,
            "a route needs a notification channel: to = [\"NAME\"]",
        ));
    }
    let to = to.iter().map(|name| {
        channel_index(channels, name.get_ref()).map_err(|reason| SpannedError::of(name, reason))
    });
    let to = to.collect::<Result<_, _>>()?;
    let filter = filter.as_ref().map(|text| {
        Filter::for_alerts(text.get_ref()).map_err(|reason| SpannedError::of(text, reason))
    });
    Ok(Route {
        to,
        filter: filter.transpose()?.unwrap_or_default(),
        group_ms: group.map(|group| group.0),
        after_ms: after.map_or(0, |after| after.0),
        stop: *stop,
    })
}

#[cfg(test)]
mod tests;
