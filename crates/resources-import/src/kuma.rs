//! Converts the monitors of Uptime Kuma 1 and 2. Push monitors become jobs, and the others checks.

mod database;
mod pages;
mod records;
mod request;
mod schema;

use std::collections::HashMap;
use std::path::Path;
use std::time::Duration;

use serde_json::Value;

use self::database::{Database, Row, parse_json};
use crate::domains::registered_domain;
use crate::draft::{Draft, EVERY_RANGE, MAX_JOB_PERIOD, in_url};
use crate::fields::Fields;
use crate::report::{MAX_ENTRIES, Report};

/// The timeout of the monitor types that ignore the column `timeout`.
const TIMEOUT: Duration = Duration::from_secs(10);

const MAX_PINGS: u64 = 20;

/// How many days before a certificate or domain expires Kuma first warns, by default.
const WARNING_DAYS: u64 = 21;

/// The maximum number of parent groups that are followed, as they may form a cycle.
const MAX_PARENTS: usize = 32;

/// The size limit of a name or a proxy. Kuma's own limits are far lower.
const MAX_SHARED_BYTES: usize = 4_096;
const MAX_ID_BYTES: usize = 20;

/// The other tables with user data: their names, what they hold, and what to do instead.
const OTHER_TABLES: [(&str, &str, &str); 4] = [
    (
        "notification",
        "notifications",
        "set up notification channels in the dashboard (docs/notifications.md). Every check and job \
         alerts, even if its monitor had no notification",
    ),
    ("maintenance", "maintenance", "create silences in the dashboard (docs/silences.md)"),
    ("monitor_tag", "tags", "rules select checks by name"),
    ("heartbeat", "past results", "uptime begins with the first check"),
];

/// The prefixes of the columns that get no note if the conversion did not use them. Kuma fills the
/// columns of all monitor types, and keeps them when the type changes.
const IGNORED_COLUMN_PREFIXES: &str = "user_id created_date weight parent push_token dns_ docker_ mqtt_ database_ \
    radius_ grpc_ game kafka_ snmp_ rabbitmq_ oauth_ auth_ basic_auth_ bearer_token tls_c tls_key \
    remote_browser screenshot_ manual_status system_service_ ntp_ ws_ save_ response_max_length ping_ \
    url hostname port method body headers keyword invert_keyword json_path expected_value \
    http_body_encoding accepted_statuscodes_json maxredirects ignore_tls timeout retry_interval \
    expiry_notification packet_size location protocol subtype smtp_security proxy_id";

/// The settings that monitors take from other tables.
struct Shared {
    /// The proxies by their ID.
    proxies: HashMap<String, Row>,
    certificate_days: u64,
}

