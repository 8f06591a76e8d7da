use serde_json::{Value, json};

use super::*;

fn database() -> Connection {
    let connection = Connection::open_in_memory().unwrap();
    let tables = "CREATE TABLE rules (id INTEGER PRIMARY KEY, text UNIQUE);
                  CREATE TABLE host_rules (host PRIMARY KEY, rules_id, timestamp_ms)";
    connection.execute_batch(tables).unwrap();
    connection
}

/// Stores a report of `host` with these `lines`. `settings` is null for an older observer.
fn store(connection: &mut Connection, host: &str, lines: &[(&str, &str)], settings: Value) {
    let report = Report {
        hosts: vec![HostName::new(host).unwrap()],
        rules: lines.iter().map(|(name, text)| RuleText::new(*name, *text)).collect(),
        notifications: Vec::new(),
        known_since_ms: 0,
        timestamp_ms: 1,
    };
    let settings = host_settings(serde_json::from_value(settings).unwrap(), &report.rules);
    let transaction = connection.transaction().unwrap();
    write(&transaction, &report, &settings).unwrap();
    transaction.commit().unwrap();
}

fn restored(connection: &Connection) -> Value {
    json!(read_settings(connection).unwrap())
}

fn is_paused(connection: &Connection, host: &str) -> bool {
    read_rules(connection, host).unwrap().unwrap().paused
}

#[test]
fn paused_hosts_are_known_after_a_restart() {
    let mut connection = database();
    for (host, name) in [("a", "paused"), ("b", "paused"), ("b", "cpu")] {
        store(&mut connection, host, &[(name, "paused")], Value::Null);
    }
    assert_eq!(restored(&connection), json!([["a", {"paused": true}]]));
    assert!(is_paused(&connection, "a") && !is_paused(&connection, "b"));
}

#[test]
fn reported_settings_count_whatever_the_lines_say() {
    let mut connection = database();
    let settings = json!({"paused": true, "display_name": "NAS", "dismissed": ["smart:A1"]});
    store(&mut connection, "a", &[("on hold", "until further notice")], settings.clone());
    store(&mut connection, "b", &[("dismissed", "nothing"), ("paused", "no")], json!({}));
    assert_eq!(restored(&connection), json!([["a", settings]]));
    assert!(is_paused(&connection, "a") && !is_paused(&connection, "b"));
}

#[test]
fn a_row_of_an_older_server_has_its_settings_in_the_lines() {
    let connection = database();
    let rows = r#"
        INSERT INTO host_rules VALUES ('a', 1, 1), ('damaged', 2, 1);
        INSERT INTO rules VALUES (2, CAST('[[{"name":"paused"' AS BLOB)), (1, CAST(
            '[[{"name":"display_name","text":"NAS"},{"name":"dismissed","text":"smart:A1"}],[]]'
            AS BLOB))"#;
    connection.execute_batch(rows).unwrap();
    let settings = json!({"display_name": "NAS", "dismissed": ["smart:A1"]});
    assert_eq!(restored(&connection), json!([["a", settings]]));
}

#[test]
fn an_older_server_can_read_a_row_whose_lines_have_the_released_names() {
    let mut connection = database();
    store(&mut connection, "a", &[("paused", "")], json!({"paused": true}));
    let Json(row): Json<Value> =
        connection.query_one("SELECT text FROM rules", [], |row| row.get(0)).unwrap();
    assert_eq!(row, json!([[{"name": "paused", "text": ""}], []]));
}
