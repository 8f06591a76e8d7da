use super::super::findings::Status;
use super::*;

#[test]
fn the_endpoint_of_the_server_follows_the_settings_of_its_unit() {
    let endpoint = |variables: &str| {
        let shown = format!("LoadState=loaded\nEnvironment={variables}");
        let unit = Unit::from_properties("resources-web.service", &shown).unwrap().unwrap();
        let Endpoint { scheme, listen, path } = Endpoint::of(&unit).unwrap();
        format!("{scheme}://{listen}{path}")
    };
    assert_eq!(endpoint(""), "http://127.0.0.1:8888/");
    let set =
        "RESOURCES_LISTEN=0.0.0.0:443 RESOURCES_BASE_PATH=/monitor RESOURCES_TLS_CERTIFICATE=/c";
    assert_eq!(endpoint(set), "https://0.0.0.0:443/monitor/");
}

#[test]
fn a_server_that_needs_a_user_and_has_none_is_reported() {
    for (fields, status) in [
        (r#""state":"off""#, Status::Ok),
        (r#""state":"needed""#, Status::Ok),
        (r#""state":"no_users""#, Status::Wrong),
    ] {
        let login = format!(r#"{{{fields},"can_sign_out":false,"can_sign_out_everywhere":false}}"#);
        let mut findings = Findings::default();
        report_sign_in(&serde_json::from_str(&login).unwrap(), &mut findings);
        assert_eq!(findings.all()[0].status, status, "{fields}");
    }
}

fn unavailable(code: Option<ApiErrorCode>, text: &str) -> ApiError {
    let url = parse_base("http://localhost/").unwrap();
    ApiError::Status { url, status: StatusCode::SERVICE_UNAVAILABLE, code, text: text.to_owned() }
}

#[test]
fn an_unusable_users_file_is_recognised_by_its_code() {
    let reworded = unavailable(Some(ApiErrorCode::UsersFileUnusable), "accounts are lost");
    assert!(is_users_file_unusable(&reworded));
    let other = unavailable(Some(ApiErrorCode::HistoryOff), "the users file is damaged");
    assert!(!is_users_file_unusable(&other));
}

#[test]
fn an_unusable_users_file_of_an_older_server_is_recognised_by_its_message() {
    for (text, expected) in [
        ("the users file is damaged, so nobody can sign in; run `sudo resources repair`", true),
        ("the users file cannot be used; the server's log says why", true),
        ("nothing was saved, as the users file is read-only", false),
        ("Service Unavailable", false),
    ] {
        assert_eq!(is_users_file_unusable(&unavailable(None, text)), expected, "{text}");
    }
}
