//! Fuzzes the filter that bounds the messages in the frames from RabbitMQ.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| resources_core::fuzz::amqp_frames(bytes));
