//! Tests `resources-core` through its public API.
#![expect(clippy::unwrap_used, reason = "a test fails where a precondition does")]

mod any_bytes;
mod bus_suite;
mod contract_golden;
mod copies;
mod deployment;
mod frame_proxy;
mod inspect;
mod large_messages;
mod link;
mod logins;
mod manual;
mod measures_queue;
mod nats;
mod other_brokers;
mod refusals;
mod tls;
