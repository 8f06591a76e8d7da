//! Runs RabbitMQ as one node or as a cluster, and causes its faults.

use std::time::Duration;

use futures_util::future::join_all;
use resources_core::test_support::{RabbitMq, in_time};

use super::on_thread;
use crate::pass;

/// Queues with a replica on each node.
const REPLICATED: [&str; 4] =
    ["resources.measures", "resources.analyses", "resources.alerts", "resources.rejected"];

/// The interval for polling the replicas. Each poll costs about a second of CPU.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

#[derive(Debug)]
pub(crate) struct Nodes {
    /// A node is `None` only while a thread uses it.
    nodes: Vec<Option<RabbitMq>>,
    /// Names and ports of the nodes.
    names: Vec<String>,
    ports: Vec<u16>,
    pub(crate) kills: u32,
}

impl Nodes {
    /// Starts a cluster of this many nodes.
    pub(crate) async fn start(nodes: usize) -> Self {
        let nodes = on_thread(move || RabbitMq::start_cluster(nodes)).await;
        Self {
            names: nodes.iter().map(RabbitMq::node).collect(),
            ports: nodes.iter().map(RabbitMq::port).collect(),
            nodes: nodes.into_iter().map(Some).collect(),
            kills: 0,
        }
    }

    /// The port of the first node.
    pub(crate) fn port(&self) -> u16 {
        self.ports[0]
    }

    /// URL of all nodes, without any proxy.
    pub(crate) fn url(&self) -> String {
        let hosts: Vec<_> = self.ports.iter().map(|port| format!("127.0.0.1:{port}")).collect();
        format!("amqp://guest:guest@{}/%2f", hosts.join(","))
    }

    /// The numbers of all nodes, starting with the leader of the measures queue.
    pub(crate) async fn leader_first(&mut self) -> Vec<usize> {
        let leaders = self.list("leader").await;
        let line = leaders.lines().find(|line| line.starts_with("resources.measures"));
        let line = line.expect("the queue exists");
        let leads = |number: &usize| line.contains(&self.names[*number]);
        let mut numbers: Vec<usize> = (0..self.names.len()).collect();
        assert!(numbers.iter().any(leads), "no node leads: {line}");
        numbers.sort_by_key(|number| !leads(number));
        numbers
    }

    /// Waits until the broker's declarations are on disk, so that it can be killed.
    pub(crate) async fn settle(&mut self) {
        self.on_all(|node| node.settle()).await;
    }

    /// Kills every node with SIGKILL, and restarts it with the same data after `time`.
    pub(crate) async fn be_down_for(&mut self, time: Duration) {
        let all: Vec<usize> = (0..self.nodes.len()).collect();
        self.lose(&all, time).await;
    }

    /// Kills these nodes with SIGKILL, and restarts them with the same data after `time`.
    pub(crate) async fn lose(&mut self, numbers: &[usize], time: Duration) {
        self.on(numbers, RabbitMq::kill).await;
        self.kills += 1;
        pass(time).await;
        self.on(numbers, RabbitMq::start_again).await;
    }

    /// Waits until every queue has a replica on each node again.
    pub(crate) async fn be_whole(&mut self) {
        let is_whole = async {
            loop {
                let online = self.list("online").await;
                let has_all = |queue: &&str| {
                    let line = online.lines().find(|line| line.starts_with(*queue));
                    line.is_some_and(|line| self.names.iter().all(|name| line.contains(name)))
                };
                if REPLICATED.iter().all(has_all) {
                    return;
                }
                pass(POLL_INTERVAL).await;
            }
        };
        in_time("every queue has all its replicas", is_whole).await;
    }

    /// Closes every connection, as an operator would.
    pub(crate) async fn close_connections(&mut self) {
        self.on_all(|node| node.close_connections("chaos")).await;
    }

    /// Makes the broker block publishers for a while, as when its memory is low.
    pub(crate) async fn raise_memory_alarm(&mut self, time: Duration) {
        self.on_all(|node| node.set_memory_alarm(true)).await;
        pass(time).await;
        self.on_all(|node| node.set_memory_alarm(false)).await;
    }

    /// The number of messages in `queue`, including delivered but unacknowledged ones.
    pub(crate) async fn messages(&mut self, queue: &str) -> u64 {
        let list = self.list("messages").await;
        let line = list.lines().find_map(|line| line.strip_prefix(queue));
        line.expect("the queue exists").trim().parse().expect("a number")
    }

    /// The name of each queue with this column of `rabbitmqctl list_queues`.
    async fn list(&mut self, column: &'static str) -> String {
        let list = move |node: &mut RabbitMq| {
            node.ctl(&["list_queues", "--no-table-headers", "name", column])
        };
        self.on(&[0], list).await.remove(0)
    }

    async fn on_all(&mut self, work: fn(&mut RabbitMq)) {
        let all: Vec<usize> = (0..self.nodes.len()).collect();
        self.on(&all, work).await;
    }

    /// Runs an action on these nodes. Their tools block, so each gets a thread.
    async fn on<T: Send + 'static>(
        &mut self,
        numbers: &[usize],
        work: impl Fn(&mut RabbitMq) -> T + Copy + Send + 'static,
    ) -> Vec<T> {
        let mut threads = Vec::new();
        for number in numbers {
            let mut node = self.nodes[*number].take().expect("no other thread uses it");
            threads.push(on_thread(move || {
                let done = work(&mut node);
                (node, done)
            }));
        }
        let mut all = Vec::new();
        for (number, (node, done)) in numbers.iter().zip(join_all(threads).await) {
            self.nodes[*number] = Some(node);
            all.push(done);
        }
        all
    }
}
