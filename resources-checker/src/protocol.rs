//! Lists the protocols that a check can speak. Each has one file with its [`ProtocolSpec`], its
//! keys and its client.

mod database;
pub(crate) mod dns;
pub(crate) mod domain;
pub(crate) mod http;
pub(crate) mod mysql;
pub(crate) mod ping;
pub(crate) mod postgres;
pub(crate) mod redis;
pub(crate) mod spec;
pub(crate) mod tcp;

use self::spec::ProtocolSpec;

/// In the order of the dashboard's form and the reference.
pub(crate) const PROTOCOLS: &[ProtocolSpec] = &[
    http::SPEC,
    tcp::TLS_SPEC,
    tcp::SPEC,
    ping::SPEC,
    dns::SPEC,
    postgres::SPEC,
    mysql::SPEC,
    redis::SPEC,
    domain::SPEC,
];

/// The form of each protocol's URL, as a list for help texts and errors.
pub fn url_forms() -> String {
    PROTOCOLS.iter().map(|it| it.form).collect::<Vec<_>>().join(", ")
}
