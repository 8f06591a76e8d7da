use ItemState::{Failed, Unknown, Warning};

use super::*;

/// A UPS with the given variables, which are comma-separated and look like `ups.status=OL`.
fn device(variables: &str) -> Device {
    let pairs = variables.split(", ").filter_map(|it| it.split_once('='));
    Device {
        name: "rack".into(),
        variables: Ok(pairs.map(|(a, b)| (a.into(), b.into())).collect()),
    }
}

fn items(device: &Device) -> [Item; 2] {
    Trend::default().items(device, Instant::now())
}

fn refused(_: SocketAddr) -> io::Result<Vec<Device>> {
    Err(io::ErrorKind::ConnectionRefused.into())
}

#[test]
fn the_status_is_a_set_of_flags_and_a_worn_battery_hides_no_power_cut() {
    let ok = ItemState::Ok;
    for (status, states) in [
        ("OL CHRG", [ok, ok]),
        ("OL DISCHRG TRIM", [ok, ok]),
        ("DISCHRG OB", [Failed, ok]),
        ("OL RB", [ok, Failed]),
        ("ALARM OB RB", [Failed, Failed]),
        ("OB CAL", [Warning, ok]),
        ("OB CAL LB", [Failed, ok]),
        ("FSD OL", [Failed, ok]),
        ("OL LB", [Warning, ok]),
        ("OL OVER", [Warning, ok]),
        ("WAIT", [Unknown, Unknown]),
        ("", [Unknown, Unknown]),
    ] {
        let items = items(&device(&format!("ups.status={status}")));
        assert_eq!(items.map(|item| item.state), states.map(Some), "{status}");
    }
}

#[test]
fn a_power_cut_names_charge_and_runtime_and_missing_values_are_absent() {
    let [ups, battery] =
        items(&device("ups.status=OB, battery.charge=080, battery.runtime=1250.0"));
    assert_eq!(ups.text.as_deref(), Some("on battery, 80 % charge, 20 min left"));
    assert_eq!(ups.values, [Some(80.0), Some(1250.0), None]);
    assert_eq!(&*battery.name, "rack battery");
    let [ups, _] = items(&device("ups.status=OB, battery.runtime=-1, ups.load=12"));
    assert_eq!(ups.text.as_deref(), Some("on battery"));
    assert_eq!(ups.values, [None, None, Some(12.0)]);
}

#[test]
fn stale_data_leaves_both_items_listed_as_unknown() {
    for item in items(&Device { name: "rack".into(), variables: Err("DATA-STALE".into()) }) {
        assert_eq!(item.state, Some(Unknown));
        assert!(item.text.unwrap().contains("DATA-STALE; check the cable"));
    }
}

#[test]
fn a_host_without_nut_connects_to_nothing() {
    let ((_root, mut host), mut ups) = (Host::with_files(&[]), Ups::default());
    assert_eq!(ups.read_with(&mut host, |_| panic!("it connects")), Err(ReadError::Absent));
}

#[test]
fn an_unreachable_server_is_an_error_once_it_had_a_ups_even_after_a_restart() {
    let ((_root, mut host), mut ups) = (Host::with_files(&[("/run/nut/x", "")]), Ups::default());
    assert_eq!(ups.read_with(&mut host, refused), Err(ReadError::Absent));
    let items = ups.read_with(&mut host, |address| {
        assert_eq!(address.to_string(), "127.0.0.1:3493");
        Ok(vec![device("ups.status=OB")])
    });
    assert_eq!(items.unwrap()[0].state, Some(Failed));
    std::fs::remove_dir_all(host.path("/run/nut")).unwrap();
    assert!(matches!(ups.read_with(&mut host, refused), Err(ReadError::Failed(_))));

    let mut restarted = |query: fn(_) -> _| Ups::default().read_with(&mut host, query);
    assert!(matches!(restarted(refused), Err(ReadError::Failed(_))));
    assert_eq!(restarted(|_| Ok(Vec::new())), Err(ReadError::Absent));
    assert_eq!(restarted(refused), Err(ReadError::Absent), "its UPS was removed");
}

#[test]
fn an_unreachable_server_from_the_settings_is_an_error_from_the_start() {
    let ((_root, mut host), mut ups) = (Host::with_files(&[]), Ups::default());
    let mut settings = CollectSettings::default();
    settings.collector_args.nut_address = "[::1]:4000".parse().ok();
    ups.configure(&settings);
    let Err(ReadError::Failed(error)) = ups.read_with(&mut host, refused) else {
        panic!("no error")
    };
    assert!(error.contains("[::1]:4000"), "{error}");
}

#[test]
fn a_power_cut_gets_worse_in_steps_also_when_the_status_says_online() {
    let mut trend = Trend::default();
    for (status, charge, expected) in [
        ("OB TEST", 100, None),
        ("OL DISCHRG, input.voltage=0", 100, None),
        ("OL DISCHRG, input.voltage=0", 98, Some(0)),
        ("OL DISCHRG", 95, None),
        ("OL DISCHRG", 80, Some(0)),
        ("OB", 50, Some(1)),
        ("OB", 9, Some(2)),
        ("FSD OB LB", 6, Some(3)),
    ] {
        let device = device(&format!("ups.status={status}, battery.charge={charge}"));
        let [ups, _] = trend.items(&device, Instant::now());
        assert_eq!(
            (ups.state == Some(Failed)).then_some(ups.severity),
            expected,
            "{status} {charge}"
        );
    }
}

#[test]
fn a_battery_fault_is_a_failure_after_a_minute() {
    for fault in
        ["RB", "ALARM, ups.alarm=No battery installed!", "CHRG, ups.test.result=Done and error"]
    {
        let (mut trend, now) = (Trend::default(), Instant::now());
        trend.items(&device("ups.status=OL"), now);
        let faulty = device(&format!("ups.status=OL {fault}"));
        let states = [5, 60].map(|it| trend.items(&faulty, now + Duration::from_secs(it))[1].state);
        assert_eq!(states, [Warning, Failed].map(Some), "{fault}");
    }
}
