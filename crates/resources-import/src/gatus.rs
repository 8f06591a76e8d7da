//! Converts a Gatus configuration. Endpoints become checks, and external endpoints become jobs.

mod alerts;
mod condition;
mod expectations;
mod source;
mod variables;

use std::time::Duration;

use serde_json::{Value, json};

use self::expectations::EndpointType;
pub(crate) use self::source::{Source, read_directory};
use self::variables::{has_variable, shown};
use crate::draft::{Draft, MAX_JOB_PERIOD, TIMEOUT_RANGE, in_url};
use crate::fields::Fields;
use crate::report::Report;

/// The default interval and timeout of Gatus.
const INTERVAL: Duration = Duration::from_secs(60);
const TIMEOUT: Duration = Duration::from_secs(10);

/// The keys without which the request would fail, each with the feature that the checker lacks for
/// it. A check with such a key is imported as disabled.
const NEEDED_FOR_REQUEST: [(&str, &str); 3] = [
    ("client.tunnel", "SSH tunnel"),
    ("client.oauth2", "OAuth 2 authentication"),
    ("client.identity-aware-proxy", "proxy authentication"),
];

/// The notes that point to the counterparts of Gatus's other sections.
const ALERTS: &str =
    "not imported; set up notification channels in the dashboard (docs/notifications.md)";
const MAINTENANCE: &str = "not imported; create a repeating silence in the dashboard \
                           (docs/silences.md)";

/// Converts `file`, whose environment variables must have been marked by [`variables::mark`].
pub(crate) fn convert(file: Value) -> Report {
    let mut report = Report::new("Gatus");
    let providers = file["alerting"].clone();
    let mut file = Fields::new(file).unwrap_or_default();
    for key in ["endpoints", "services", "external-endpoints", "suites"] {
        for (index, entry) in file.list(key).into_iter().enumerate() {
            let mut entry = Fields::new(entry).unwrap_or_default();
            let used_alerts = entry.list("alerts");
            for (key, note) in
                [("ui", "see docs/status-page.md"), ("extra-labels", "checks have no labels")]
            {
                if entry.remove(key) {
                    report.note(&format!("`{key}` of endpoints"), &format!("not imported; {note}"));
                }
            }
            let used_variables = variables::names(&entry.json());
            let name = entry.parse("name", |name| Some(shown(name)));
            let name = name.unwrap_or_else(|| format!("endpoint {}", index + 1));
            let group = entry.text("group").map(|group| shown(&group));
            let title = group.as_ref().map_or(name.clone(), |group| format!("{group}/{name}"));
            report.add(&title, |draft| {
                draft.is_disabled = entry.switch("enabled") == Some(false);
                let heartbeat = entry.duration("heartbeat.interval");
                match key {
                    "suites" => return Err("the checker makes no series of requests".into()),
                    "external-endpoints" => job(draft, &mut entry, heartbeat)?,
                    _ => check(draft, &mut entry, [&name, group.as_deref().unwrap_or_default()])?,
                }
                alerts::add(draft, &used_alerts, &providers, heartbeat);
                if entry.remove("maintenance-windows") {
                    draft.note(format!("maintenance-windows: {MAINTENANCE}"));
                }
                draft.note_rest(&entry.rest(2).iter().map(|key| shown(key)).collect::<Vec<_>>());
                draft.display_as(&name, group.as_deref());
                draft.variables = used_variables;
                Ok(())
            });
        }
    }
    for (key, note) in [("alerting", ALERTS), ("maintenance", MAINTENANCE)] {
        if file.remove(key) {
            report.note(&format!("`{key}`"), note);
        }
    }
    let others: Vec<_> = file.rest(1).iter().map(|key| format!("`{}`", shown(key))).collect();
    if !others.is_empty() {
        report.note(&others.join(", "), "not imported, except as anchors of endpoints");
    }
    report.note(
        "all checks",
        "a first failure is tried again before it counts (retry); a check that cannot connect always \
         fails, and a DNS check also without a record",
    );
    report
}

