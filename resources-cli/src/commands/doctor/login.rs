//! Checks whether the web server asks for a login.

use resources_web::protocol::{Login, LoginState};
use serde::de::IgnoredAny;

use super::finding::Findings;
use crate::http::ApiClient;

/// Checks whether the web server requires sign-in. Returns `false` if nobody can use the server, in
/// which case its other checks are pointless.
pub(super) async fn check(client: &ApiClient, findings: &mut Findings) -> bool {
    let login = match client.get::<Login>(&["api", "v1", "session"]).await {
        Ok(login) => login,
        Err(error) if error.to_string().contains("the users file") => {
            let words = error.to_string();
            let (cause, remedy) = words.rsplit_once("; ").unwrap_or((&words, "see its log"));
            findings.wrong("sign-in", cause, remedy);
            // Root's local socket works without the users file.
            return client.get::<IgnoredAny>(&["api", "v1", "history"]).await.is_ok();
        }
        // The other checks report a server that does not respond.
        Err(_) => return true,
    };
    judge(&login, findings);
    login.state != LoginState::NoUsers
}

fn judge(login: &Login, findings: &mut Findings) {
    match login.state {
        LoginState::NoUsers => findings.wrong(
            "sign-in",
            "the server requires sign-in but finds no user, so nobody can open the dashboard",
            "its log names the file: correct RESOURCES_USERS, restore the file, or run `resources \
             user add NAME --role admin`",
        ),
        LoginState::Off if login.open_to_others == Some(true) => findings.warning(
            "sign-in",
            "there is no user, so everyone who reaches the server sees every host and can silence \
             alerts; unless editing is off, they can also change thresholds and post notes",
            "run `resources user add NAME --role admin`, or set RESOURCES_LOGIN=optional if that is \
             intended",
        ),
        LoginState::Off => findings.ok("sign-in", "there is no user, so nobody has to sign in"),
        LoginState::On | LoginState::Needed | LoginState::NeedsHttps => {
            findings.ok("sign-in", "everybody has to sign in");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::finding::Status;
    use super::*;

    #[test]
    fn a_server_that_is_open_to_others_or_lost_its_users_is_reported() {
        for (fields, status) in [
            (r#""state":"off""#, Status::Ok),
            (r#""state":"needed""#, Status::Ok),
            (r#""state":"off","open_to_others":true"#, Status::Warning),
            (r#""state":"no_users""#, Status::Wrong),
        ] {
            let login =
                format!(r#"{{{fields},"can_sign_out":false,"can_sign_out_everywhere":false}}"#);
            let mut findings = Findings::default();
            judge(&serde_json::from_str(&login).unwrap(), &mut findings);
            assert_eq!(findings.all()[0].status, status, "{fields}");
        }
    }
}
