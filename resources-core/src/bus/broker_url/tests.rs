use super::*;

fn amqp(text: &str) -> ServerUrl {
    match BrokerUrl::parse(text).unwrap() {
        BrokerUrl::Amqp(url) => url,
        BrokerUrl::Memory => panic!("{text} is not amqp"),
    }
}

/// The hosts of a URL, as they are shown.
fn hosts(url: &ServerUrl) -> Vec<String> {
    url.hosts.iter().map(Host::to_string).collect()
}

#[test]
fn reads_every_part() {
    let url = amqp("amqps://m%40x:p%2fq@broker.example:5999/my%2fhost?heartbeat=5&frame_max=9000");
    assert_eq!((url.tls, hosts(&url)), (true, vec!["broker.example:5999".to_owned()]));
    assert_eq!((url.username.as_str(), url.password.as_str()), ("m@x", "p/q"));
    assert_eq!(url.vhost, "my/host");
    assert_eq!((url.heartbeat_seconds, url.frame_max_bytes), (5, 9000));
}

#[test]
fn fills_in_what_is_left_out() {
    let url = amqp("amqp://localhost");
    assert_eq!((url.vhost.as_str(), url.username.as_str()), ("/", "guest"));
    assert_eq!(hosts(&url), ["localhost:5672"]);
    assert_eq!(hosts(&amqp("amqps://localhost/%2f")), ["localhost:5671"]);
    assert_eq!(BrokerUrl::parse("memory:"), Ok(BrokerUrl::Memory));
}

#[test]
fn what_editors_and_env_files_leave_around_it_does_no_harm() {
    for text in ["\u{feff}amqp://hub/\r\n", "\"amqp://hub/\"", " 'amqp://hub/' "] {
        assert_eq!(hosts(&amqp(text)), ["hub:5672"], "{text:?}");
    }
}

#[test]
fn a_url_names_the_hosts_of_a_cluster_with_commas() {
    let url = amqp("amqp://me:a,b@c@one,two:5673, [::1]:5674/%2f?heartbeat=5");
    assert_eq!(hosts(&url), ["one:5672", "two:5673", "[::1]:5674"]);
    assert_eq!((url.password.as_str(), url.heartbeat_seconds), ("a,b@c", 5));
    assert_eq!(url.to_string(), "amqp://me:***@one:5672,two:5673,[::1]:5674/%2f");
    for (text, expected) in [
        ("amqp://one,,two", "names no host"),
        ("amqp://one:5672,two:x", "does not parse"),
        ("amqp://me:secret@one/a,amqp://me:secret@two/b", "name all hosts in one"),
        ("amqp://me:secret@one;amqp://me:secret@two", "commas between them"),
    ] {
        let error = BrokerUrl::parse(text).unwrap_err().to_string();
        assert!(error.contains(expected) && !error.contains("secret"), "{text}: {error}");
    }
}

#[test]
fn frames_are_as_large_as_new_brokers_need() {
    assert_eq!(amqp("amqp://localhost").frame_max_bytes, 8192);
    assert_eq!(amqp("amqp://localhost?frame_max=4096").frame_max_bytes, 8192);
    let error = BrokerUrl::parse("amqp://localhost?frame_max=1000").unwrap_err().to_string();
    assert!(error.contains("from 8192"), "{error}");
}

#[test]
fn an_ipv6_address_stays_an_ipv6_address() {
    let url = amqp("amqp://[::1]:5672/%2f");
    assert_eq!(url.hosts, [Host { name: "::1".to_owned(), port: 5672 }]);
    assert_eq!(url.to_string(), "amqp://guest:***@[::1]:5672/%2f");
}

#[test]
fn a_loopback_name_or_address_is_local() {
    for (text, expected) in [
        ("memory:", true),
        ("amqp://localhost", true),
        ("amqp://127.0.0.1", true),
        ("amqps://[::1]", true),
        ("amqp://localhost:5672,127.0.0.1:5673", true),
        ("amqp://localhost,hub.example.com", false),
        ("amqp://192.0.2.1", false),
        ("amqp://hub.example.com", false),
    ] {
        assert_eq!(BrokerUrl::parse(text).unwrap().is_local(), expected, "{text}");
    }
}