pub(crate) fn convert(file: &Path) -> Result<Report, String> {
    let database = Database::open(file)?;
    let (monitors, defaults) = (database.rows("monitor")?, database.defaults("monitor")?);
    if !["id", "type", "interval"].iter().all(|column| defaults.contains_key(*column)) {
        return Err("this database has no monitors of Uptime Kuma; use its kuma.db".into());
    }
    if monitors.len() > MAX_ENTRIES {
        return Err(format!("it has more than {MAX_ENTRIES} monitors"));
    }
    let proxies = database.rows("proxy")?;
    if !has_short_shared_values(&monitors, &proxies) {
        return Err("a monitor's name or ID, or a proxy, is too long; shorten it in Kuma".into());
    }
    let with_id = |row: Row| Some((row.get("id")?.as_str()?.to_owned(), row));
    let settings = database.rows("setting")?;
    let domain_days = warning_days(&settings, "domainExpiryNotifyDays").unwrap_or(WARNING_DAYS);
    let shared = Shared {
        proxies: proxies.into_iter().filter_map(with_id).collect(),
        certificate_days: warning_days(&settings, "tlsExpiryNotifyDays").unwrap_or(WARNING_DAYS),
    };
    let by_id: HashMap<_, _> =
        monitors.iter().filter_map(|it| Some((it["id"].as_str()?, it))).collect();
    let parent = |row: &Row| by_id.get(row.get("parent")?.as_str()?).copied();
    let mut token_counts = HashMap::<&str, usize>::new();
    for token in monitors.iter().filter_map(push_token) {
        *token_counts.entry(token).or_default() += 1;
    }
    let mut report = Report::new("Uptime Kuma");
    for row in &monitors {
        let mut monitor = Fields::new(row.clone().into()).unwrap_or_default();
        let id = monitor.text("id").unwrap_or_default();
        let title =
            monitor.text("name").map_or(format!("monitor {id}"), |name| without_secrets(&name));
        if row["type"] == "group" {
            report.note(
                "groups",
                "became the `group` of the monitors directly in them, and raise no alert themselves",
            );
            continue;
        }
        report.add(&title, |draft| {
            draft.source_id = Some(id.clone());
            fill(draft, &mut monitor, &shared)?;
            if monitor.is_on("domain_expiry_notification") {
                draft.domain = draft.url().and_then(registered_domain).map(|it| (it, domain_days));
            }
            if push_token(row).is_some_and(|token| token_counts[token] > 1) {
                draft.note(
                    "another push monitor has the same token, so the hub refuses its push URL; \
                     replace the URL of one of them",
                );
            }
            let group = parent(row).filter(|parent| parent["type"] == "group");
            let group = group.and_then(|group| group.get("name")?.as_str()).map(without_secrets);
            draft.display_as(&title, group.as_deref());
            // A paused group pauses its monitors.
            let mut lineage = std::iter::successors(Some(row), |row| parent(row)).take(MAX_PARENTS);
            draft.is_disabled |= lineage.any(|row| row.get("active").is_some_and(|it| it == "0"));
            let is_set = |column: &String| {
                let is_neutral =
                    ["0", "[]", "none", "null"].iter().any(|value| row[column] == *value);
                !is_neutral
                    && defaults.get(column) != Some(&row[column])
                    && !IGNORED_COLUMN_PREFIXES.split(' ').any(|begin| column.starts_with(begin))
            };
            draft.note_rest(&monitor.rest(1).into_iter().filter(is_set).collect::<Vec<_>>());
            Ok(())
        });
    }
    match pages::convert(&database, &monitors, &settings) {
        Ok(pages) => report.pages = pages,
        Err(reason) => report.note("status pages", &format!("not imported: {reason}")),
    }
    for (table, subject, advice) in OTHER_TABLES {
        if database.has_rows(table) {
            report.note(subject, &format!("not imported; {advice}"));
        }
    }
    Ok(report)
}

fn push_token(monitor: &Row) -> Option<&str> {
    let token = monitor.get("push_token")?.as_str()?;
    (monitor["type"] == "push" && !token.is_empty()).then_some(token)
}

/// Whether all values that monitors can share are short. Any number of monitors can refer to one
/// group or proxy, so a long value would be copied into each of them and could exhaust memory.
fn has_short_shared_values(monitors: &[Row], proxies: &[Row]) -> bool {
    let bytes = |value: Option<&Value>| value.and_then(Value::as_str).map_or(0, str::len);
    let all_bytes =
        |row: &Row| row.iter().map(|(key, value)| key.len() + bytes(Some(value))).sum::<usize>();
    monitors.iter().chain(proxies).all(|row| bytes(row.get("id")) <= MAX_ID_BYTES)
        && monitors.iter().all(|row| bytes(row.get("name")) <= MAX_SHARED_BYTES)
        && proxies.iter().all(|row| all_bytes(row) <= MAX_SHARED_BYTES)
}

/// Reduces a name that is a URL to its host, since the rest may be secret.
fn without_secrets(name: &str) -> String {
    let url = url::Url::parse(name).ok().filter(|_| name.contains("://"));
    url.as_ref().and_then(url::Url::host_str).unwrap_or(name).to_owned()
}

/// How many days before an expiry Kuma first warns, according to its setting `name`.
fn warning_days(settings: &[Row], name: &str) -> Option<u64> {
    let is_it = |row: &&Row| row.get("key").is_some_and(|key| key == name);
    let days = settings.iter().find(is_it)?.get("value")?.as_str()?;
    parse_json::<Vec<u64>>(days)?.into_iter().max()
}

