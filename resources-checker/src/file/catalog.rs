//! Describes every key of a check in one place.
//!
//! The parser, the restrictions on the dashboard, the dashboard's form and the tables in the
//! reference are all derived from [`GROUPS`]. `make reference` writes the form and the tables.

use super::target::Scheme::{self, Dns, Http, Https, Ping, Tcp, Tls};

/// A group of keys that share a heading in the reference.
#[cfg_attr(not(test), expect(dead_code, reason = "the tests write the reference"))]
pub(super) struct Group {
    heading: &'static str,
    schemes: &'static [Scheme],
    keys: &'static [Key],
}

#[derive(Clone, Copy)]
#[cfg_attr(not(test), expect(dead_code, reason = "the tests write the form and the reference"))]
pub(super) struct Key {
    pub(super) name: &'static str,
    pub(super) holds: Holds,
    /// Whether `[default]` can set the key.
    pub(super) is_inherited: bool,
    /// Whether the key decides where secrets are sent, or who can read them. The dashboard asks for
    /// a check's secrets again when such a key changes.
    pub(super) is_address: bool,
    /// Restricts the key to fewer schemes than its group.
    only: Option<&'static [Scheme]>,
    /// The default, in Markdown. If this text starts with a value in backticks, the dashboard's
    /// form uses that value as the field's placeholder.
    default: &'static str,
    meaning: &'static str,
    field: Option<Field>,
}

/// The type of a key's value, as far as code other than the key's parser needs to know it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Holds {
    Plain,
    Secret,
    /// A table of secrets.
    Secrets,
    /// A file path, which the dashboard may not set.
    File,
}

/// A field of the dashboard's form. `static/src/lib/checks/fields.ts` explains sections and inputs.
#[derive(Clone, Copy)]
#[cfg_attr(not(test), expect(dead_code, reason = "the tests write the form"))]
struct Field {
    section: &'static str,
    input: &'static str,
    label: &'static str,
    hint: &'static str,
}

const fn key(name: &'static str, default: &'static str, meaning: &'static str) -> Key {
    let (holds, is_inherited, is_address) = (Holds::Plain, false, false);
    Key { name, holds, is_inherited, is_address, only: None, default, meaning, field: None }
}

impl Key {
    const fn holds(self, holds: Holds) -> Self {
        Self { holds, ..self }
    }

    const fn inherited(self) -> Self {
        Self { is_inherited: true, ..self }
    }

    const fn address(self) -> Self {
        Self { is_address: true, ..self }
    }

    const fn only(self, schemes: &'static [Scheme]) -> Self {
        Self { only: Some(schemes), ..self }
    }

    const fn field(self, section: &'static str, [input, label, hint]: [&'static str; 3]) -> Self {
        Self { field: Some(Field { section, input, label, hint }), ..self }
    }

    pub(super) const fn is_secret(&self) -> bool {
        matches!(self.holds, Holds::Secret | Holds::Secrets)
    }
}

/// Yields every key, with the schemes to which it applies.
pub(super) fn all() -> impl Iterator<Item = (&'static Key, &'static [Scheme])> {
    let of = |group: &'static Group| {
        group.keys.iter().map(|key| (key, key.only.unwrap_or(group.schemes)))
    };
    GROUPS.iter().flat_map(of)
}

pub(super) fn find(name: &str) -> Option<&'static Key> {
    all().map(|(key, _)| key).find(|key| key.name == name)
}

const TOP: &str = "top";
const OPTIONS: &str = "options";
const REQUEST: &str = "request";

