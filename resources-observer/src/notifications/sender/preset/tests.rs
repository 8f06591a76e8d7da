use reqwest::StatusCode;
use resources_model::contract::EndReason::{self, *};
use serde_json::{Value, json};
use toml::de::DeTable;

use super::*;
use crate::notifications::sender::Retry;

/// A preset with the URL `path` and `keys`. Required keys that are missing are added.
fn preset(name: &str, path: &str, keys: &str) -> Preset {
    let needed: &[&str] = match name {
        "telegram" => &["token = '1:AA'", "chat = 1"],
        "matrix" => &["token = 'a'", "room = '!a:b'"],
        "gotify" => &["token = 'a'"],
        "pushover" => &["token = 'a'", "user = 'b'"],
        "pagerduty" | "opsgenie" | "jsm" => &["key = 'a'"],
        _ => &[],
    };
    let missing = needed.iter().filter(|line| !keys.contains(line.split('=').next().unwrap()));
    let url =
        if path == "default" { String::new() } else { format!("url = 'https://a.example{path}'") };
    let text = missing.fold(format!("{url}\n{keys}"), |text, line| format!("{text}\n{line}"));
    let table = DeTable::parse(&text).unwrap().into_inner();
    Preset::read(name, Spanned::new(0..0, DeValue::Table(table))).expect(&text).unwrap()
}

fn raised() -> Notification {
    Notification::example("test", 0, None, false)
}

/// The JSON of a request, with its headers as further fields.
fn fields(preset: &Preset, notification: &Notification) -> Value {
    let request = preset.request(notification).unwrap();
    let mut fields = serde_json::from_str(&request.body).unwrap_or(json!({}));
    if let Value::Array(alerts) = &mut fields {
        return alerts.remove(0);
    }
    for (name, value) in request.headers {
        fields[name] = value.into();
    }
    fields
}

