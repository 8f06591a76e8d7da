//! The observer around a real broker.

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
mod presets;
mod program;
mod receivers;
mod refused_rejection;
mod rights;
mod service_rights;
mod started;
mod terminator;
mod tls;
mod traces;
mod watched;
