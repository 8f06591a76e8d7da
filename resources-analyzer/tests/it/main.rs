//! Tests the analyzer from outside: over the in-process bus, over RabbitMQ, and as a program.

mod confirms;
mod program;
mod pump;
mod support;
