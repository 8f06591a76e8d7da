//! Fuzzes parsing the path, the query and the body of a job's ping.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|sent: (&str, &str, &[u8])| resources_web::fuzz::ping(sent.0, sent.1, sent.2));