#[test]
fn spaces_percent_and_at_signs_in_a_password_need_no_encoding() {
    for password in ["hun ter2", "100%", "p@ss", "5%+1:y"] {
        let url = amqp(&format!(" amqp://me:{password}@host/%2f\n"));
        assert_eq!((url.password.as_str(), hosts(&url)), (password, vec!["host:5672".to_owned()]));
    }
}

#[test]
fn never_shows_the_password() {
    let url = BrokerUrl::parse("amqp://me:hunter2@host/%2f").unwrap();
    assert!(!format!("{url} {url:?}").contains("hunter2"));
    for text in [
        "amqp://me:hunter2@host:99999/",
        "http://me:hunter2@host/",
        "amqp://me:hunter2@/",
        "amqp://me:hunter2@host/?heartbeat=x",
        "amqp://me:hunter2@host/?colour=red",
        "me:hunter2@host",
        "",
        "amqp://me:hunter2@ho st/",
        // The password has an unescaped character that ends the host.
        "amqp://me:?hunter2@host/%2f",
        "amqp://me:2024?hunter2@host/%2f",
        "amqp://me:2024?hunter2",
        "amqp://me:2024?hunter2=x",
        "amqp://me:2024/hunter2@host/%2f",
        "amqp://me:2024#hunter2@host/%2f",
        "amqp://me:p@ss/hunter2@host/%2f",
        "amqp:/me:hunter2@host",
        "amqp:me:hunter2@host",
        "amqp//me:hunter2@host",
        // Two lines of a file.
        "amqp://me:old@host/%2f\namqp://me:hunter2@host/%2f",
        "amqp://me:old@host/%2f\r\nhunter2",
    ] {
        let error = BrokerUrl::parse(text).expect_err(text);
        assert!(!format!("{error} {error:?}").contains("hunter2"), "{text}: {error}");
    }
}

#[test]
fn nats_is_chosen_by_the_scheme_and_shown_without_its_secret() {
    for (text, shown, user) in [
        ("nats://hub", "nats://hub:4222", None),
        ("tls://hunter2@one,two:4223/", "tls://***@one:4222,two:4223", None),
        (
            "nats://me:hunter2@[::1]?replicas=3&inbox=_INBOX.a",
            "nats://me:***@[::1]:4222",
            Some("me"),
        ),
    ] {
        let url = BrokerUrl::parse(text).unwrap();
        assert_eq!((url.protocol(), url.virtual_host()), (Some(Protocol::Nats), None));
        assert_eq!((url.to_string().as_str(), url.user()), (shown, user));
    }
    for (text, expected) in [
        ("nats://me:hunter2@hub/%2f", "no virtual hosts"),
        ("nats://hunter2@hub?heartbeat=5", "inbox, replicas"),
        ("nats://hub?inbox=_INBOX.>", "without wildcards"),
        ("nats://hub?replicas=0", "from 1 to 5"),
        ("nats://hunter2@one,nats://two", "name all hosts in one"),
        ("tls://hunter2@one,nats://hunter2@two", "differ in scheme"),
        ("nats://hunter2/x@hub", "'@' behind its host"),
    ] {
        let error = BrokerUrl::parse(text).unwrap_err().to_string();
        assert!(error.contains(expected) && !error.contains("hunter2"), "{text}: {error}");
    }
}

#[test]
fn a_list_of_urls_names_the_hosts_of_a_cluster() {
    for (list, one) in [
        ("nats://a,nats://b:1", "nats://a,b:1"),
        ("tls://me:x,y@a, tls://me:x,y@b,c?replicas=3", "tls://me:x,y@a,b,c?replicas=3"),
        ("amqp://me:x@a/%2f,amqp://me:x@b", "amqp://me:x@a,b"),
    ] {
        assert_eq!(amqp(list), amqp(one), "{list}");
    }
}
