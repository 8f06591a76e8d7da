use super::*;
use crate::notifications::Channels;
use crate::notifications::notification::Notification;
use resources_rules::filter::{ALERT, FieldType};

const EXAMPLE: &str = include_str!("../../../rules.example.toml");

fn parse(text: &str) -> Channels {
    Channels::parse("r.toml", text).expect(text)
}

/// The example file, with all lines that begin with `#:` uncommented.
fn uncommented() -> String {
    let dir = std::env::temp_dir().join(format!("resources-example-{}", std::process::id()));
    std::fs::create_dir_all(&dir).unwrap();
    let file = dir.join("secret");
    std::fs::write(&file, "s3cret").unwrap();
    let text: Vec<&str> =
        EXAMPLE.lines().map(|line| line.strip_prefix("#: ").unwrap_or(line)).collect();
    let text = text.join("\n").replace("#:\n", "\n");
    // The sources of secrets in the example do not exist here.
    let secret = format!("{{ file = {file:?} }}");
    let url = dir.join("url");
    std::fs::write(&url, "https://chat.example.com/hook").unwrap();
    text.replace("{ env = \"CHAT_URL\" }", &format!("{{ file = {url:?} }}"))
        .replace("/usr/local/bin/page", "/bin/true")
        .replace("{ env = \"HOOK_SECRET\" }", &secret)
        .replace("{ env = \"SMTP_PASSWORD\" }", &secret)
}

#[test]
fn tz_sets_the_zone_of_texts_but_not_of_summaries() {
    let zones = |text: &str, tz: &str| {
        let config = Config { process_zone: zone_in(tz), ..super::parse("r.toml", text).unwrap() };
        [config.zone_of_texts(), config.zone].map(|zone| zone.map(|it| it.name).unwrap_or_default())
    };
    for tz in ["Asia/Tokyo", ":Asia/Tokyo", ":/usr/share/zoneinfo/Asia/Tokyo"] {
        assert_eq!(zones("", tz), ["Asia/Tokyo", ""].map(Box::from), "{tz}");
        assert_eq!(zones("time_zone = 'UTC'", tz), ["UTC", "UTC"].map(Box::from));
    }
    for tz in ["", "UTC", "Etc/UTC", "UTC+2", "Mars"] {
        assert_eq!(zone_in(tz), None, "{tz}");
    }
}

#[test]
fn every_part_of_the_example_file_is_valid() {
    assert!(parse(EXAMPLE).0.channels.is_empty());
    let text = uncommented();
    resources_rules::Rules::parse("example", &text).unwrap();
    let example = parse(&text);
    let types: Vec<_> = example.0.channels.iter().map(|one| one.sender.target()).collect();
    assert_eq!(types.len(), 6, "{types:?}");
    assert!(example.0.routes.len() >= 3);
    let explained = example.explain();
    assert!(explained.contains("webhook at https://chat.example.com"), "{explained}");
    assert!(!explained.contains("/hook"), "{explained}");
    assert!(!format!("{example:?}").contains("s3cret"));
    let explained = example.explain_host(&"db-1".parse().unwrap());
    assert!(explained.contains("silent"), "{explained}");
}