// Keep each key compact. rustfmt would spread one over eight lines.
#[rustfmt::skip]
const GROUPS: &[Group] = &[
    Group { heading: "Keys of all types", schemes: &Scheme::ALL, keys: &[
        key("url", "", "The target. Write IPv6 addresses in brackets, as in `tcp://[fd00::1]:22`.")
            .holds(Holds::Secret).address(),
        key("display_name", "", "The name in the dashboard and in notifications: 1 to 64 characters in any script.")
            .field(TOP, ["text", "Name", ""]),
        key("group", "", "The heading under which the dashboard lists the check, with the same limits.")
            .field(TOP, ["text", "Group", ""]),
        key("every", "`\"30s\"`", "The interval between two attempts, from `1s` to `24h`.")
            .inherited().field(OPTIONS, ["text", "Interval", ""]),
        key("timeout", "`\"10s\"`, at most `every`", "The deadline of one attempt, including lookups and redirects, up to `5m`.")
            .inherited().field(OPTIONS, ["text", "Timeout", ""]),
        key("slow", "`\"off\"`", "The response time above which a passing check is [slow](#slow-checks), such as `\"500ms\"`.")
            .inherited().field(OPTIONS, ["text", "Slow response threshold", "Such as 500ms. A slow check is still up."]),
        key("failures", "`1`", "How many [failures in a row](#failures-before-an-alert) raise the alert, up to 100.")
            .inherited().field(OPTIONS, ["text", "Failures before an alert", "In a row, one per interval."]),
        key("retry", "`\"3s\"`, at most `every`", "The time within which a first failure is confirmed. With `\"off\"`, it counts immediately.")
            .inherited(),
        key("enabled", "`true`", "With `false`, the check does not run, and its secrets are not read."),
        key("address", "", "The IP address to connect to instead of the host's. The host name is still used in `Host` and in TLS.")
            .address(),
        key("family", "`\"any\"`", "`\"ipv4\"` or `\"ipv6\"` uses only that address family.")
            .inherited(),
        key("source", "", "The IP address of this host to connect from.")
            .inherited().address(),
        key("proxy", "`\"off\"`", "For HTTP, HTTPS, TCP and TLS: the proxy to connect through, as `\"http://user:password@host:3128\"`, `socks5://` or `socks5h://`. `\"off\"` overrides `[default]`.")
            .only(&[Http, Https, Tcp, Tls]).holds(Holds::Secret).inherited().address()
            .field(REQUEST, ["url", "Proxy", "Such as http://proxy:3128 or socks5h://proxy:1080"]),
    ] },
    Group { heading: "HTTP and HTTPS", schemes: &[Http, Https], keys: &[
        key("method", "`\"GET\"`", "Also `HEAD`, `POST`, `PUT`, `PATCH`, `DELETE`, `OPTIONS`, `TRACE` and `PROPFIND`.")
            .field(REQUEST, ["text", "Method", ""]),
        key("user", "", "The user for basic authentication. Credentials in the `url` work the same way.")
            .field(REQUEST, ["text", "Username", ""]),
        key("password", "", "The user's password.")
            .holds(Holds::Secret).field(REQUEST, ["password", "Password", ""]),
        key("headers", "", "A table such as `{ Accept = \"text/html\", X-Api-Key = { env = \"KEY\" } }`.")
            .holds(Holds::Secrets).field(REQUEST, ["headers", "Headers", "One per line, as Name: value."]),
        key("body", "", "The request body. Also set `method` and the header `Content-Type`.")
            .holds(Holds::Secret).field(REQUEST, ["body", "Request body", ""]),
        key("status", "`\"200-299\"`", "The status codes that pass, such as `204`, `\"2xx\"` or `[200, \"300-399\"]`.")
            .field(OPTIONS, ["list", "Accepted status codes", ""]),
        key("secret_path", "`true`; the dashboard's form sets `false`", "Whether the URL's path is hidden from admins and in downloads.")
            .address(),
        key("redirects", "`20`; `0` if `status` has only 3xx codes", "How many redirects are followed, up to 30. With `0`, the redirect itself is the response."),
        key("json", "", "[Conditions](#json-conditions) on the fields of a JSON body.")
            .field(OPTIONS, ["conditions", "JSON conditions", ""]),
    ] },
    Group { heading: "Keywords in the response", schemes: &[Http, Https, Tcp, Tls], keys: &[
        key("contains", "", "Text that the response must contain. Case matters.")
            .field(OPTIONS, ["keyword", "Response must contain", ""]),
        key("lacks", "", "Text that it must not contain."),
        key("matches", "", "A regular expression in single quotes, such as `'(?i)version \\d+'`. Character classes and `(?i)` cover only ASCII."),
        key("max_body", "`\"1MiB\"`", "How much of the response is read, up to `64MiB`. Of an audio, video or event stream that is not searched, only the first bytes are."),
        key("send", "", "For TCP and TLS only: text to send first, with its line ending, such as `\"PING\\r\\n\"`.")
            .only(&[Tcp, Tls]).holds(Holds::Secret)
            .field(REQUEST, ["escaped", "Text to send first", "Write a line break as \\r\\n."]),
    ] },
    Group { heading: "Certificates", schemes: &[Http, Https, Tls], keys: &[
        key("certificate_days", "", "Raises the [certificate alert](#certificate-expiry) when fewer days are left, up to 3650. `\"off\"` overrides `[default]`.")
            .inherited().field(OPTIONS, ["text", "Certificate alert (days left)", "By default, at 10 % of its lifetime."]),
        key("authority", "", "A PEM file with certificates to trust in addition to the system's: a CA, or the server's own certificate.")
            .holds(Holds::File).inherited(),
        key("verify", "`true`", "`false` accepts any certificate. Secrets then go to any server that responds.")
            .address().field(REQUEST, ["switch", "Verify the certificate", ""]),
        key("server_name", "the host", "The name that is sent in the handshake (SNI), and expected in the certificate.")
            .address(),
        key("client_certificate", "", "A PEM file with the certificate that the checker presents, followed by its intermediate certificates.")
            .holds(Holds::File),
        key("client_key", "the file of `client_certificate`", "A PEM file with the private key of that certificate, without a passphrase.")
            .holds(Holds::File),
        key("starttls", "", "For `tls://` only: `\"smtp\"`, `\"imap\"` or `\"pop3\"` begins in plain text, and then switches to TLS. The `url` needs a port.")
            .only(&[Tls]).field(OPTIONS, ["choice", "STARTTLS", "For mail ports that begin in plain text, such as 25, 587, 143 and 110."]),
    ] },
    Group { heading: "Ping", schemes: &[Ping], keys: &[
        key("count", "`3`", "The number of pings in one attempt, up to 20. They are at most 200 ms apart."),
    ] },
    Group { heading: "DNS", schemes: &[Dns], keys: &[
        key("type", "`\"A\"`", "Also `AAAA`, `CAA`, `CNAME`, `MX`, `NS`, `PTR`, `SOA`, `SRV` and `TXT`. `dns://server/10.0.0.1` queries the `PTR` of that address.")
            .field(OPTIONS, ["text", "Record type", ""]),
        key("answers", "at least one record", "All records of the type, in any order, as `dig +short` shows them, such as `[\"10 mail.example.com\"]`. `[]` expects none.")
            .field(OPTIONS, ["lines", "Expected records", "One per line. Leave this empty to accept any record."]),
        key("rcode", "`\"NOERROR\"`", "The expected response code; also `NXDOMAIN`, `SERVFAIL`, `REFUSED`, `FORMERR` and `NOTIMP`."),
    ] },
];

#[cfg(test)]
mod tests;
