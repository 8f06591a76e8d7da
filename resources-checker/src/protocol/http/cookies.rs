//! Keeps cookies for the duration of one attempt, because some sites redirect until their cookie is
//! sent back.

use hyper::HeaderMap;
use hyper::header::{HeaderValue, SET_COOKIE};
use url::Url;

/// Cookies beyond this number are dropped, and so are cookies longer than `MAX_BYTES`.
const MAX_COOKIES: usize = 50;
const MAX_BYTES: usize = 4096;

#[derive(Default)]
pub(crate) struct Cookies(Vec<Cookie>);

struct Cookie {
    name: String,
    value: String,
    domain: String,
    has_subdomains: bool,
    path: String,
    is_secure: bool,
    is_deleted: bool,
}

impl Cookies {
    pub(crate) fn store(&mut self, url: &Url, headers: &HeaderMap) {
        let lines = headers.get_all(SET_COOKIE).iter().filter(|line| line.len() <= MAX_BYTES);
        for new in
            lines.filter_map(|line| Cookie::parse(url, str::from_utf8(line.as_bytes()).ok()?))
        {
            self.0.retain(|it| {
                (&it.name, &it.domain, &it.path) != (&new.name, &new.domain, &new.path)
            });
            if !new.is_deleted && self.0.len() < MAX_COOKIES {
                self.0.push(new);
            }
        }
    }

    pub(crate) const fn count(&self) -> usize {
        self.0.len()
    }

    /// Builds the `Cookie` header for `url` from the check's `configured` cookies and the stored
    /// ones. Returns `None` if no stored cookie applies.
    pub(crate) fn header(
        &self,
        url: &Url,
        configured: Option<&HeaderValue>,
    ) -> Option<HeaderValue> {
        let fitting = self.0.iter().filter(|cookie| cookie.fits(url));
        let pairs: Vec<_> = fitting.map(|it| format!("{}={}", it.name, it.value)).collect();
        if pairs.is_empty() {
            return None;
        }
        let all = configured
            .map(HeaderValue::as_bytes)
            .into_iter()
            .chain(pairs.iter().map(String::as_bytes));
        HeaderValue::from_bytes(&all.collect::<Vec<_>>().join(&b"; "[..])).ok()
    }
}

impl Cookie {
    fn parse(url: &Url, line: &str) -> Option<Self> {
        let mut parts = line.split(';');
        let (name, value) = parts.next()?.split_once('=')?;
        let dir = url.path().rsplit_once('/').map_or("", |(dir, _)| dir);
        let mut cookie = Self {
            name: name.trim().to_owned(),
            value: value.trim().to_owned(),
            domain: url.host_str()?.to_owned(),
            has_subdomains: false,
            path: if dir.is_empty() { "/" } else { dir }.to_owned(),
            is_secure: false,
            is_deleted: false,
        };
        for part in parts {
            let (key, value) = part.split_once('=').unwrap_or((part, ""));
            let value = value.trim();
            match &*key.trim().to_ascii_lowercase() {
                "domain" if !value.is_empty() => {
                    let domain = value.trim_start_matches('.').to_ascii_lowercase();
                    let is_parent = domain.contains('.') && is_below(url, &domain);
                    if !is_parent && url.host_str() != Some(&domain) {
                        return None;
                    }
                    (cookie.domain, cookie.has_subdomains) = (domain, true);
                }
                "path" if value.starts_with('/') => cookie.path = value.to_owned(),
                "secure" => cookie.is_secure = true,
                "max-age" => cookie.is_deleted |= value.parse::<i64>().is_ok_and(|age| age <= 0),
                // An attempt is short, so the only date that matters is 1970, with which servers
                // delete a cookie.
                "expires" => cookie.is_deleted |= value.contains("1970"),
                _ => {}
            }
        }
        Some(cookie)
    }

    fn fits(&self, url: &Url) -> bool {
        let is_host = url.host_str() == Some(&self.domain)
            || (self.has_subdomains && is_below(url, &self.domain));
        let is_path = url.path().strip_prefix(&self.path).is_some_and(|rest| {
            rest.is_empty() || rest.starts_with('/') || self.path.ends_with('/')
        });
        is_host && is_path && (!self.is_secure || url.scheme() == "https")
    }
}

fn is_below(url: &Url, domain: &str) -> bool {
    url.domain().and_then(|host| host.strip_suffix(domain)).is_some_and(|rest| rest.ends_with('.'))
}