#[test]
fn an_error_is_reported_with_its_file_and_line_and_what_is_allowed() {
    let log = "[reaction.log]\ntype = \"log\"\n";
    let hook = "[reaction.hook]\ntype = \"webhook\"\nurl = \"https://a.example\"\n";
    let mail = "[reaction.mail]\ntype = \"email\"\nserver = \"smtp.example.com\"\nfrom = \"a@b.c\"\n\
                to = [\"a@b.c\"]\n";
    let run = "[reaction.run]\ntype = \"exec\"\n";
    let oauth = "oauth.client_id = 'a'\noauth.client_secret = 'b'\noauth.token_url = ";
    let preset = "[reaction.p]\ntype = ";
    let publish = "[reaction.p]\ntype = \"publish\"\n";
    for (text, line, wanted) in [
        ("[reaction.x]\nurl = 1".to_owned(), 1, "\"webhook\", \"exec\""),
        ("[reaction.x]\ntype = \"pager\"".to_owned(), 2, "\"email\", \"publish\" or \"log\""),
        ("[reaction.\"a b\"]\ntype = \"log\"".to_owned(), 1, "letters, digits"),
        ("reaction = 5".to_owned(), 1, "[reaction.NAME]"),
        ("[reaction]\ntype = \"log\"".to_owned(), 2, "[reaction.NAME]"),
        (format!("{log}colour = 1"), 3, "every notification channel takes `rate`"),
        (format!("{log}rate = \"often\""), 3, "\"20/min\""),
        (format!("{log}rate = \"0/min\""), 3, "1 to 1000"),
        (format!("{log}retry_for = \"long\""), 3, "500ms"),
        (format!("{log}parallel = 0"), 3, "1 to 64"),
        (format!("{log}list = 5000"), 3, "1 to 1000"),
        ("[reaction.h]\ntype = \"webhook\"".to_owned(), 1, "`url`"),
        ("[reaction.h]\ntype = \"webhook\"\nurl = \"gopher://x\"".to_owned(), 3, "https://"),
        ("[reaction.h]\ntype = \"webhook\"\nurl = \"nowhere\"".to_owned(), 3, "https://"),
        (
            "[reaction.h]\ntype = \"webhook\"\nurl = { env = \"NO_SUCH_ONE\" }".to_owned(),
            3,
            "NO_SUCH_ONE is not set",
        ),
        (format!("{hook}secret = {{ file = \"/no/such\" }}"), 4, "/no/such"),
        (format!("{hook}headers.host = \"x\""), 4, "set by the notification channel"),
        (format!("{hook}headers.\"a b\" = \"x\""), 4, "not a valid header name"),
        (
            format!("{hook}headers = \"x\""),
            4,
            "expected a table such as { NAME = VALUE }, in `headers`",
        ),
        (format!("{hook}headers.x = \"a\\nb\""), 4, "line break"),
        (format!("{hook}template = \"{{{{\""), 4, "template cannot be used"),
        (format!("{hook}template = \"{{{{ colour }}}}\""), 4, "names colour"),
        (format!("{hook}template = \"hello\""), 4, "valid JSON"),
        (format!("{hook}content_type = \"text/plain\""), 4, "needs a template"),
        (format!("{hook}template = \"x\"\ncontent_type = \"text\""), 5, "text/plain"),
        (format!("{hook}proxy = \"socks\""), 4, "proxy"),
        (format!("{run}command = []"), 3, "/usr/local/bin/page"),
        (format!("{run}command = \"rm -rf /\""), 3, "expected a list, in `command`"),
        (
            format!("{run}command = [\"page -v\"]"),
            3,
            "cannot start page: not found in PATH; write each",
        ),
        (
            format!("{run}command = [\"true\"]\nenv.\"A=b\" = \"x\""),
            4,
            "not the name of an environment variable",
        ),
        (format!("{run}command = [\"/no/such\"]"), 3, "cannot start /no/such"),
        (
            format!("{mail}port = 70000"),
            6,
            "`70000`, expected a whole number from 0 to 65535, in `port`",
        ),
        (mail.replace(".com\"\nfrom", ".com:25\"\nfrom"), 3, "port = 587"),
        (mail.replace("[\"a@b.c\"]", "[]"), 5, "at least one recipient"),
        (format!("{mail}tls = \"maybe\""), 6, "`starttls`"),
        (format!("{mail}user = \"ada\""), 6, "or neither"),
        (format!("{mail}user = \"ada\"\npassword = \"x\"\ntls = \"none\""), 6, "over TLS only"),
        (mail.replace("[\"a@b.c\"]", "[\"nobody\"]"), 5, "ops@example.com"),
        (format!("{publish}key = \"a.alert\""), 3, "ending .alert"),
        (format!("{publish}key = \"a b\""), 3, "white space"),
        (format!("{log}[[route]]\nto = []"), 3, "to = [\"NAME\"]"),
        (format!("{log}[[route]]\nto = [\"logs\"]"), 4, "known channels: log"),
        ("[[route]]\nto = [\"x\"]".to_owned(), 2, "[reaction.NAME]"),
        (format!("{log}[route]\nto = [\"log\"]"), 3, "[[route]]"),
        (format!("{log}[[route]]\nwhere = \"level\"\nto = [\"log\"]"), 4, "level"),
        (format!("{log}[[route]]\nwho = \"x\"\nto = [\"log\"]"), 4, "`where`"),
        (
            format!("{log}[[route]]\nto = [\"log\"]\ngroup = \"5d\""),
            5,
            "from 0s to 1day is allowed, not 5days, in `route.group`",
        ),
        (
            format!("{log}[[route]]\nto = [\"log\"]\nwhere = \"levl=HIGH\""),
            5,
            "an alert has no field levl; it has id, host",
        ),
        (
            format!("{log}[[route]]\nwhere = \"kind=quiet\"\nto = [\"log\"]"),
            4,
            "kind is one of level, silent",
        ),
        (
            format!("{log}retry_for = \"8d\""),
            3,
            "from 0s to 7days is allowed, not 8days, in `retry_for`",
        ),
        (format!("{hook}timeout = \"0s\""), 4, "from 100ms to 5m is allowed, not 0s, in `timeout`"),
        (format!("{hook}timeout = \"1h\""), 4, "from 100ms to 5m is allowed, not 1h"),
        (format!("{mail}timeout = \"1h\""), 6, "from 100ms to 10m is allowed, not 1h"),
        (format!("{run}command = [\"true\"]\ntimeout = \"2h\""), 4, "from 100ms to 1h"),
        (format!("{log}list = 1000\nparallel = 64"), 3, "list is at most 31"),
        (format!("{log}parallel = 64"), 1, "at most 2000, not 64 times 100"),
        ("page_url = \"x\"".to_owned(), 1, "https://"),
        ("time_zone = \"Mars\"".to_owned(), 1, "Europe/Berlin"),
        ("[heartbeat]\nevery = \"1m\"".to_owned(), 1, "`url`"),
        (format!("{hook}method = \"GET\""), 4, "its query is a template"),
        (format!("{mail}hello = \"a b\""), 6, "monitor.example.com"),
        (format!("{preset}'ntfy'\nurl = 'https://a.example/'"), 3, "end with the topic"),
        (format!("{preset}'slack'\nurl = 'https://a.example'\ntoken = 'a'"), 4, "takes `url`"),
        (
            format!("{preset}'slack'\nurl = 'https://a.example'\npriority = 1"),
            4,
            "not support priorities",
        ),
        (format!("{preset}'ntfy'\nurl = 'https://a.example/t'\npriority = 6"), 4, "1 to 5"),
        (format!("{preset}'jsm'\nkey = 'a'\npriority = 'high'"), 4, "\"P1\" to \"P5\""),
        (format!("{preset}'jsm'\nkey = 'a'\nprio = 1"), 4, "every preset takes `url`, `priority`"),
        (format!("{preset}'jsm'\nkey = 'a'\nheaders.Authorization = 'b'"), 1, "remove it from"),
        (
            format!("{preset}'telegram'\ntoken = 'a'\nchat = 1\ntopic = 'Ops'"),
            5,
            "number of the topic",
        ),
        (
            format!("{preset}'discord'\nurl = 'https://discord.com/channels/1/2'"),
            3,
            "link to a channel",
        ),
        (format!("{mail}{oauth}'http://a.example'"), 8, "https://"),
        (format!("{mail}{oauth}'https://a.example'\npassword = 'a'"), 9, "oauth replaces password"),
        (format!("{mail}{oauth}'https://a.example'\ntls = 'none'"), 6, "over TLS only"),
        (format!("{preset}'telegram'\ntoken = 'a'"), 1, "`chat`"),
        (
            format!("{preset}'gotify'\nurl = 'https://a.example'\ntoken = 'a b'"),
            4,
            "spaces or quotes",
        ),
        (format!("{preset}'matrix'\nroom = '#ops:a.example'"), 3, "the id of the room"),
        (format!("{preset}'pagerduty'\nkey = 'a'\nper_alert = false"), 4, "remove per_alert"),
    ] {
        let error = Channels::parse("r.toml", &text).expect_err(&text).to_string();
        assert!(error.starts_with(&format!("r.toml, line {line}: ")), "{text}\n{error}");
        assert!(error.contains(wanted), "{text}\n{error}");
        assert_eq!(error.lines().count(), 1, "{error}");
    }
}

