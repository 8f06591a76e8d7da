//! Lists the *presets*: the channel types for well-known services. Each has a module that is named
//! like its `type`. `build.rs` reads the `mod` lines below, and generates `ALL` from them.

mod alertmanager;
mod discord;
mod gotify;
mod jsm;
mod matrix;
mod mattermost;
mod ntfy;
mod opsgenie;
mod pagerduty;
mod pushover;
mod slack;
mod teams;
mod telegram;

use super::copied::Token;
#[cfg(test)]
use super::form::{Field, Form};
use super::priority::Scale;
use super::request::{MaxLength, Request, RequestInput, is_critical, join_path, with_link};
use super::service::{Service, ServiceSpec};
use crate::notifications::sender::Retry::{Later, Never, WithFewerAlerts};

macro_rules! register {
    ($($name:ident)*) => {
        pub(super) static ALL: &[(&str, ServiceSpec)] = &[$((stringify!($name), $name::SPEC)),*];
        #[cfg(test)]
        pub(super) static FORMS: &[fn() -> Form] = &[$($name::form),*];
    };
}

include!(concat!(env!("OUT_DIR"), "/presets.rs"));
