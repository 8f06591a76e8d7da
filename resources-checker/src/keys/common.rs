//! Describes the keys that the module `file` reads for most protocols.

use super::description::{Group, Holds, OPTIONS, REQUEST, TOP, key};

/// Every protocol has these keys.
#[rustfmt::skip]
pub(crate) const ALWAYS: Group = Group { heading: "Keys of all types", keys: &[
    key("url", "", "The target. Write IPv6 addresses in brackets, as in `tcp://[fd00::1]:22`.")
        .holds(Holds::Secret).address(),
    key("display_name", "", "The name in the dashboard and in notifications: 1 to 64 characters in any script.")
        .field(TOP, ["text", "Name", ""]),
    key("group", "", "The heading under which the dashboard lists the check, with the same limits.")
        .field(TOP, ["text", "Group", ""]),
    key("enabled", "`true`", "With `false`, the check does not run, and its secrets are not read."),
    key("family", "`\"any\"`", "`\"ipv4\"` or `\"ipv6\"` uses only that address family.")
        .inherited(),
    key("source", "", "The IP address of this host to connect from.")
        .inherited().address(),
] };

/// The keys of a protocol that connects to the host in its URL.
#[rustfmt::skip]
pub(crate) const ATTEMPTS: Group = Group { heading: "Keys of all types", keys: &[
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
    key("address", "", "The IP address to connect to instead of the host's. The host name is still used in `Host` and in TLS.")
        .address(),
] };

#[rustfmt::skip]
pub(crate) const PROXY: Group = Group { heading: "Keys of all types", keys: &[
    key("proxy", "`\"off\"`", "For all types but ping and DNS: the proxy to connect through, as `\"http://user:password@host:3128\"`, `socks5://` or `socks5h://`. `\"off\"` overrides `[default]`.")
        .holds(Holds::Secret).inherited().address()
        .field(REQUEST, ["url", "Proxy", "Such as http://proxy:3128 or socks5h://proxy:1080"]),
] };
