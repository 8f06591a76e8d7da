//! Fuzzes the checker's clients for PostgreSQL, MySQL and Redis.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| resources_checker::fuzz::database_response(bytes));