fn job(
    draft: &mut Draft,
    endpoint: &mut Fields,
    heartbeat: Option<Duration>,
) -> Result<(), String> {
    let token = endpoint.text("token").map(|token| variables::secret(draft, &token, "a-stand-in"));
    draft.job(token)?;
    draft.set("every", heartbeat.unwrap_or(MAX_JOB_PERIOD));
    if heartbeat.is_none() {
        draft.differs(
            "no `heartbeat`: a job needs a schedule, so these are late after a year; set `every`",
        );
    }
    draft.differs(
        "`external-endpoints`: became jobs; let each client call /ping/TOKEN/NAME, and \
         /ping/TOKEN/NAME/fail after a failure (docs/scheduled-jobs.md)",
    );
    Ok(())
}

/// Converts one endpoint. `names` has the endpoint's name and the name of its group.
fn check(draft: &mut Draft, endpoint: &mut Fields, names: [&str; 2]) -> Result<(), String> {
    let written = endpoint.text("url").ok_or("it has no url")?;
    let conditions = endpoint.texts("conditions");
    let (kind, url) = target(draft, endpoint, written.trim(), &conditions)?;
    variables::set_url(draft, &url);
    let every = endpoint.duration("interval").unwrap_or(INTERVAL);
    let timeout = endpoint.duration("client.timeout").unwrap_or(TIMEOUT);
    let slowest = expectations::add(draft, kind, &conditions)?;
    draft.schedule(every, timeout);
    if let Some(slow) = slowest.filter(|slow| *slow < timeout.min(*TIMEOUT_RANGE.end())) {
        draft.set("slow", slow.max(Duration::from_millis(1)));
        draft.differs(
            "`[RESPONSE_TIME]`: became `slow`, so a slower response is a warning without an alert. \
             To be alerted, add the table `[default.states.\"check:*\"]` with `raise = \"warning\"` \
             and `hold = \"5m\"` to the rules file. To make it a failure, as in Gatus, remove \
             `slow` and set `timeout` to that time",
        );
    } else if slowest.is_some() {
        draft.note("`[RESPONSE_TIME]` is not imported: the timeout fails the check by then");
    }
    let body = endpoint.text("body").map(|body| {
        let placeholders = ["[ENDPOINT_NAME]", "[ENDPOINT_GROUP]", "[ENDPOINT_URL]"];
        let values = placeholders.into_iter().zip([names[0], names[1], &written]);
        // Limit the replacements, as long or repeated values would multiply the size of the body.
        let values = values.filter(|(_, value)| value.len() <= 200);
        values.fold(body, |body, (placeholder, value)| body.replacen(placeholder, value, 10))
    });
    // Consume these keys for every type of endpoint, so that they get no note where they do not
    // apply. Gatus also ignores settings that do not fit an endpoint's type.
    let (is_insecure, ignores_redirects) =
        (endpoint.is_on("client.insecure"), endpoint.is_on("client.ignore-redirect"));
    let files = ["certificate-file", "private-key-file"]
        .map(|it| endpoint.text(&format!("client.tls.{it}")));
    endpoint.remove("client.tls.renegotiation");
    if matches!(kind, EndpointType::Http | EndpointType::WebSocket | EndpointType::Tls) {
        if is_insecure {
            draft.set("verify", false);
        }
        if let [Some(certificate), Some(key)] = files {
            draft.file("client_certificate", shown(&certificate));
            draft.file("client_key", shown(&key));
        }
    }
    if let Some(proxy) = endpoint.text("client.proxy-url").filter(|_| kind == EndpointType::Http) {
        // In Gatus, `socks5://` lets the proxy resolve the name. The checker calls that
        // `socks5h://`.
        let proxy = proxy.replacen("socks5://", "socks5h://", 1);
        let proxy = variables::secret(draft, &proxy, "http://localhost:1");
        draft.set("proxy", proxy);
    }
    match kind {
        EndpointType::Http => request(draft, endpoint, body, ignores_redirects)?,
        EndpointType::WebSocket => {
            if body.is_some() {
                draft.note("its body is not sent: the checker only opens the WebSocket");
            }
            draft.websocket();
            request(draft, endpoint, None, ignores_redirects)?;
        }
        EndpointType::Ssh => {
            draft.push("contains", "SSH-");
            if endpoint.remove("ssh") {
                draft
                    .note("only the server's greeting is checked, without signing in or a command");
            }
        }
        EndpointType::Tcp | EndpointType::Tls => {
            if let Some(text) = body {
                let text = sent(draft, &text);
                draft.set("send", text);
            }
        }
        EndpointType::Ping => draft.set("count", 1),
        EndpointType::Dns => {}
    }
    if endpoint.remove("insecure") | endpoint.remove("timeout") {
        draft.differs(
            "`insecure` and `timeout` outside `client`: ignored, as in Gatus; set `verify = false` \
             and `timeout` if you need them",
        );
    }
    endpoint.allow("client.network", &["ip"]);
    let family =
        |network: &str| [("ip4", "ipv4"), ("ip6", "ipv6")].into_iter().find(|it| it.0 == network);
    if let Some((_, family)) = endpoint.parse("client.network", family) {
        draft.set("family", family);
    }
    draft.disable_for(endpoint, &NEEDED_FOR_REQUEST);
    if endpoint.remove("client.dns-resolver") {
        draft.note("its name is looked up by the system, not by its dns-resolver; `address` can fix the address");
    }
    Ok(())
}