fn fill(draft: &mut Draft, monitor: &mut Fields, shared: &Shared) -> Result<(), String> {
    let kind = monitor.text("type").unwrap_or_default();
    if monitor.is_on("upside_down") {
        return Err("it is upside down, and no check can expect a failure".into());
    }
    monitor.remove("active");
    let every = seconds(monitor, "interval").ok_or("it has no interval")?;
    let retries = monitor.number("maxretries").unwrap_or(0).try_into().unwrap_or(u32::MAX);
    let tolerance = seconds(monitor, "retry_interval").unwrap_or(every).saturating_mul(retries);
    if monitor.number("resend_interval").is_some_and(|count| count > 0) {
        draft.differs("resent notifications: set the rule `repeat` for reminders");
    }
    draft.comments.extend(monitor.text("description"));
    let days = if monitor.is_on("expiry_notification") { shared.certificate_days } else { 0 };
    let mut timeout = TIMEOUT.min(every);
    match &*kind {
        "http" | "keyword" | "json-query" | "real-browser" | "websocket-upgrade" => {
            timeout = seconds(monitor, "timeout").unwrap_or(every.mul_f64(0.8));
            request::fill(draft, monitor, &kind, &shared.proxies)?;
            draft.certificate_days(days);
        }
        "port" | "smtp" => port(draft, monitor, kind == "smtp", days)?,
        "ping" => {
            draft.set("url", format!("ping://{}", in_url(&host(monitor)?)));
            let count = monitor.number("ping_count");
            timeout = count.and_then(|_| seconds(monitor, "timeout")).unwrap_or(timeout);
            if count.is_some_and(|count| count > MAX_PINGS) {
                draft.note(format!("it sends {MAX_PINGS} pings, the checker's limit"));
            }
            draft.set("count", count.unwrap_or(1).clamp(1, MAX_PINGS));
            if monitor.number("packet_size").is_some_and(|bytes| bytes != 56) {
                draft.note("packet_size is not imported: the checker's pings have a fixed size");
            }
        }
        "postgres" | "mysql" | "redis" => database_server(draft, monitor, &kind)?,
        "dns" => dns(draft, monitor)?,
        "push" => return job(draft, monitor, every, tolerance),
        "manual" => return Err("its status is set by hand, so there is nothing to check".into()),
        "docker" => {
            return Err("the tracker of its host reports containers (docs/containers.md)".into());
        }
        _ => return Err(format!("the checker has no check of {kind}; let a job run its client")),
    }
    if matches!(&*kind, "port" | "smtp" | "dns" | "postgres" | "mysql" | "redis") {
        draft.differs("port, SMTP, DNS and database monitors: the timeout is at most 10s");
    }
    draft.schedule(every, timeout);
    add_retries(draft, every, tolerance);
    if let Some(family) =
        monitor.parse("ip_family", |it| ["ipv4", "ipv6"].into_iter().find(|one| *one == it))
    {
        draft.set("family", family);
    }
    Ok(())
}

/// Makes the check tolerate a failure that lasts for `tolerance`, as Kuma's retries did.
fn add_retries(draft: &mut Draft, every: Duration, tolerance: Duration) {
    if tolerance.is_zero() {
        return draft.set("retry", "off");
    }
    // The checker retries a first failure after half of the time `retry`. So `retry` must be twice
    // the tolerance.
    if tolerance.saturating_mul(2) <= every.min(*EVERY_RANGE.end()) {
        return draft.set("retry", tolerance.saturating_mul(2));
    }
    // For a longer tolerance, use `failures`. The checker repeats a failing check at its normal
    // interval, not at Kuma's retry interval, so the count differs from Kuma's.
    let (tolerance_ms, every_ms) = (tolerance.as_millis(), every.as_millis().max(1));
    draft.failures(u64::try_from(tolerance_ms.div_ceil(every_ms) + 1).unwrap_or(u64::MAX));
    if !tolerance_ms.is_multiple_of(every_ms) {
        draft.note(format!(
            "Kuma's retries took {}, which `failures` rounds up to whole intervals; the rule `hold` \
             takes any time",
            crate::value::duration(tolerance)
        ));
    }
}

/// Converts a push monitor. Kuma's retries allowed a push to be late by `tolerance`.
fn job(
    draft: &mut Draft,
    monitor: &mut Fields,
    every: Duration,
    tolerance: Duration,
) -> Result<(), String> {
    draft.job(monitor.text("push_token").map(Into::into))?;
    draft.set("every", every);
    // For Kuma, `msg=start` is a push like any other, which begins a new interval.
    draft.set("timeout", every.saturating_add(tolerance).min(MAX_JOB_PERIOD));
    if !tolerance.is_zero() {
        draft.set("grace", tolerance);
        draft.differs(
            "retries of push monitors: became `grace`; a pushed failure alerts immediately",
        );
    }
    draft.differs(
        "push monitors: became jobs; in each client, replace the address before /api/push/ by the \
         hub's. A job is late after its grace time, by default a tenth of its interval, and \
         msg=start begins a run that must end within the next interval",
    );
    draft.differs(
        "the `msg` of a push: Kuma sent it as the text of the notification; set `log_lines = true` on \
         a notification channel to have it included",
    );
    Ok(())
}

