//! Tests a NATS cluster of three nodes, and the loss of one node.

use std::time::Duration;

use resources_core::bus::inspect::{Declaration, Inspector, Presence};
use resources_core::bus::{Source, Start};
use resources_core::test_support::{Nats, bus_config, free_port, open_bus};
use serde_json::Value;
use tokio::time::{sleep, timeout};

use super::{bus, operate};
use crate::bus_suite::{bodies, publish, subscribed};

/// Starts a cluster. NATS sometimes forms it without one of the nodes and never admits that node,
/// so such a cluster is replaced.
async fn cluster() -> [Nats; 3] {
    for _ in 0..3 {
        let nodes = start_nodes();
        if timeout(Duration::from_secs(40), until_all_take_streams(&nodes[0])).await.is_ok() {
            return nodes;
        }
    }
    panic!("NATS forms no cluster of three nodes");
}

async fn until_all_take_streams(node: &Nats) {
    let (client, stream) = (node.client().await, r#"{"name":"probe","num_replicas":3}"#);
    loop {
        // Without a leader there is no response.
        let request = client.request("$JS.API.STREAM.CREATE.probe", stream.into());
        if let Ok(Ok(response)) = timeout(Duration::from_secs(2), request).await
            && serde_json::from_slice::<Value>(&response.payload).unwrap()["error"].is_null()
        {
            return;
        }
        sleep(Duration::from_millis(100)).await;
    }
}

fn start_nodes() -> [Nats; 3] {
    let ports = [(); 3].map(|()| free_port());
    let routes = ports.map(|port| format!("nats://127.0.0.1:{port}")).join(", ");
    std::array::from_fn(|node| {
        let listen = format!("127.0.0.1:{}", ports[node]);
        Nats::start_with(&format!(
            "server_name: n{node}\ncluster {{ name: c, listen: {listen}, routes: [{routes}] }}"
        ))
    })
}

#[tokio::test]
async fn a_cluster_gets_three_replicas_and_outlives_the_node_of_a_reader() {
    let mut nodes = cluster().await;
    let bus = bus(&nodes[0]);
    let mut reader = subscribed(&bus, Source::Analyses(Start::First)).await;
    let stream = operate(&nodes[0], "STREAM.INFO.resources_analyses", Value::Null).await;
    assert_eq!(stream["config"]["num_replicas"], 3);
    publish(&bus, "web.analysis", "1").await;
    assert_eq!(bodies(&mut reader, 1).await, ["1"]);

    let readers = operate(&nodes[0], "CONSUMER.LIST.resources_analyses", Value::Null).await;
    let lost = if readers["consumers"][0]["cluster"]["leader"] == "n1" { 1 } else { 2 };
    nodes[lost].kill();
    publish(&bus, "web.analysis", "2").await;
    // A late confirm may have caused a duplicate.
    while bodies(&mut reader, 1).await != ["2"] {}
    bus.close().await;
}

#[tokio::test]
async fn one_replica_in_a_cluster_is_a_difference_unless_the_url_asks_for_it() {
    let nodes = cluster().await;
    let single = format!("{}?replicas=1", nodes[0].url());
    let bus = open_bus(&single, "resources");
    publish(&bus, "web.measure", "0").await;
    bus.close().await;
    let declaration = async |url: &str| {
        let mut inspector = Inspector::connect(&bus_config(url, "resources")).await.unwrap();
        match inspector.topology().await.unwrap().remove(0).presence {
            Presence::There { declaration, .. } => declaration,
            other => panic!("{other:?}"),
        }
    };
    assert!(matches!(declaration(&single).await, Declaration::Same));
    let Declaration::Different(reason) = declaration(&nodes[0].url()).await else { panic!() };
    assert!(
        reason.contains("; run `nats stream edit resources_rejected --replicas 3`"),
        "{reason}"
    );
}
