//! Derives the address at which a new host can reach the hub from the address that the admin's
//! browser used.

use std::net::Ipv6Addr;

use axum::extract::FromRequestParts;
use axum::http::header::HOST;
use axum::http::request::Parts;
use axum::http::uri::Authority;

use crate::access::{ConnectionInfo, Transport};
use crate::base_path::BasePath;
use crate::error::{ApiError, ApiResult};
use crate::protocol::NewInstallCommand;
use crate::security::{is_loopback, single_header};

/// The host and port at which the browser reached the dashboard, and the transport that it used.
#[derive(Debug)]
pub(in crate::api) struct DashboardAddress {
    authority: Authority,
    pub(super) transport: Transport,
}

impl<S: Send + Sync> FromRequestParts<S> for DashboardAddress {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> ApiResult<Self> {
        let in_header =
            || Authority::try_from(single_header(&parts.headers, &HOST)?.as_bytes()).ok();
        let authority = parts.uri.authority().cloned().or_else(in_header);
        // The middleware has already rejected a request without a host.
        let authority = authority.ok_or_else(ApiError::internal)?;
        let transport = parts
            .extensions
            .get::<ConnectionInfo>()
            .map_or(Transport::Plain, |connection| connection.transport);
        Ok(Self { authority, transport })
    }
}

impl DashboardAddress {
    /// The server's name, unless it is a loopback name, which other hosts cannot use.
    pub(super) fn host(&self) -> Option<&str> {
        Some(self.authority.host()).filter(|host| !is_loopback(host))
    }

    /// Returns the dashboard's URL if the new host is to connect through the relay. The hub
    /// validates the URL.
    pub(super) fn via(
        &self,
        request: &NewInstallCommand,
        has_relay: bool,
        base_path: &BasePath,
    ) -> ApiResult<Option<String>> {
        let is_public = self.transport == Transport::Https && self.host().is_some();
        if !request.relay.unwrap_or(has_relay && is_public) {
            return Ok(None);
        }
        if !has_relay {
            let message =
                "the relay of this hub is off; turn it on with `sudo resources setup --relay`";
            return Err(ApiError::bad_request(message).at_field(["relay"]));
        }
        let host = request.address.as_deref().map(str::trim).or(self.host()).ok_or_else(|| {
            let message =
                "other hosts cannot reach this dashboard as localhost; enter the hub's address";
            ApiError::bad_request(message).at_field(["address"])
        })?;
        let host =
            host.parse::<Ipv6Addr>().map_or_else(|_| host.to_owned(), |it| format!("[{it}]"));
        let port = self.authority.port_u16().map(|port| format!(":{port}")).unwrap_or_default();
        Ok(Some(format!("https://{host}{port}{base_path}")))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn via(
        address: &str,
        transport: Transport,
        request: Value,
        has_relay: bool,
    ) -> Result<Option<String>, ()> {
        let address = DashboardAddress { authority: address.parse().unwrap(), transport };
        let base = BasePath::parse("/monitor").unwrap();
        address.via(&serde_json::from_value(request).unwrap(), has_relay, &base).map_err(drop)
    }

    #[test]
    fn the_relay_is_used_where_it_is_on_and_the_dashboard_has_a_public_name() {
        let url = |text: &str| Ok(Some(text.to_owned()));
        assert_eq!(
            via("hub:8888", Transport::Https, json!({}), true),
            url("https://hub:8888/monitor/")
        );
        assert_eq!(via("hub", Transport::Https, json!({"relay": false}), true), Ok(None));
        assert_eq!(via("hub", Transport::Https, json!({}), false), Ok(None));
        assert_eq!(via("localhost", Transport::Https, json!({}), true), Ok(None));
        let corrected = json!({"relay": true, "address": "2001:db8::1"});
        assert_eq!(
            via("localhost:1", Transport::Local, corrected, true),
            url("https://[2001:db8::1]:1/monitor/")
        );
        assert_eq!(via("localhost", Transport::Local, json!({"relay": true}), true), Err(()));
        assert_eq!(via("hub", Transport::Https, json!({"relay": true}), false), Err(()));
    }
}
