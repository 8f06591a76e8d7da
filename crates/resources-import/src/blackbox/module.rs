//! Converts one blackbox_exporter module and one target into a check.

use std::time::Duration;

use serde_json::Value as Node;

use super::scrape::{INTERVAL, TIMEOUT, Target};
use crate::draft::{Draft, in_url};
use crate::fields::Fields;
use crate::value::Value;

/// The exporter ends a probe this long before Prometheus's scrape timeout.
const TIMEOUT_OFFSET: Duration = Duration::from_millis(500);

/// The keys without which the request would fail, each with the feature that the checker lacks for
/// it. A check with such a key is imported as disabled.
const NEEDED_FOR_REQUEST: [(&str, &str); 3] = [
    ("oauth2", "OAuth 2 authentication"),
    ("tls_config.ca", "inline CA certificate; save it as a file, and name that in `authority`"),
    (
        "tls_config.cert",
        "inline certificate; save it as a file, and name that in `client_certificate`",
    ),
];

pub(super) fn fill(draft: &mut Draft, mut module: Fields, target: &Target) -> Result<(), String> {
    let prober = module.text("prober").ok_or("its module has no prober")?;
    let every = target.every.unwrap_or(INTERVAL);
    let max_timeout = target.timeout.unwrap_or(TIMEOUT).min(every);
    let max_timeout =
        if max_timeout > TIMEOUT_OFFSET { max_timeout - TIMEOUT_OFFSET } else { max_timeout };
    draft.schedule(
        every,
        module.duration("timeout").map_or(max_timeout, |configured| configured.min(max_timeout)),
    );
    let mut probe = module.take(&prober, |probe| Fields::new(probe.clone())).unwrap_or_default();
    match &*prober {
        "http" => http(draft, &mut probe, target)?,
        "tcp" => tcp(draft, &mut probe, target),
        "icmp" => {
            draft.set("url", format!("ping://{}", in_url(&target.address)));
            draft.set("count", 1);
        }
        "dns" => dns(draft, &mut probe, target)?,
        _ => {
            return Err(format!(
                "the checker has no check of {prober}; tcp:// can check a port of TCP"
            ));
        }
    }
    if let Some(address) = probe.text("source_ip_address") {
        draft.set("source", address);
    }
    let preferred = probe.text("preferred_ip_protocol");
    if probe.switch("ip_protocol_fallback") == Some(false) {
        draft.set("family", if preferred.as_deref() == Some("ip4") { "ipv4" } else { "ipv6" });
    }
    draft.disable_for(&mut probe, &NEEDED_FOR_REQUEST);
    draft.note_rest(&[module.rest(1), probe.rest(2)].concat());
    Ok(())
}

fn http(draft: &mut Draft, probe: &mut Fields, target: &Target) -> Result<(), String> {
    let address = &target.address;
    let url = if address.contains("://") { address.clone() } else { format!("http://{address}") };
    let is_https = url.starts_with("https://");
    draft.set("url", url);
    draft.method(probe.text("method"));
    authentication(draft, probe);
    if let Some(proxy) = probe.text("proxy_url") {
        // In the exporter, `socks5://` lets the proxy resolve the name. The checker calls that
        // `socks5h://`.
        draft.set("proxy", proxy.replacen("socks5://", "socks5h://", 1));
    }
    let mut headers = probe.pairs("headers");
    headers.extend(target.hostname.clone().map(|name| ("Host".into(), name)));
    if !is_https && probe.remove("tls_config.server_name") {
        draft.note("tls_config.server_name is not imported, as the target has no https://");
    }
    // The exporter also uses the `Host` header as the TLS server name.
    let host = headers.iter().find(|(name, _)| name.eq_ignore_ascii_case("Host"));
    tls(draft, probe, host.map(|(_, host)| &**host).filter(|_| is_https));
    for (name, value) in headers {
        if !draft.header(&name, value) {
            draft.note(format!("the header {name} is there twice, and the first counts"));
        }
    }
    if let Some(body) = probe.text("body") {
        draft.set("body", body);
    } else if let Some(file) = probe.text("body_file") {
        draft.note("the file of the body is sent without the blanks and quotes around its text");
        let body = secret_in(draft, None, file);
        draft.set("body", body);
    }
    let ignores_redirects =
        probe.is_on("no_follow_redirects") | (probe.switch("follow_redirects") == Some(false));
    if ignores_redirects {
        draft.redirects(0);
    }
    let codes =
        |codes: &Node| codes.as_array()?.iter().map(|it| it.as_str()?.parse().ok()).collect();
    if let Some(codes) = probe.take("valid_status_codes", codes) {
        draft.status(&codes)?;
    }
    for (key, expects_tls) in [("fail_if_not_ssl", true), ("fail_if_ssl", false)] {
        if probe.is_on(key) && !(ignores_redirects && is_https == expects_tls) {
            draft.note(format!(
                "{key} is not checked: the checker accepts either scheme after redirects"
            ));
        }
    }
    let versions = probe.texts("valid_http_versions");
    if !versions.is_empty() && !versions.iter().any(|version| version == "HTTP/1.1") {
        draft.note("valid_http_versions is not checked: the checker speaks HTTP/1.1");
    }
    probe.allow("enable_http2", &["false"]);
    expect_body(draft, probe);
    Ok(())
}

