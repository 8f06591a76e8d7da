//! Turns a database's connection string into a valid URL. People paste passwords into such strings
//! without %-encoding them, and a URL parser would take a part of the password for the host.

use percent_encoding::{NON_ALPHANUMERIC, percent_decode_str, percent_encode};

const MAX_BYTES: usize = 8 << 10;

/// The URL in a command or an assignment as providers print them, such as `psql '…'` or `NAME="…"`.
/// `None` if `text` has nothing around its URL. Errors never quote it.
pub(super) fn unwrapped(text: &str) -> Result<Option<String>, &'static str> {
    const QUOTES: [char; 2] = ['\'', '"'];
    const UNKNOWN: &str = "the text around the URL is not understood, and may matter; enter only \
                           the URL, with any option for TLS as its parameter";
    let head = text.split_once("://").map_or("", |it| it.0);
    let Some(at) = head.rfind([' ', '=', '\'', '"']) else { return Ok(None) };
    let (before, rest) = text.split_at(at + 1);
    let (url, after) = match before.chars().next_back().filter(|it| QUOTES.contains(it)) {
        // A password may contain the quote, but one that a space follows ends the URL.
        Some(quote) => {
            rest.split_once(&format!("{quote} ")).or(rest.rsplit_once(quote)).ok_or(UNKNOWN)?
        }
        None => rest.split_once(' ').unwrap_or((rest, "")),
    };
    let before = before.trim_end_matches(QUOTES).trim_start_matches("export ").trim_end();
    let is_assignment = before.strip_suffix('=').is_some_and(|name| is_word(name.trim_end()));
    let mut url = url.to_owned();
    let before = if is_assignment { "" } else { before };
    for word in before.split_whitespace().chain(after.split_whitespace()) {
        match (word, url.split_once("://")) {
            ("--tls", Some(("redis" | "rediss" | "valkey" | "valkeys", rest))) => {
                url = format!("rediss://{rest}");
            }
            ("$" | ";" | "psql" | "-d" | "mysqlsh" | "redis-cli" | "valkey-cli" | "-u", _) => {}
            _ => return Err(UNKNOWN),
        }
    }
    Ok(Some(url))
}

/// `rest` is the text after `://`. Errors never quote it.
pub(super) fn to_url(scheme: &str, rest: &str) -> Result<String, &'static str> {
    if rest.len() > MAX_BYTES {
        return Err("the connection string is longer than 8 KiB; remove what is not a part of it");
    }
    let is_query = |at: &usize| rest[at + 1..].split_once('=').is_some_and(|it| is_word(it.0));
    let query_at = rest.match_indices('?').map(|(at, _)| at).find(is_query);
    let (address, query) = query_at.map_or((rest, ""), |at| (&rest[..at], &rest[at + 1..]));
    let (credentials, server) = address.rsplit_once('@').unwrap_or(("", address));
    if server.contains(['=', ';', ',', '(', '#']) {
        return Err("this form of connection string is not supported; write one host, as in \
                    db.example.com/shop");
    }
    let credentials: Vec<_> = credentials.splitn(2, ':').map(encoded).collect();
    let mut url = format!("{scheme}://{}@{server}", credentials.join(":"));
    // A URL does not tell an empty password from none, but a parameter does.
    let empty_password = credentials.get(1).filter(|it| it.is_empty()).map(|_| "password=");
    let parameters = empty_password.into_iter().chain(query.split('&'));
    for (index, parameter) in parameters.filter(|it| !it.is_empty()).enumerate() {
        let is_clear = |(name, value): &(&str, &str)| {
            is_word(name) && (matches!(*name, "user" | "password") || !value.contains('@'))
        };
        let (name, value) = parameter.split_once('=').filter(is_clear).ok_or(
            "it is unclear where the password ends; %-encode it, or enter it as `password`",
        )?;
        let joined = value.replace("%26", ";").replace(" =", "=");
        if joined.split([';', '?', ' ', ',', '#']).skip(1).any(may_protect) {
            return Err("a parameter has become part of another one; separate them with `&`");
        }
        url += &format!("{}{name}={}", if index == 0 { '?' } else { '&' }, encoded(value));
    }
    Ok(url)
}

/// Whether `text` looks like a parameter or a flag for TLS, for the method of the login, or for the
/// kind of server.
fn may_protect(text: &str) -> bool {
    let name = text.split_once('=').map(|it| it.0).or(text.strip_prefix("--"));
    let name = name.unwrap_or_default().to_lowercase();
    ["ssl", "tls", "gss", "cert", "binding", "auth", "target"].iter().any(|it| name.contains(it))
}

fn is_word(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|it| it.is_ascii_alphanumeric() || b"_-.".contains(&it))
}

/// Encodes `text` once. It counts as encoded already if it decodes without an error.
fn encoded(text: &str) -> String {
    let is_escape = |after: &str| after.bytes().take(2).filter(u8::is_ascii_hexdigit).count() == 2;
    let decoded = percent_decode_str(text).decode_utf8().ok();
    let decoded = decoded.filter(|_| text.split('%').skip(1).all(is_escape));
    percent_encode(decoded.as_deref().unwrap_or(text).as_bytes(), NON_ALPHANUMERIC).to_string()
}
