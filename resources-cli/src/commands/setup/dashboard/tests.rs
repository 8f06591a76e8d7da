use super::*;
use crate::hub::variables::with_variables;

fn dashboard(https: Https) -> DashboardAccess {
    DashboardAccess {
        address: "hub.example.com".to_owned(),
        https,
        port: 8888,
        former: "127.0.0.1:8888".parse().unwrap(),
        relay: false,
        allowed_hosts: None,
        base_path: None,
    }
}

fn settings(before: &str, dashboard: &DashboardAccess) -> String {
    with_variables(before, &dashboard.variables(Path::new("/tls"), Some(5671)))
}

#[test]
fn behind_a_local_proxy_the_dashboard_is_closed_to_other_hosts_again() {
    let direct = settings("", &DashboardAccess { relay: true, ..dashboard(Https::Hub) });
    assert_eq!(
        direct,
        "RESOURCES_LISTEN=0.0.0.0:8888\n\
         RESOURCES_ALLOW_REMOTE=true\n\
         RESOURCES_LOGIN=required\n\
         RESOURCES_TLS_CERTIFICATE=/tls/page/certificate.pem\n\
         RESOURCES_TLS_KEY=/tls/page/key.pem\n\
         RESOURCES_RELAY=127.0.0.1:5671\n"
    );
    assert_eq!(
        settings(&direct, &dashboard(Https::Proxy { trusted: None })),
        "RESOURCES_LISTEN=127.0.0.1:8888\n\
         RESOURCES_LOGIN=required\n\
         RESOURCES_ALLOWED_HOST=hub.example.com\n"
    );
}

#[test]
fn the_address_and_the_relay_of_the_operator_stay() {
    let dashboard = DashboardAccess {
        former: "10.8.0.1:80".parse().unwrap(),
        relay: true,
        ..dashboard(Https::Hub)
    };
    let text = with_variables("RESOURCES_RELAY=own:1", &dashboard.variables(Path::new("/"), None));
    assert!(text.starts_with("RESOURCES_RELAY=own:1\nRESOURCES_LISTEN=10.8.0.1:8888\n"), "{text}");
}

#[test]
fn names_of_the_operator_stay_allowed() {
    for before in ["old", "old, hub.example.com"] {
        let dashboard =
            DashboardAccess { allowed_hosts: Some(before.to_owned()), ..dashboard(Https::Hub) };
        assert_eq!(dashboard.allowed_hosts(false).unwrap(), "hub.example.com,old");
    }
}

#[test]
fn the_url_has_the_port_only_where_browsers_need_it() {
    let proxy = dashboard(Https::Proxy { trusted: None });
    let low =
        DashboardAccess { port: 443, address: "2001:db8::1".to_owned(), ..dashboard(Https::Hub) };
    assert_eq!(dashboard(Https::Hub).url(), "https://hub.example.com:8888/");
    assert_eq!(low.url(), "https://[2001:db8::1]/");
    assert!(low.drop_in("a").contains("CAP_") && !proxy.drop_in("a").contains("CAP_"));
    let below = DashboardAccess { base_path: Some("/monitor".to_owned()), ..proxy };
    assert_eq!(below.url(), "https://hub.example.com/monitor/");
}