fn expect_body(draft: &mut Draft, probe: &mut Fields) {
    for (number, pattern) in (1..).zip(probe.texts("fail_if_body_not_matches_regexp")) {
        if let Some(text) = plain_text(&pattern) {
            draft.push("contains", text);
        } else if let Err(reason) = draft.matches(pattern) {
            draft.note(format!(
                "entry {number} of fail_if_body_not_matches_regexp is not checked: {reason}"
            ));
        }
    }
    for (number, pattern) in (1..).zip(probe.texts("fail_if_body_matches_regexp")) {
        match pattern.split('|').map(plain_text).collect::<Option<Vec<_>>>() {
            Some(texts) => texts.into_iter().for_each(|text| draft.push("lacks", text)),
            None => draft.note(format!(
                "entry {number} of fail_if_body_matches_regexp is not checked: `lacks` takes only plain texts"
            )),
        }
    }
}

/// The literal text that `pattern` matches, if it has no special characters.
fn plain_text(pattern: &str) -> Option<String> {
    const SPECIAL: &str = r"\.+*?()|[]{}^$";
    let (mut text, mut characters) = (String::new(), pattern.chars());
    while let Some(character) = characters.next() {
        match character {
            '\\' => text.push(characters.next().filter(char::is_ascii_punctuation)?),
            _ if SPECIAL.contains(character) => return None,
            _ => text.push(character),
        }
    }
    Some(text).filter(|text| !text.is_empty())
}

fn authentication(draft: &mut Draft, probe: &mut Fields) {
    if let Some(user) = probe.text("basic_auth.username") {
        draft.set("user", user);
        let in_file =
            probe.text("basic_auth.password_file").map(|file| secret_in(draft, None, file));
        if let Some(password) = probe.text("basic_auth.password").map(Value::from).or(in_file) {
            draft.set("password", password);
        }
    }
    let kind = probe.text("authorization.type").unwrap_or("Bearer".into());
    if let Some(token) =
        probe.text("authorization.credentials").or_else(|| probe.text("bearer_token"))
    {
        draft.header("Authorization", format!("{kind} {token}"));
    } else if let Some(file) =
        probe.text("authorization.credentials_file").or_else(|| probe.text("bearer_token_file"))
    {
        let value = secret_in(draft, Some(format!("{kind} ")), file);
        draft.header("Authorization", value);
    }
}

/// A secret that the checker reads from `file`, with `prefix` before the file's content.
fn secret_in(draft: &mut Draft, prefix: Option<String>, file: String) -> Value {
    draft.note_file(&file);
    let parts = prefix.map(Value::from).into_iter().chain([Value::table([("file", file.into())])]);
    Value::secret(parts.collect(), "secret")
}

