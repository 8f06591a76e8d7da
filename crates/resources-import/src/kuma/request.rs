//! Converts the Uptime Kuma monitors that make an HTTP request.

use std::collections::{BTreeSet, HashMap};
use std::sync::LazyLock;

use regex_lite::{Regex, escape};
use serde_json::Value as Json;
use url::Url;

use super::database::{Row, parse_json};
use crate::draft::{Draft, SELECTOR, STATUS, in_url};
use crate::fields::{self, Fields, MAX_PAIRS};
use crate::value::Value;

/// The `Accept` header that Kuma sends. Without it, some applications respond with an error or a
/// different body.
const ACCEPT: &str = "text/html,application/xml;q=0.9,*/*;q=0.8";

pub(super) fn fill(
    draft: &mut Draft,
    monitor: &mut Fields,
    kind: &str,
    proxies: &HashMap<String, Row>,
) -> Result<(), String> {
    let mut url = monitor.text("url").ok_or("it has no URL")?.trim().to_owned();
    if kind == "websocket-upgrade" {
        url = url.strip_prefix("ws").map_or(url.clone(), |rest| format!("http{rest}"));
        draft.websocket();
        // For this type the column has WebSocket close codes, not HTTP status codes.
        monitor.remove("accepted_statuscodes_json");
        if let Some(protocols) = monitor.text("ws_subprotocol") {
            draft.header("Sec-WebSocket-Protocol", protocols);
        }
    }
    draft.set("url", &*url);
    draft.method(monitor.text("method"));
    if monitor.is_on("ignore_tls") {
        draft.set("verify", false);
    }
    if let Some(count) = monitor.number("maxredirects") {
        draft.redirects(count);
    }
    if let Some(codes) = monitor.text("accepted_statuscodes_json") {
        draft.status(&accepted(&codes).ok_or("its accepted status codes cannot be read")?)?;
    }
    // Add the custom headers first. The first header of a name wins, and custom headers must
    // override those that are added below for authentication and the body.
    let mut has_authorization = false;
    if let Some(headers) = monitor.text("headers").filter(|text| !text.trim().is_empty()) {
        let headers = parse_json(&headers).and_then(|it| fields::pairs(&it));
        let invalid = || format!("its headers are not a JSON object with at most {MAX_PAIRS} keys");
        for (name, value) in headers.ok_or_else(invalid)? {
            has_authorization |= name.eq_ignore_ascii_case("Authorization");
            // Node.js also uses the `Host` header as the TLS server name.
            let host = value.split(':').next().filter(|_| name.eq_ignore_ascii_case("Host"));
            if let Some(host) = host.filter(|it| url.starts_with("https:") && !it.starts_with('['))
            {
                draft.set("server_name", host);
            }
            draft.header(&name, value);
        }
    }
    if kind != "websocket-upgrade" {
        draft.header("Accept", ACCEPT);
    }
    authentication(draft, monitor, has_authorization);
    if let Some(body) = monitor.text("body").filter(|text| !text.trim().is_empty()) {
        draft.set("body", body);
        let kind = match monitor.text("http_body_encoding").as_deref() {
            Some("xml") => "text/xml; charset=utf-8",
            Some("form") => "application/x-www-form-urlencoded",
            _ => "application/json",
        };
        draft.header("Content-Type", kind);
    }
    if let Some(id) = monitor.text("proxy_id") {
        let row = proxies.get(&id);
        proxy(draft, row.and_then(|row| Fields::new(row.clone().into())).unwrap_or_default());
    }
    match kind {
        "real-browser" => draft.note("its page is requested without a browser, so no script runs"),
        "keyword" => keyword(draft, monitor),
        "json-query" => {
            if let Err(reason) = query(draft, monitor) {
                draft.note(format!("its JSON query is not checked: {reason}"));
            }
        }
        _ => {}
    }
    Ok(())
}

fn proxy(draft: &mut Draft, mut proxy: Fields) {
    // Kuma ignores a proxy that is turned off.
    if proxy.switch("active") == Some(false) {
        return;
    }
    let mut url = || {
        let scheme = match &*proxy.text("protocol")? {
            "http" => "http",
            "socks5" => "socks5",
            "socks" | "socks5h" => "socks5h",
            _ => return None,
        };
        let (host, port) = (in_url(&proxy.text("host")?), proxy.number("port")?);
        let mut url = Url::parse(&format!("{scheme}://{host}:{port}")).ok()?;
        if proxy.is_on("auth") {
            // `set_username` and `set_password` do not escape a percent sign, so escape it here.
            let mut part = |key| proxy.text(key).unwrap_or_default().replace('%', "%25");
            url.set_username(&part("username")).ok()?;
            url.set_password(Some(&part("password"))).ok()?;
        }
        Some(String::from(url))
    };
    match url() {
        Some(url) => draft.set("proxy", url),
        None => draft.disable("proxy of this type"),
    }
}

