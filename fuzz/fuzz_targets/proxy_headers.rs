//! Fuzzes the headers in which a reverse proxy names the client. The address that the proxy appends
//! must win over anything that the client has sent.
#![no_main]

use libfuzzer_sys::fuzz_target;
use resources_web::fuzz::proxy_headers;

fuzz_target!(|sent: &[u8]| {
    for (name, appended) in [
        ("x-forwarded-for", ", 192.0.2.7"),
        ("forwarded", ", for=192.0.2.7"),
        ("x-real-ip", ", 192.0.2.7"),
    ] {
        let _read = proxy_headers(&[(name, sent), ("x-forwarded-proto", sent)]);
        let line = [sent, appended.as_bytes()].concat();
        if let Some((client, _)) = proxy_headers(&[(name, line.as_slice())]) {
            assert_eq!(client.to_string(), "192.0.2.7", "a client cannot choose its address");
        }
    }
});