#[test]
fn no_error_shows_a_secret() {
    const SECRET: &str = "Geheim-s3cret";
    let hook = "[reaction.hook]\ntype = \"webhook\"\nurl = \"https://a.example\"\n";
    let url = "[reaction.hook]\ntype = \"webhook\"\nurl = ";
    let mail = "[reaction.mail]\ntype = \"email\"\nserver = \"smtp.example.com\"\nfrom = \"a@b.c\"\n\
                to = [\"a@b.c\"]\n";
    let run = "[reaction.run]\ntype = \"exec\"\n";
    for text in [
        format!("{url}\"gopher://{SECRET}\""),
        format!("{url}\"hooks.example.com/{SECRET}\""),
        format!("{url}\"https://me:{SECRET}@[a.example/\""),
        format!("{url}\"https://a.example/\\n{SECRET}\""),
        format!("{url}{{ env = \"{SECRET}\" }}"),
        format!("{url}{{ file = \"https://a.example/{SECRET}\" }}"),
        format!("{url}{{ value = \"{SECRET}\" }}"),
        format!("{url}[\"{SECRET}\"]"),
        format!("{url}\"{SECRET}"),
        format!("{url}{SECRET}"),
        format!("{url}\"https://a.example\"\nurl = \"{SECRET}\""),
        format!("{hook}secret = '{SECRET}' '{SECRET}'"),
        format!("{hook}secret = {{ env = \"{SECRET}\", file = \"{SECRET}\" }}"),
        format!("{hook}headers = \"Authorization: Bearer {SECRET}\""),
        format!("{hook}headers = [\"Authorization: Bearer {SECRET}\"]"),
        format!("{hook}headers.\"Authorization: Bearer {SECRET}\" = \"\""),
        format!("{hook}headers.Authorization = \"Bearer\\n{SECRET}\""),
        format!("{hook}headers.Host = \"{SECRET}\""),
        format!("{hook}proxy = \"socks://me:{SECRET}@a.example\""),
        format!("{hook}timeout = \"9h\"\nheaders.Authorization = \"{SECRET}\""),
        format!("{hook}template = '{{\"key\": \"{SECRET}\", \"text\": \"{{{{ text }}}}\"}}'"),
        format!("{hook}template = '{{\"key\": \"{SECRET}\", {{% if %}}}}'"),
        format!("{hook}[[route]]\nto = [\"https://a.example/{SECRET}\"]"),
        format!("[reaction.\"https://a.example/{SECRET}\"]\ntype = \"webhook\""),
        format!("{mail}password = \"{SECRET}\""),
        format!("{mail}user = \"ada\"\npassword = \"{SECRET}\"\ntls = \"none\""),
        format!("{mail}port = \"{SECRET}\""),
        mail.replace("smtp.example.com", &format!("smtp://ada:{SECRET}@smtp.example.com")),
        format!("{run}command = \"curl -H 'Authorization: Bearer {SECRET}'\""),
        format!("{run}command = [\"no-such -H 'Authorization: Bearer {SECRET}'\"]"),
        format!("{run}command = [\"TOKEN={SECRET} no-such\"]"),
        format!("{run}command = [\"/no/such\", \"{SECRET}\"]"),
        format!("{run}command = [\"true\"]\nenv = \"TOKEN={SECRET}\""),
        format!("{run}command = [\"true\"]\nenv.\"TOKEN={SECRET}\" = \"\""),
    ] {
        let channels = Channels::parse("r.toml", &text).expect_err(&text).to_string();
        let rules =
            resources_rules::Rules::parse("r.toml", &text).map_err(|error| error.to_string());
        for error in [channels, rules.err().unwrap_or_default()] {
            assert!(!error.contains("s3cret"), "{text}\n{error}");
        }
    }
}

