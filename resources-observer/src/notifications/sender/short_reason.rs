//! Why a notification was not sent, in our own words only.
//!
//! An admin of the page chooses where the hub calls. With text from the answers, the page would be a
//! way to read every server that the hub reaches.

use reqwest::StatusCode;

use super::SendError;

impl SendError {
    /// The status and a remedy, without any text of the answer or of a certificate.
    pub(in crate::notifications) fn short_reason(&self) -> String {
        if let Some(status) = self.class.strip_prefix("http_").and_then(|it| it.parse().ok()) {
            return of_http(status);
        }
        if let Some(code) = self.class.strip_prefix("smtp_") {
            let remedy = "check the sender, the recipients and the credentials";
            return format!("the mail server responded {code}; {remedy}");
        }
        let cause = self.cause.to_lowercase();
        let has = |words: &[&str]| words.iter().any(|word| cause.contains(word));
        let reason = match &*self.class {
            "timeout" => "the server did not respond in time; check the address and the port",
            "redirect" => "the server responded with a redirect; use the address that it leads to",
            "web_page" => "the server responded with a web page; check the address",
            "login" => "the server refused the credentials; check user and password",
            "template" => "the template failed; correct it",
            "length" => "the notification is too long",
            "broken" => "the connection broke, or the response is no HTTP; check the address",
            _ if has(&["certificate"]) => {
                "the hub does not trust the server's certificate; check the name in the address"
            }
            _ if self.class == "tls" || has(&["tls", "corrupt message"]) => {
                "TLS failed; check that the server has it on this port"
            }
            _ if has(&["lookup", "dns"]) => "the server's name is not known; check the address",
            _ if has(&["refused"]) => "the connection was refused; check the address and the port",
            _ => "the hub cannot connect to the server; check the address and the port",
        };
        reason.to_owned()
    }
}

fn of_http(status: u16) -> String {
    let remedy = match status {
        401 | 403 => "check the token or key",
        404 | 405 | 410 => "check the address",
        408 | 429 | 500.. => "try again later",
        _ => "check the settings",
    };
    let name = StatusCode::from_u16(status).ok().and_then(|status| status.canonical_reason());
    let name = name.map(|name| format!(" {name}")).unwrap_or_default();
    format!("the server responded {status}{name}; {remedy}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_short_reason_has_the_status_and_no_text_of_the_answer() {
        for (class, cause, expected) in [
            ("http_401", "answered 401: PRIVATE", "responded 401 Unauthorized; check the token"),
            ("smtp_554", "554 PRIVATE", "responded 554;"),
            ("login", "535 PRIVATE", "refused the credentials"),
            ("connect", "certificate is only valid for PRIVATE", "does not trust"),
            ("connect", "response error: PRIVATE", "cannot connect"),
            ("new", "PRIVATE", "cannot connect"),
        ] {
            let reason = SendError::temporary(class, cause).short_reason();
            assert!(reason.contains(expected) && !reason.contains("PRIVATE"), "{reason}");
        }
    }
}
