//! Defines the command-line flags that configure individual collectors.

use std::net::SocketAddr;

use clap::{Args, ValueEnum};
use resources_model::text::{list, parse_size};

use crate::filter::NameFilter;
use crate::loopback;

/// The settings of individual collectors. Each is validated as it is parsed.
#[derive(Debug, Clone, Default, Args)]
pub struct CollectorArgs {
    /// The port, or a loopback address, of the NUT server `upsd` on this host [default: 3493, if
    /// /run/nut exists]
    #[arg(long, value_name = "PORT", env = "RESOURCES_NUT_ADDRESS", value_parser = nut_address)]
    pub(crate) nut_address: Option<SocketAddr>,

    /// The monthly traffic quota, such as `20TB` or `500GiB`; exceeding it raises an alert
    /// [default: none]
    #[arg(long, value_name = "SIZE", env = "RESOURCES_TRAFFIC_QUOTA", value_parser = quota)]
    pub(crate) traffic_quota: Option<u64>,

    /// The traffic that counts towards the quota: `total`, `transmitted`, `received`, or the
    /// `larger` of the two.
    #[arg(
        long,
        value_name = "DIRECTION",
        env = "RESOURCES_TRAFFIC_DIRECTION",
        default_value = "total",
        ignore_case = true
    )]
    pub(crate) traffic_direction: Direction,

    /// The day of the month, 1–31, on which the traffic count resets at 00:00 UTC. Shorter months
    /// use their last day [default: 1]
    #[arg(long, value_name = "DAY", env = "RESOURCES_TRAFFIC_DAY", value_parser = day)]
    pub(crate) traffic_day: Option<u8>,

    /// The interfaces that count as traffic, as comma-separated globs [default: physical
    /// interfaces]
    #[arg(long, value_name = "GLOB", env = "RESOURCES_TRAFFIC_INTERFACES", value_parser = interfaces)]
    pub(crate) traffic_interfaces: Option<NameFilter>,
}

/// The traffic that a provider bills.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, ValueEnum)]
pub(crate) enum Direction {
    #[default]
    #[value(alias = "both")]
    Total,
    #[value(aliases = ["out", "outgoing"])]
    Transmitted,
    #[value(aliases = ["in", "incoming"])]
    Received,
    Larger,
}

fn nut_address(text: &str) -> Result<SocketAddr, &'static str> {
    loopback::address(text).ok_or(
        "the tracker only queries its own host; write a port such as 3493, or [::1]:3493. To \
         disable this, use --collectors-exclude ups",
    )
}

fn quota(text: &str) -> Result<u64, &'static str> {
    // A small number is almost certainly gigabytes or terabytes with the unit left out.
    let bytes = parse_size(text).ok().filter(|bytes| *bytes >= 1_000_000);
    bytes.ok_or("write at least 1MB, with its unit, such as 20TB or 500GiB")
}

fn day(text: &str) -> Result<u8, &'static str> {
    text.parse().ok().filter(|day| (1..=31).contains(day)).ok_or("write a day from 1 to 31")
}

fn interfaces(text: &str) -> Result<NameFilter, String> {
    let globs: Vec<String> = list(text).into_iter().map(str::to_owned).collect();
    if globs.is_empty() || globs.iter().any(|glob| glob.contains([' ', ';', '/'])) {
        return Err("write comma-separated names such as eth0".to_owned());
    }
    NameFilter::new(&globs, &[]).map_err(|error| error.to_string())
}
