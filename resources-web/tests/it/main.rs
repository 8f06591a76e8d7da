//! Integration tests of the web server, with a real socket, an in-process bus and real clients.
#![expect(clippy::unwrap_used, reason = "a test whose setup fails has failed")]

mod alerts;
mod any_frames;
mod api;
mod archive;
mod assets;
mod broker;
mod check_import;
// This module is included by its path. To turn on the feature `test-support`, this crate would have
// to depend on itself, and Cargo would build it a second time for the unit tests.
#[path = "../../src/client.rs"]
pub mod client;
mod custom_metrics;
mod dashboard;
mod feed;
mod forecasts;
mod handover;
mod history;
mod lists;
mod live;
mod metrics;
mod openapi;
mod program;
mod proxy;
mod recording;
mod relay;
mod security;
mod spreadsheets;
mod status_page;
mod threshold_replay;
mod tls;
mod uptime;
mod users;

use resources_web::protocol;