#[test]
fn settings_in_use_show_no_secret() {
    let text = "[reaction.hook]\ntype = \"webhook\"\nurl = \"https://me:s3cret@a.example/s3cret?s3cret\"\n\
                secret = \"s3cret\"\nheaders.Authorization = \"s3cret\"\n\
                proxy = \"http://me:s3cret@b.example\"\ntemplate = '\"s3cret\"'\n\
                [reaction.run]\ntype = \"exec\"\ncommand = [\"true\", \"s3cret\"]\nenv.KEY = \"s3cret\"\n\
                [reaction.mail]\ntype = \"email\"\nserver = \"smtp.example.com\"\nfrom = \"a@b.c\"\n\
                to = [\"a@b.c\"]\nuser = \"me\"\npassword = \"s3cret\"\n\
                [[route]]\nto = [\"hook\", \"run\", \"mail\"]";
    let channels = parse(text);
    let host = "db-1".parse().unwrap();
    for shown in [channels.explain(), channels.explain_host(&host), format!("{channels:?}")] {
        assert!(!shown.contains("s3cret"), "{shown}");
    }
}

#[test]
fn filters_know_the_fields_of_an_alert_and_their_words() {
    use resources_model::contract::{Alert, AlertKind};

    let example = Notification::example("x", 0, None, false).alerts.remove(0).alert.alert;
    let alert = serde_json::to_value(Alert { repeat: Some(1), ..example }).unwrap();
    let mut known: Vec<&str> = ALERT.iter().map(|(name, _)| *name).collect();
    known.retain(|name| !matches!(*name, "key" | "check" | "details.value"));
    known.sort_unstable();
    let mut fields: Vec<&str> = alert.as_object().unwrap().keys().map(String::as_str).collect();
    fields.sort_unstable();
    assert_eq!(known, fields);
    for (_, values) in ALERT {
        if let FieldType::Words(words @ [_, _, _, ..]) = values {
            for word in words.iter().filter(|word| **word != "down") {
                serde_json::from_value::<AlertKind>((*word).into()).unwrap();
            }
        }
    }
}

