//! Integration tests of the observer, most of them with a real broker or real servers.

mod at_least_once;
mod checks;
mod deleted_stream;
mod delivery;
mod events;
mod hostile;
mod kill;
mod links;
mod lost_state;
mod notifications;
mod observer;
mod permissions;
mod presets;
mod program;
mod receivers;
mod refused_rejection;
mod service_permissions;
mod started;
mod terminator;
mod tls;
mod traces;
mod watched;