/// Converts a port or SMTP monitor. `days` is how many days before its expiry the certificate
/// raises an alert, or 0 if the monitor does not watch the certificate. A port monitor uses TLS
/// only if it watches the certificate.
fn port(draft: &mut Draft, monitor: &mut Fields, is_smtp: bool, days: u64) -> Result<(), String> {
    let port = monitor.number("port").or(is_smtp.then_some(25)).ok_or("it has no port")?;
    let security = monitor.text("smtp_security").filter(|_| is_smtp || days > 0);
    let has_tls = match (security.as_deref(), port) {
        (Some("starttls"), 5222 | 5269) => {
            draft.note("its certificate is not checked: the checker has no STARTTLS for XMPP");
            false
        }
        (Some("starttls"), _) => {
            let protocol = [(143, "imap"), (110, "pop3")].into_iter().find(|it| it.0 == port);
            draft.set("starttls", protocol.map_or("smtp", |it| it.1));
            true
        }
        (security, _) => security == Some("secure"),
    };
    let scheme = if has_tls { "tls" } else { "tcp" };
    draft.set("url", format!("{scheme}://{}:{port}", in_url(&host(monitor)?)));
    draft.certificate_days(if has_tls { days } else { 0 });
    if is_smtp && security.as_deref() != Some("starttls") {
        draft.push("matches", "^220");
        draft.differs(
            "SMTP monitors: the server's greeting is checked, without EHLO or an optional STARTTLS",
        );
    }
    Ok(())
}

fn database_server(draft: &mut Draft, monitor: &mut Fields, kind: &str) -> Result<(), String> {
    let url = monitor.text("database_connection_string").ok_or("it has no connection string")?;
    draft.set("url", url.trim());
    // Kuma's form for MySQL has a field for the password, which overrides the one in the URL.
    if let Some(password) = monitor.text("radius_password").filter(|_| kind == "mysql") {
        if let Ok(mut url) = url::Url::parse(&url)
            && url.set_password(None).is_ok()
        {
            draft.set("url", url.as_str());
        }
        draft.set("password", password);
    }
    if kind == "redis" && monitor.is_on("ignore_tls") {
        draft.set("verify", false);
    }
    if kind != "redis" && monitor.text("database_query").is_some_and(|it| !it.trim().is_empty()) {
        draft.note(
            "its query is not run: a check signs in and tests that the server responds, but runs no \
             commands; let a job run the query (docs/scheduled-jobs.md)",
        );
    }
    Ok(())
}

fn seconds(monitor: &mut Fields, column: &str) -> Option<Duration> {
    let time = monitor.parse(column, |text| Duration::try_from_secs_f64(text.parse().ok()?).ok());
    time.filter(|time| !time.is_zero())
}

fn host(monitor: &mut Fields) -> Result<String, &'static str> {
    monitor.parse("hostname", |host| Some(host.trim().to_owned())).ok_or("it has no hostname")
}

fn dns(draft: &mut Draft, monitor: &mut Fields) -> Result<(), String> {
    let servers = monitor.text("dns_resolve_server").ok_or("it has no resolver")?;
    let (server, others) = servers.split_once(',').unwrap_or((&servers, ""));
    if !others.trim().is_empty() {
        draft.note("only the first of its resolvers is asked");
    }
    let port = monitor.number("port").filter(|port| *port != 53);
    let port = port.map(|port| format!(":{port}")).unwrap_or_default();
    let (kind, name) = (monitor.text("dns_resolve_type").unwrap_or("A".into()), host(monitor)?);
    draft.set("url", format!("dns://{}{port}/{name}", in_url(server.trim())));
    draft.set("type", &*kind);
    let conditions: Vec<Value> = monitor.parse("conditions", parse_json).unwrap_or_default();
    if let Err(reason) = records::require(draft, &kind, &conditions) {
        draft.note(format!("its conditions are not checked: {reason}"));
    }
    Ok(())
}

#[cfg(test)]
mod tests;