fn tls(draft: &mut Draft, probe: &mut Fields, host: Option<&str>) {
    if probe.is_on("tls_config.insecure_skip_verify") {
        draft.set("verify", false);
        probe.remove("tls_config.ca_file");
    }
    if let Some(file) = probe.text("tls_config.ca_file") {
        draft.note("the host's certificate authorities are trusted in addition to its ca_file");
        draft.file("authority", file);
    }
    for (key, setting) in [("client_certificate", "cert_file"), ("client_key", "key_file")] {
        if let Some(file) = probe.text(&format!("tls_config.{setting}")) {
            draft.file(key, file);
        }
    }
    let host = host.and_then(|host| host.split(':').next()).map(str::to_owned);
    if let Some(name) = probe.text("tls_config.server_name").or(host) {
        draft.set("server_name", name);
    }
}

/// Recognises the protocol of a STARTTLS dialogue by the command that requests TLS.
fn starttls(steps: &[Node]) -> Option<&'static str> {
    let switch = steps.iter().position(|step| step["starttls"] == "true")?;
    let command = steps[..=switch].iter().rev().find_map(|step| step["send"].as_str())?;
    match command.to_ascii_uppercase().split_whitespace().collect::<Vec<_>>()[..] {
        ["STARTTLS"] => Some("smtp"),
        [_, "STARTTLS"] => Some("imap"),
        ["STLS"] => Some("pop3"),
        _ => None,
    }
}

fn tcp(draft: &mut Draft, probe: &mut Fields, target: &Target) {
    let steps = probe.list("query_response");
    let protocol = starttls(&steps);
    if probe.is_on("tls") || protocol.is_some() {
        draft.set("url", format!("tls://{}", target.address));
        tls(draft, probe, target.hostname.as_deref());
    } else {
        draft.set("url", format!("tcp://{}", target.address));
        probe.allow("tls_config.insecure_skip_verify", &["false"]);
    }
    if let Some(protocol) = protocol {
        draft.set("starttls", protocol);
        return draft.differs(
            "`query_response` with STARTTLS: the checker uses its own dialogue, which ends with the handshake",
        );
    }
    // The checker sends once and then reads, so it can reproduce a dialogue only up to its first
    // `expect`. `first_lost` is the index of the first step that is not reproduced completely.
    let (mut sent, mut first_lost) = (String::new(), None);
    for (index, step) in steps.iter().enumerate() {
        let mut step = Fields::new(step.clone()).unwrap_or_default();
        let (expect, send) = (step.text("expect"), step.text("send"));
        step.allow("starttls", &["false"]);
        let is_plain = step.rest(1).is_empty();
        if let Some(pattern) = expect {
            // The exporter matches each line separately, without its line ending. The flags `(?mR)`
            // have the same effect: `^` and `$` match at each line, whether it ends in LF or CRLF.
            let is_whole =
                draft.matches(format!("(?mR){pattern}")).is_ok() && send.is_none() && is_plain;
            first_lost = Some(index + usize::from(is_whole));
            break;
        } else if !is_plain {
            first_lost = Some(index);
            break;
        }
        sent.extend(send.map(|line| line + "\n"));
    }
    if !sent.is_empty() {
        draft.set("send", sent);
    }
    if let Some(index) = first_lost.filter(|index| *index < steps.len()) {
        draft.note(format!(
            "query_response is incomplete from step {} on: the checker sends once, and then reads \
             the response",
            index + 1
        ));
    }
}

fn dns(draft: &mut Draft, probe: &mut Fields, target: &Target) -> Result<(), String> {
    let name = probe.text("query_name").ok_or("its module has no query_name")?;
    draft.set("url", format!("dns://{}/{name}", in_url(&target.address)));
    match probe.text("query_type").filter(|kind| kind != "ANY") {
        Some(kind) => draft.set("type", kind),
        None => draft.note("it asks for the type A in place of ANY"),
    }
    let codes = probe.texts("valid_rcodes");
    if let Some(code) = codes.first() {
        draft.set("rcode", &**code);
        if codes.len() > 1 {
            draft.note(format!(
                "of valid_rcodes only {code} is accepted: the checker expects one code"
            ));
        }
    }
    if probe.is_on("dns_over_tls") {
        draft.disable("DNS over TLS");
    }
    probe.allow("transport_protocol", &["udp"]);
    probe.allow("query_class", &["IN"]);
    probe.allow("recursion_desired", &["true"]);
    Ok(())
}
