//! Tests the program as its users see it: all services in one process, and the commands with a real
//! broker.

mod api;
mod audit;
#[cfg(target_os = "linux")]
mod bad_days;
#[cfg(unix)]
mod check_import;
mod doctor;
#[cfg(unix)]
mod documented;
#[cfg(unix)]
mod features;
mod host;
mod imports;
mod jobs;
mod observability;
mod pipeline;
#[cfg(unix)]
mod private_files;
mod public_api;
mod rejected;
#[cfg(target_os = "linux")]
mod reload;
mod send_every;
#[cfg(unix)]
mod services;
mod spellings;
mod support;
mod tools;
mod usage;
mod users;