fn response(status: u16, headers: &[(&'static str, &str)], body: &str) -> HttpResponse {
    let headers =
        headers.iter().map(|(name, value)| (name.parse().unwrap(), value.parse().unwrap()));
    let status = StatusCode::from_u16(status).unwrap();
    HttpResponse { status, headers: headers.collect(), body: body.to_owned() }
}

fn classified(preset: &Preset, response: HttpResponse) -> Result<Sent, SendError> {
    preset.service.classify(&preset.endpoint, preset.spec.known_errors, response)
}

#[test]
fn a_url_works_as_it_is_copied() {
    let telegram = "/bot1:AA/sendMessage";
    for (name, copied, expected) in [
        (
            "telegram",
            &["", "/bot", "/bot1:AA/", "/bot1:AA/getUpdates", "/bot<token>/sendMessage"][..],
            telegram,
        ),
        ("telegram", &["/bots"], "/bots/bot1:AA/sendMessage"),
        (
            "alertmanager",
            &["/", "/api", "/api/v2", "/api/v2/alerts/", "/api/v1/alerts"],
            "/api/v2/alerts",
        ),
        ("alertmanager", &["/api/prom", "/api/prom/api/v2"], "/api/prom/api/v2/alerts"),
        ("opsgenie", &["/v2", "/v2/alerts", "/v1/json/api"], "/v2/alerts"),
        ("jsm", &["default", "/jsm/ops/integration/v2/alerts"], "/jsm/ops/integration/v2/alerts"),
        ("pagerduty", &["/v2", "/integration/a/enqueue"], "/v2/enqueue"),
        ("pushover", &["/1", "/1/messages.json"], "/1/messages.json"),
        ("gotify", &["/g/", "/g/message"], "/g/message"),
        (
            "matrix",
            &["/_matrix", "/_matrix/client/r0"],
            "/_matrix/client/v3/rooms/!a:b/send/m.room.message/ID",
        ),
        ("ntfy", &["/json", "/json/", "/json/sse"], "/json"),
        (
            "discord",
            &["/api/webhooks/1/a", "/api/webhooks/1/a/slack?wait=false"],
            "/api/webhooks/1/a?wait=true",
        ),
        ("discord", &["/api/webhooks/1/a?thread_id=7"], "/api/webhooks/1/a?thread_id=7&wait=true"),
    ] {
        for path in copied {
            let url = preset(name, path, "").request(&raised()).unwrap().url;
            let sent = url[url::Position::BeforePath..].replace(&*raised().id, "ID");
            assert_eq!(sent, expected, "{name} {path}");
        }
    }
}

#[test]
fn a_token_chat_or_room_works_as_it_is_copied() {
    let path =
        |name, keys| preset(name, "", keys).request(&raised()).unwrap().url.path().to_owned();
    assert_eq!(path("telegram", "token = ' bot1:AA '"), "/bot1:AA/sendMessage");
    assert!(path("matrix", "room = 'https://matrix.to/#/%21r%3Ab?via=b'").contains("/rooms/!r:b/"));
    let login = |name, keys| preset(name, "/t", keys).service.authorization().unwrap();
    assert_eq!(login("ntfy", "token = 'Authorization: Bearer tk_1'"), "Bearer tk_1");
    assert_eq!(login("jsm", "key = 'GenieKey k'"), "GenieKey k");
    for (chat, id) in [
        ("-1007", "-1007"),
        ("@ops", "@ops"),
        ("ops", "@ops"),
        ("https://t.me/ops", "@ops"),
        ("https://t.me/c/123/7", "-100123"),
    ] {
        assert_eq!(
            fields(&preset("telegram", "", &format!("chat = '{chat}'")), &raised())["chat_id"],
            id
        );
    }
}

#[test]
fn a_priority_and_a_topic_reach_the_service() {
    for (name, keys, field, expected) in [
        ("ntfy", "priority = 'Urgent'", "/priority", json!("5")),
        ("gotify", "priority = '10'", "/priority", json!(10)),
        ("pushover", "priority = 'lowest'", "/priority", json!(-2)),
        ("pushover", "priority = 2", "/expire", json!(3_600)),
        ("pagerduty", "priority = 'info'", "/payload/severity", json!("info")),
        ("alertmanager", "priority = 'error'", "/labels/severity", json!("error")),
        ("jsm", "priority = 'P1'", "/priority", json!("P1")),
        ("telegram", "priority = 'low'", "/disable_notification", json!(true)),
        ("telegram", "topic = 7", "/message_thread_id", json!(7)),
        ("discord", "priority = 'low'", "/flags", json!(4_096)),
        ("matrix", "priority = 'low'", "/msgtype", json!("m.notice")),
    ] {
        let fields = fields(&preset(name, "/t", keys), &raised());
        assert_eq!(fields.pointer(field), Some(&expected), "{name} {keys}");
    }
    let priority = |keys, reason| {
        fields(&preset("pushover", "", keys), &Notification::of_ends(&[reason]))["priority"].clone()
    };
    assert_eq!([priority("priority = 2", Recovered), priority("priority = 2", Gone)], [0, 0]);
    assert_eq!(priority("priority = -1", Recovered), -1);
}

#[test]
fn only_recoveries_are_coloured_as_recovered() {
    let colour = "/attachments/0/content/body/0/inlines/0/color";
    for (name, field, good, other) in [
        ("ntfy", "/tags", json!("white_check_mark"), json!("grey_question")),
        // An end never has the priority of an alarm.
        ("ntfy", "/priority", json!("3"), json!("3")),
        ("gotify", "/priority", json!(4), json!(4)),
        ("teams", colour, json!("Good"), json!("Warning")),
    ] {
        let preset = preset(name, "/t", "");
        let of = |ends: &[EndReason]| {
            fields(&preset, &Notification::of_ends(ends)).pointer(field).cloned().unwrap()
        };
        assert_eq!(of(&[Recovered, Recovered]), good);
        for reason in [Replaced, HostRemoved, RuleRemoved, Forgotten, Gone, Unknown] {
            assert_eq!(
                [&of(&[reason]), &of(&[Recovered, reason])],
                [&other; 2],
                "{name} {reason:?}"
            );
        }
    }
}

#[test]
fn only_a_recovery_or_an_act_of_a_person_resolves_an_incident() {
    let (pagerduty, opsgenie) = (preset("pagerduty", "", ""), preset("opsgenie", "", ""));
    for (reasons, resolves) in [
        (&[Recovered, HostRemoved, RuleRemoved][..], true),
        (&[Replaced, Forgotten, Gone, Unknown], false),
    ] {
        for end in reasons.iter().map(|reason| Notification::of_ends(&[*reason])) {
            assert_eq!(
                pagerduty.request(&end).map(|it| it.body.contains("resolve")),
                resolves.then_some(true)
            );
            let url = opsgenie.request(&end).unwrap().url;
            assert!(url.path().ends_with(if resolves { "/close" } else { "/notes" }), "{url}");
        }
    }
}

#[test]
fn an_end_is_in_the_past_of_an_alertmanager_whose_clock_is_behind() {
    let manager = preset("alertmanager", "", "");
    let noon_ms = 12 * 3_600_000;
    let mut end = Notification::example("test", noon_ms, None, false).cleared(None);
    end.clock.now_ms = noon_ms;
    let sent = fields(&manager, &end);
    assert_eq!([&sent["startsAt"], &sent["endsAt"]], ["1970-01-01T11:55:00Z"; 2]);
    assert_eq!(sent["annotations"]["reason"], "recovered");
    let at = |time| response(200, &[("date", &format!("Thu, 01 Jan 1970 {time} GMT"))], "");
    assert!(manager.service.correction(&end, &at("11:59:00")).is_none());
    let again = manager.service.correction(&end, &at("11:00:00")).unwrap();
    assert_eq!(fields(&manager, &again)["endsAt"], "1970-01-01T10:55:00Z");
}

#[test]
fn each_service_gets_its_pause_or_no_retry() {
    let after = |seconds| Retry::After(Duration::from_secs(seconds));
    let teams = "Microsoft Teams endpoint returned HTTP error 429 with ContextId 1";
    for (name, response, expected) in [
        ("pushover", response(500, &[], ""), after(5)),
        ("pushover", response(400, &[], ""), Retry::Never),
        ("pushover", response(429, &[], ""), Retry::Never),
        ("pagerduty", response(503, &[], ""), after(30)),
        ("pagerduty", response(429, &[("retry-after", "90")], ""), after(90)),
        ("discord", response(404, &[], ""), Retry::Never),
        ("slack", response(403, &[], ""), Retry::Never),
        ("slack", response(500, &[], ""), Retry::Later),
        ("ntfy", response(429, &[], ""), after(10)),
        ("ntfy", response(404, &[], ""), Retry::Later),
        ("opsgenie", response(429, &[("x-ratelimit-period-in-sec", "60")], ""), after(60)),
        ("teams", response(200, &[], teams), after(10)),
        ("teams", response(200, &[], &teams.replace("429", "413")), Retry::WithFewerAlerts),
        ("gotify", response(200, &[], "\n<!DOCTYPE html><title>Sign in</title>"), Retry::Later),
    ] {
        let (preset, status) = (preset(name, "/t", ""), response.status);
        let error = classified(&preset, response).unwrap_err();
        assert_eq!(error.retry, expected, "{name} {status}");
    }
    assert_eq!(preset("pushover", "", "").service.with_pause(Retry::Later, None), after(5));
    let discord = preset("discord", "/t", "");
    let used_up =
        response(200, &[("x-ratelimit-remaining", "0"), ("x-ratelimit-reset-after", "1.5")], "");
    let sent = classified(&discord, used_up).unwrap();
    assert_eq!(sent.pause, Some(Duration::from_millis(1_500)));
}

#[test]
fn a_documented_error_gets_its_advice_and_is_not_quoted() {
    use Retry::{Later, Never, WithFewerAlerts};
    let after = |seconds| Retry::After(Duration::from_secs(seconds));
    for (name, status, body, retry, advice) in [
        ("alertmanager", 401, "no org id", Later, "X-Scope-OrgID"),
        ("discord", 404, r#"{"code": 10015, "message": "Words"}"#, Never, "was deleted"),
        ("discord", 400, r#"{"code": 220001}"#, Never, "forum"),
        ("discord", 400, r#"{"code": 200000}"#, WithFewerAlerts, "AutoMod"),
        ("discord", 429, r#"{"retry_after": 2, "id": 10015}"#, after(2), "try again later"),
        ("gotify", 401, r#"{"errorCode": 401}"#, Later, "an application's"),
        ("gotify", 403, "<html>Words</html>", Later, "check the token or key"),
        ("jsm", 422, r#"{"message": "Key format is not valid!"}"#, Later, "check the key"),
        ("matrix", 401, r#"{"errcode": "M_UNKNOWN_TOKEN", "error": "Words"}"#, Later, "/login"),
        ("matrix", 403, r#"{"errcode": "M_FORBIDDEN"}"#, Later, "check room"),
        ("matrix", 429, r#"{"retry_after_ms": 3000}"#, after(3), "try again later"),
        ("matrix", 413, r#"{"errcode": "M_TOO_LARGE"}"#, WithFewerAlerts, "lower list"),
        ("mattermost", 400, r#"{"id": "web.incoming_webhook.general.app_error"}"#, Later, "URL"),
        ("mattermost", 501, r#"{"id": "web.incoming_webhook.general.app_error"}"#, Later, "turn"),
        ("mattermost", 500, r#"{"id": "web.incoming_webhook.general.app_error"}"#, Later, "store"),
        ("gotify", 400, r#"{"errorDescription": "appid is required"}"#, Later, "an application's"),
        ("ntfy", 403, r#"{"code": 40301}"#, Later, "protected"),
        ("ntfy", 429, r#"{"code": 42901}"#, after(10), "try again later"),
        ("ntfy", 429, r#"{"code": 42908}"#, after(600), "used up"),
        ("opsgenie", 403, "{}", Later, "turn the integration on"),
        ("pagerduty", 400, "Invalid routing key", Later, "Events API v2"),
        ("pushover", 400, r#"{"user": "invalid", "status": 0}"#, Never, "user is not"),
        ("pushover", 200, r#"{"token": "invalid", "status": 0}"#, Never, "token is not"),
        ("pushover", 200, r#"{"info": "no active devices to send to"}"#, Later, "no active"),
        ("pushover", 429, "{}", Never, "month"),
        ("slack", 410, "channel_is_archived", Never, "unarchive"),
        ("slack", 200, r#"{"ok": false, "error": "not_authed"}"#, Never, "incoming webhook"),
        ("teams", 400, r#"{"error": {"code": "WorkflowTriggerIsNotEnabled"}}"#, Later, "turn"),
        ("teams", 404, "", Later, "logic.azure.com"),
        ("telegram", 400, r#"{"description": "Bad Request: chat not found"}"#, Later, "/start"),
        ("telegram", 200, r#"{"ok": false, "error_code": 401}"#, Later, "@BotFather"),
        ("telegram", 429, r#"{"parameters": {"retry_after": 7}}"#, after(7), "try again later"),
    ] {
        let error = classified(&preset(name, "/t", ""), response(status, &[], body)).unwrap_err();
        let reason = error.short_reason();
        assert_eq!(error.retry, retry, "{name} {body}");
        assert!(reason.contains(advice) && !reason.contains("Words"), "{name} {body}: {reason}");
    }
    let echo = response(200, &[], r#"{"ok": true, "result": {"text": "chat not found"}}"#);
    assert!(classified(&preset("telegram", "", ""), echo).is_ok());
}

#[test]
fn no_known_error_makes_a_failure_of_the_server_final() {
    for (name, spec) in services::ALL {
        for code in spec.known_errors.iter().flat_map(|(codes, ..)| codes.split('|')) {
            for body in [code.to_owned(), format!(r#"{{"code": {code}}}"#)] {
                let error = classified(&preset(name, "/t", ""), response(503, &[], &body));
                assert!(error.unwrap_err().is_temporary(), "{name}: {body}");
            }
        }
    }
}

#[test]
fn telegram_follows_a_group_that_has_become_a_supergroup() {
    let telegram = preset("telegram", "", "");
    let correction = |body| telegram.service.correction(&raised(), &response(400, &[], body));
    assert!(correction("{}").is_none());
    assert_eq!(fields(&telegram, &raised())["chat_id"], 1);
    let again = correction(r#"{"parameters": {"migrate_to_chat_id": -1001234567890}}"#).unwrap();
    assert_eq!(fields(&telegram, &again)["chat_id"], -1_001_234_567_890_i64);
}

#[test]
fn generated_forms_are_current() {
    use resources_service::editing::Editable as _;

    let presets = services::ALL.iter().zip(services::FORMS);
    let mut forms: Vec<_> =
        presets.map(|((name, kind), form)| (*name, form().with_common_fields(kind))).collect();
    forms.extend([("email", form::Form::of_email()), ("webhook", form::Form::of_webhook())]);
    // The services that are quickest to set up come first.
    forms.sort_by_key(|(name, _)| (*name != "ntfy", *name != "email"));
    let is_secret = |key: &str| crate::rules_file::RulesFile::is_secret(&["reaction", "a", key]);
    let forms: Value =
        forms.into_iter().map(|(name, form)| form.into_json(name, is_secret)).collect();
    let file = "static/src/lib/notifications/services.json";
    resources_service::test_support::generated::keep_current(file, &format!("{forms:#}\n"));
}
