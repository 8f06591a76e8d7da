//! Defines the flags for a program's own metrics and spans, and starts what they ask for.

use std::ffi::OsStr;
use std::net::SocketAddr;

use clap::Args;
use clap::builder::TypedValueParser;
use clap::error::ErrorKind;
use url::Url;

use super::export::Exporter;
use super::{Exchanges, Telemetry, TelemetryError, listen};
use resources_model::text::{clean, parse_listen_address, parse_percentage};

/// OpenTelemetry's standard environment variable for the endpoint. Our own setting takes
/// precedence.
const STANDARD_ENDPOINT: &str = "OTEL_EXPORTER_OTLP_ENDPOINT";

/// The default share of new traces that are recorded. Each sample of a host begins a trace, so at
/// one sample a second, about one trace in two minutes is recorded.
const SAMPLING_RATIO: f64 = 0.01;

/// What this program reports about itself, and where.
#[derive(Debug, Clone, Default, Args)]
#[command(next_help_heading = "Telemetry")]
pub struct TelemetryArgs {
    /// Serve this program's own Prometheus metrics at `http://ADDRESS:PORT/metrics` [default: off]
    ///
    /// Port 0 picks a free port, which is logged. The endpoint has no authentication, and exposes
    /// nothing about monitored hosts.
    #[arg(
        long,
        value_name = "ADDRESS:PORT",
        env = "RESOURCES_METRICS_LISTEN",
        value_parser = parse_address
    )]
    pub metrics_listen: Option<SocketAddr>,

    /// Send traces to this OpenTelemetry collector over OTLP/HTTP with protobuf, such as
    /// `http://localhost:4318`; `/v1/traces` is appended [default: OTEL_EXPORTER_OTLP_ENDPOINT, or
    /// off]
    #[arg(
        long,
        value_name = "URL",
        env = "RESOURCES_OTLP_ENDPOINT",
        hide_env_values = true,
        value_parser = EndpointParser
    )]
    pub otlp_endpoint: Option<Url>,

    /// The fraction of new traces to sample, 0–1 [default: 0.01]
    ///
    /// Traces start at trackers; every other service follows the tracker's decision.
    #[arg(long, value_name = "RATIO", env = "RESOURCES_OTLP_SAMPLING_RATIO", value_parser = parse_ratio)]
    pub otlp_sampling_ratio: Option<f64>,
}

impl TelemetryArgs {
    /// Starts serving metrics and exporting spans, if the settings ask for them. Call it once per
    /// process, inside the Tokio runtime.
    ///
    /// # Errors
    /// If the listen address for metrics cannot be bound, or the OTLP endpoint cannot be used.
    pub fn start(
        &self,
        program: &'static str,
        exchanges: impl Into<Exchanges>,
    ) -> Result<Telemetry, TelemetryError> {
        let listener = self.metrics_listen.map(listen::listen).transpose()?;
        if let Some(endpoint) = self.endpoint()? {
            let ratio = self.sampling_ratio();
            Exporter::new(program, &endpoint, ratio, exchanges.into())?.start(&endpoint)?;
        }
        Ok(Telemetry { _listener: listener })
    }

    /// The collector's URL, if spans are exported.
    fn endpoint(&self) -> Result<Option<Url>, TelemetryError> {
        if let Some(endpoint) = &self.otlp_endpoint {
            return Ok(Some(endpoint.clone()));
        }
        match std::env::var(STANDARD_ENDPOINT).as_deref().map(clean) {
            Ok(text) if !text.is_empty() => parse_standard(text).map(Some),
            _ => Ok(None),
        }
    }

    fn sampling_ratio(&self) -> f64 {
        self.otlp_sampling_ratio.unwrap_or(SAMPLING_RATIO)
    }
}

fn parse_address(text: &str) -> Result<SocketAddr, String> {
    parse_listen_address(text, 9464)
}

/// Parses `--otlp-endpoint`. With a plain function as the parser, clap would quote an invalid
/// value, which may contain a password.
#[derive(Debug, Clone)]
struct EndpointParser;

impl TypedValueParser for EndpointParser {
    type Value = Url;

    fn parse_ref(
        &self,
        _: &clap::Command,
        _: Option<&clap::Arg>,
        value: &OsStr,
    ) -> Result<Url, clap::Error> {
        parse_endpoint(&value.to_string_lossy()).map_err(|reason| {
            clap::Error::raw(ErrorKind::ValueValidation, format!("--otlp-endpoint: {reason}\n"))
        })
    }
}

fn parse_endpoint(text: &str) -> Result<Url, String> {
    let url = Url::parse(text).ok().filter(|url| {
        // Reject a URL whose password contains `/`, `?` or `#`. The parser ends the host there, so
        // the rest of the password would be logged as part of the path.
        let is_whole =
            url.query().is_none() && url.fragment().is_none() && !url.path().contains('@');
        matches!(url.scheme(), "http" | "https") && url.has_host() && is_whole
    });
    url.ok_or_else(|| {
        "write http:// or https://, host and port of a collector, such as http://localhost:4318; \
         in a password write '/' as %2f, '?' as %3f and '#' as %23"
            .to_owned()
    })
}

/// Parses the standard environment variable. The error does not quote it, as it may contain a
/// password.
fn parse_standard(text: &str) -> Result<Url, TelemetryError> {
    parse_endpoint(text)
        .map_err(|reason| TelemetryError::Settings(format!("{STANDARD_ENDPOINT}: {reason}")))
}

fn parse_ratio(text: &str) -> Result<f64, String> {
    let ratio = match text.ends_with('%') {
        true => parse_percentage(text).ok().map(|percentage| percentage / 100.0),
        false => text.parse::<f64>().ok().filter(|ratio| (0.0..=1.0).contains(ratio)),
    };
    ratio.ok_or_else(|| "write a number from 0 (no trace) to 1 (every trace)".to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_endpoint_is_the_url_of_a_collector() {
        for text in ["http://localhost:4318", "https://otel.example.com/", "http://[::1]:4318/x"] {
            assert!(parse_endpoint(text).is_ok(), "{text:?}");
        }
        for text in ["", "localhost:4318", "ftp://a", "http://", "http://a/?b=c"] {
            assert!(
                parse_endpoint(text).unwrap_err().contains("http://localhost:4318"),
                "{text:?}"
            );
        }
    }

    #[test]
    fn errors_never_show_the_password_of_an_endpoint() {
        for text in [
            "anna:secret@collector:4318",
            "http://anna:2024/secret@collector:4318",
            "http://anna:2024?secret@collector:4318",
            "http://anna:2024#secret@collector:4318",
            "http://collector:4318/\nhttp://anna:secret@collector:4318",
        ] {
            let error = parse_standard(text).unwrap_err().to_string();
            assert!(error.contains(STANDARD_ENDPOINT) && !error.contains("secret"), "{error}");
        }
    }

    #[test]
    fn a_ratio_is_from_0_to_1() {
        assert_eq!((parse_ratio("0"), parse_ratio("0.25")), (Ok(0.0), Ok(0.25)));
        for text in ["", "x", "-0.1", "1.1", "nan", "inf"] {
            assert!(parse_ratio(text).is_err(), "{text:?}");
        }
    }
}
