//! Parses the URL of a proxy. It may contain a password, so errors never quote it.

use percent_encoding::percent_decode_str;
use resources_model::text::Word;
use resources_service::editing::Hint;
use url::{Host, Position, Url};

use crate::probe::route::{Protocol, Proxy};

const FORMS: &str = "write http://host:port, socks5://host:port, socks5h://host:port or \"off\"";

/// Returns `None` for `off`.
pub(super) fn parse(text: &str) -> Result<Option<Proxy>, String> {
    if Word::of(text) == Some(Word::Off) {
        return Ok(None);
    }
    let invalid =
        || format!("this is not a valid proxy URL; {FORMS}, and %-encode a user and a password");
    let url = Url::parse(text).ok().filter(|_| !text.contains(char::is_control));
    let url = url.filter(|url| matches!(&url[Position::BeforePath..], "" | "/"));
    let url = url.filter(|_| text.contains("://")).ok_or_else(invalid)?;
    let (protocol, usual_port) = match url.scheme() {
        "http" => (Protocol::Http, 80),
        "socks5" => (Protocol::Socks5, 1080),
        "socks5h" => (Protocol::Socks5h, 1080),
        _ => return Err(format!("this type of proxy is not supported; {FORMS}")),
    };
    let host = Host::parse(url.host_str().unwrap_or_default()).map_err(|_| invalid())?;
    let port = Some(url.port().unwrap_or(usual_port)).filter(|it| *it != 0).ok_or_else(invalid)?;
    let [user, password] = [url.username(), url.password().unwrap_or_default()]
        .map(|part| percent_decode_str(part).collect::<Box<[u8]>>());
    if protocol != Protocol::Http && user.len().max(password.len()) > 255 {
        return Err("SOCKS allows 255 bytes for a user and for a password; shorten them".to_owned());
    }
    let credentials = (!user.is_empty() || !password.is_empty()).then_some((user, password));
    Ok(Some(Proxy { protocol, host, port, credentials }))
}

/// Replaces the credentials in `text` with `…`. Returns `None` if the URL is invalid.
pub(super) fn hint(text: &str) -> Option<Hint> {
    parse(text).ok()?;
    Some(match text.split_once("://").zip(text.rsplit_once('@')) {
        Some(((scheme, _), (_, server))) => {
            Hint { text: format!("{scheme}://…@{server}"), is_masked: true }
        }
        None => Hint { text: text.to_owned(), is_masked: false },
    })
}