/// Derives the type of the check and its URL.
fn target(
    draft: &mut Draft,
    endpoint: &mut Fields,
    url: &str,
    conditions: &[String],
) -> Result<(EndpointType, String), String> {
    if let Some(name) = endpoint.text("dns.query-name") {
        draft.set(
            "type",
            shown(&endpoint.text("dns.query-type").ok_or("it has no dns.query-type")?),
        );
        return Ok((EndpointType::Dns, format!("dns://{}/{name}", in_url(url))));
    }
    let kind = match url.split_once("://") {
        Some(("icmp", host)) => {
            return Ok((EndpointType::Ping, format!("ping://{}", in_url(host))));
        }
        Some(("http" | "https", _)) => EndpointType::Http,
        Some(("tcp", _)) => EndpointType::Tcp,
        Some(("tls", _)) => EndpointType::Tls,
        Some(("starttls", server)) => {
            draft.set("starttls", "smtp");
            return Ok((EndpointType::Tls, format!("tls://{server}")));
        }
        Some(("ws" | "wss", _)) => {
            return Ok((EndpointType::WebSocket, url.replacen("ws", "http", 1)));
        }
        Some(("ssh", server)) => {
            let port = if server.rsplit(']').next().is_some_and(|it| it.contains(':')) {
                ""
            } else {
                ":22"
            };
            return Ok((EndpointType::Ssh, format!("tcp://{server}{port}")));
        }
        Some((scheme @ ("udp" | "sctp" | "grpc" | "grpcs"), _)) => {
            return Err(format!(
                "the checker has no check of {scheme}; tcp:// can check a port of TCP"
            ));
        }
        _ if variables::begins_with_variable(url) => {
            if !conditions.iter().any(|it| it.contains("[STATUS]")) {
                draft.note("the scheme of its url is in an environment variable, and is assumed to be http or https");
            }
            EndpointType::Http
        }
        _ => return Err("its url has no known scheme".into()),
    };
    Ok((kind, url.to_owned()))
}

fn request(
    draft: &mut Draft,
    endpoint: &mut Fields,
    mut body: Option<String>,
    ignores_redirects: bool,
) -> Result<(), String> {
    let method = endpoint.text("method");
    if method.as_deref().is_some_and(has_variable) {
        return Err("its method is in an environment variable; write the method itself".into());
    }
    draft.method(method);
    for (name, value) in endpoint.pairs("headers") {
        let value = sent(draft, &value);
        if !draft.header(&name, value) {
            draft.note(format!("the header {name} is there twice, and the first counts"));
        }
    }
    if endpoint.is_on("graphql") {
        body = Some(json!({ "query": body.unwrap_or_default() }).to_string());
        draft.header("Content-Type", "application/json");
    }
    if let Some(body) = body {
        let body = sent(draft, &body);
        draft.set("body", body);
    }
    if ignores_redirects {
        draft.redirects(0);
    }
    Ok(())
}

/// Converts a text that the check sends, and notes any placeholders in it.
fn sent(draft: &mut Draft, text: &str) -> crate::value::Value {
    for begin in ["[ENDPOINT_", "[RANDOM_STRING_", "[CONTEXT"] {
        if text.contains(begin) {
            draft.note(format!("the placeholder {begin}…] is sent as it is written; replace it"));
        }
    }
    variables::secret(draft, text, "secret")
}

#[cfg(test)]
mod tests;
