use super::*;

const FIELDS: [(&str, FieldType); 4] = [
    ("host", FieldType::Text),
    ("state", FieldType::Words(&["raised", "cleared"])),
    ("level", FieldType::Levels),
    ("percentage", FieldType::Number),
];

fn check(text: &str) -> Result<(), String> {
    check_all(&text.parse().unwrap(), "an alert", &FIELDS)
}

#[test]
fn filters_of_alerts_know_what_is_in_each_field() {
    let check = |text: &str| {
        let filter: Filter = text.parse().unwrap();
        filter.check_for(Kind::Alert)
    };
    for text in [
        "host=db-?|web-* host!=db-{1,2}",
        "resource=cpu|disk:*|disk:/var resource!=*",
        "resource=d*|*:/var",
        "resource=cpu_steal|disk_free:/var|disk_free:*|list:backup",
        "resource=container:db|container:db:memory|container:*:memory|contain*",
        "percentage>=95 percentage<100 percentage=9*",
        "key=*.alert|db-*|db-?.al*t",
    ] {
        assert_eq!(check(text), Ok(()), "{text}");
    }
    for (text, expected) in [
        ("resource=disk", "disk:* is every disk"),
        ("resource=CPU", "resource is cpu, memory"),
        ("resource=/var", "such as disk:/var"),
        ("resource=/var*", "such as disk:/var"),
        ("resource=disk:/var/", "such as disk:/var"),
        ("resource=disk:", "such as disk:/var"),
        ("resource=container", "such as container:db"),
        ("resource=cpu_stael", "such as cpu_steal"),
        ("resource=cpu_iowait", "iowait"),
        ("resource=device:sda", "a metric such as"),
        ("resource=disk_free:var", "such as disk:/var"),
        ("host=db-1,db-2", "`|` separates several"),
        ("host=^db", "host has letters, digits"),
        ("kind=silent,stopped", "`|` separates several"),
        ("percentage>=101", "percentage is from 0 to 100"),
        ("percentage>100", "percentage is from 0 to 100"),
        ("percentage=101", "a number from 0 to 100"),
        ("key=db-1", "ends in .alert"),
        ("key=*.analysis", "ends in .alert"),
        ("cpu>90", "an alert has no field cpu"),
    ] {
        let error = check(text).unwrap_err();
        assert!(error.contains(expected), "{text}: {error}");
    }
}

#[test]
fn messages_may_have_fields_of_other_senders() {
    let check = |kind: Kind, text: &str| {
        let filter: Filter = text.parse().unwrap();
        unknown_fields(&filter, kind).map(|unknown| unknown.join(" "))
    };
    for (kind, text, unknown) in [
        (Kind::Analysis, "cpu_percentage>90 labels.role=db key=db-1.analysis", ""),
        (Kind::Analysis, "disks.mount_point=/ disks.inodes.used>5 memory=*", ""),
        (Kind::Analysis, "cpu>90 level=HIGH gpu.load=1", "cpu gpu.load"),
        (Kind::Analysis, "memory.percentage>90 host.name=a", "memory.percentage host.name"),
        (Kind::Analysis, "lists=* lists.items.state=failed lists.state=ok", "lists.state"),
        (Kind::Analysis, "earlier.cpu_percentage>9 earlier.level=LOW", "earlier.level"),
        (Kind::Measure, "earlier=* sample_interval_ms>1 earlier.cpu=1", "earlier.cpu"),
        (Kind::Measure, "system.os=Debian* disk=1", "disk"),
        (Kind::Silence, "by=Ada kind=silent until=5", "until"),
        (Kind::Alert, "state=raised room=5", "room"),
    ] {
        assert_eq!(check(kind, text).as_deref(), Ok(unknown), "{text}");
    }
    for text in ["level=high", "cpu_percentage>100", "resources.name=disk", "key=db-1"] {
        assert!(check(Kind::Analysis, text).is_err(), "{text}");
    }
    assert!(check(Kind::Silence, "kind=quiet").is_err());
    let error = check(Kind::Measure, "level=HIGH").unwrap_err();
    assert!(error.contains("an analysis has them"), "{error}");
}

#[test]
fn a_term_that_can_never_match_is_named_with_what_is_allowed() {
    for text in [
        "host=web-*|db",
        "state=raised level!=LOW|MEDIUM",
        "level>=MEDIUM percentage>90",
        "level!=* state=*ed",
        "percentage=9* percentage!=5",
    ] {
        assert_eq!(check(text), Ok(()), "{text}");
    }
    for (text, expected) in [
        ("levl=HIGH", "`levl=HIGH`: an alert has no field levl; it has host, state, level"),
        ("host=a role=db", "has no field role"),
        ("level=high", "`level=high`: level is one of LOW, MEDIUM, HIGH"),
        ("level=HIGH|hi*", "level is one of"),
        ("level!=high", "level is one of"),
        ("level>90", "level is compared with LOW, MEDIUM, HIGH"),
        ("state=open", "state is one of raised, cleared"),
        ("state>5", "state has no order"),
        ("percentage>HIGH", "percentage is compared with a number"),
        ("percentage=much", "percentage is a number"),
        ("host>5", "host has no order"),
    ] {
        let error = check(text).unwrap_err();
        assert!(error.contains(expected), "{text}: {error}");
    }
}

#[test]
fn every_resource_of_the_contract_can_be_selected() {
    for form in AlertResource::ALL {
        let check = |field: &str, kind| {
            format!("{field}={}", form.example()).parse::<Filter>().unwrap().check_for(kind)
        };
        assert_eq!(check("resource", Kind::Alert), Ok(()));
        let is_analysed = form.scope == ResourceScope::Analysis;
        assert_eq!(check("resources.name", Kind::Analysis).is_ok(), is_analysed, "{form:?}");
    }
}

#[test]
fn alerts_about_a_shared_name_and_a_failing_channel_can_be_selected() {
    let filter: Filter = "resource=host-name|notification:*|notification:chat".parse().unwrap();
    assert_eq!(filter.check_for(Kind::Alert), Ok(()));
}