#[test]
fn a_route_groups_alerts_for_30_seconds_by_default() {
    let text = "[reaction.a]\ntype = \"log\"\nrate = \"5/h\"\n[reaction.b]\ntype = \"log\"\n\
                [[route]]\nwhere = \"level=HIGH\"\nto = [\"a\", \"b\"]\ngroup = \"0s\"\nstop = true\n\
                [[route]]\nto = [\"b\"]";
    let channels = parse(text);
    let routes: Vec<_> =
        channels.0.routes.iter().map(|route| (route.usual_group_ms(), route.stop)).collect();
    assert_eq!(routes, [(0, true), (30_000, false)]);
    let rate = channels.0.channels[0].limits.rate;
    assert_eq!(rate, Some(Rate { count: 5, period_ms: 3_600_000 }));
    let explained = channels.explain();
    assert!(explained.contains("at most 5 times an hour"), "{explained}");
    assert!(
        explained.contains("alerts with level=HIGH go to a, b, at once; later routes are skipped"),
        "{explained}"
    );
    assert!(explained.contains("every alert goes to b, grouped for 30s"), "{explained}");
}

#[test]
fn a_host_is_explained_with_reminders_ends_and_the_pipeline() {
    let route = |filter: &str, name: &str| {
        format!("[[route]]\nwhere = \"{filter}\"\nto = [\"{name}\"]\ngroup = \"0s\"\n")
    };
    let names = ["chat", "boss", "ends", "fleet"];
    let channels: String =
        names.iter().map(|name| format!("[reaction.{name}]\ntype = \"log\"\n")).collect();
    let text = [
        channels,
        route("kind=level state=raised", "chat"),
        route("kind=level repeat>=1", "boss"),
        route("resource=cpu state=cleared", "ends"),
        route("kind=pipeline", "fleet"),
    ];
    let explained = parse(&text.concat()).explain_host(&"db-1".parse().unwrap());
    let expected = "  cpu        chat, at once\n               reminders: chat, at once; boss, at once\n\
                    \x20              when cleared: ends, at once; boss, at once\n";
    assert!(explained.contains(expected), "{explained}");
    assert!(explained.contains("  silent     nobody\n  stopped"), "{explained}");
    assert!(explained.contains("  pipeline   fleet, at once\n"), "{explained}");
}