/// Expands a list such as `["200-299", "404"]` into status codes.
fn accepted(list: &str) -> Option<BTreeSet<u64>> {
    let mut codes = BTreeSet::new();
    for entry in parse_json::<Vec<Json>>(list)? {
        let entry = fields::text(&entry)?;
        let (first, last) = entry.split_once('-').unwrap_or((&entry, &entry));
        let range = first.trim().parse().ok()?..=last.trim().parse().ok()?;
        codes.extend(STATUS.filter(|code| range.contains(code)));
    }
    Some(codes)
}

fn authentication(draft: &mut Draft, monitor: &mut Fields, has_authorization: bool) {
    // Older versions have no column `auth_method`, and support only basic authentication.
    let method = if monitor.has_key("auth_method") {
        monitor.text("auth_method")
    } else {
        Some("basic".into())
    };
    match method.as_deref() {
        None | Some("null") => {}
        Some("basic" | "bearer") if has_authorization => {}
        Some("basic") => {
            for (key, column) in [("user", "basic_auth_user"), ("password", "basic_auth_pass")] {
                if let Some(value) = monitor.text(column) {
                    draft.set(key, value);
                }
            }
        }
        Some("bearer") => {
            let token = monitor.text("bearer_token").unwrap_or_default();
            draft.header("Authorization", format!("Bearer {token}"));
        }
        Some("mtls") => {
            draft.is_disabled = true;
            draft.note(
                "written with enabled = false: save its certificate, key and CA from Kuma as files, \
                 and name them in `client_certificate`, `client_key` and `authority`",
            );
        }
        Some(method) => draft.disable(&format!("{method} authentication")),
    }
}

fn keyword(draft: &mut Draft, monitor: &mut Fields) {
    let Some(keyword) = monitor.text("keyword") else { return };
    // In a JSON response these characters may be escaped, or have spaces around them. The checker
    // would then not find the keyword, so add a note.
    if keyword.contains(|it: char| !it.is_ascii() || "\"\\/<>&'+=:,[]{}".contains(it)) {
        draft.differs(
            "keywords in JSON: Kuma searched JSON after decoding escapes such as \\u00f6 and removing \
             spaces, and the checker searches it as it was sent; use `json` if the response is JSON",
        );
    }
    draft.push(if monitor.is_on("invert_keyword") { "lacks" } else { "contains" }, keyword);
}

fn query(draft: &mut Draft, monitor: &mut Fields) -> Result<(), &'static str> {
    let operator = monitor.text("json_path_operator").unwrap_or("==".into());
    let expected = monitor.text("expected_value").unwrap_or_default();
    let query = monitor.text("json_path").unwrap_or("$".into());
    let counted = query.trim().strip_prefix("$count(").and_then(|rest| rest.strip_suffix(')'));
    let path = counted.unwrap_or(&query).trim();
    let path = path
        .strip_prefix("$.")
        .or(path.strip_prefix('$').filter(|it| it.starts_with('[')))
        .unwrap_or(path);
    static SELECTORS: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(SELECTOR).expect("it is valid"));
    let names = SELECTORS.replace_all(path, "");
    if counted.is_some() && names != path {
        return Err("the checker picks one element of a list, and cannot count those that match");
    }
    if path != "$" && names.contains(|it: char| !it.is_alphanumeric() && !"_.[]".contains(it)) {
        return Err("the checker evaluates no JSONata, only a path and $count()");
    }
    let number = || Value::number(expected.trim()).ok_or("its expected value is not a number");
    let text = || if counted.is_some() { number() } else { Ok(expected.as_str().into()) };
    // The path `$` means the whole response, which then need not be JSON. So it is matched as text.
    let is_whole = path == "$" && counted.is_none();
    let (operator, value) = match &*operator {
        "==" if is_whole => return draft.matches(format!(r#"^\s*"?{}"?\s*$"#, escape(&expected))),
        "contains" if is_whole => return draft.matches(escape(&expected)),
        "contains" if counted.is_none() => ("matches", escape(&expected).into()),
        "==" => ("equals", text()?),
        "!=" => ("not", text()?),
        "<" => ("below", number()?),
        "<=" => ("at_most", number()?),
        ">" => ("above", number()?),
        ">=" => ("at_least", number()?),
        _ => return Err("the checker has no such comparison"),
    };
    match (counted, operator) {
        (None, _) => draft.json(path, operator, value)?,
        (Some(_), "equals") => draft.json(path, "length", value)?,
        (Some(_), _) => draft.json(path, "length", Value::table([(operator, value)]))?,
    }
    draft.differs(
        "JSON queries: Kuma stepped through a list with one item, and counted a missing list as \
         empty; the checker needs the position, as in `pools[0].state`, and the field",
    );
    Ok(())
}
