//! Manages the RabbitMQ user, virtual host and queues of the hub's own services, and detects
//! whether other programs use the same RabbitMQ.

use resources_core::bus::{BusConfig, Names};
use resources_core::service::Failure;
use resources_model::contract::Kind;
use serde::Deserialize;

use super::control::{parse, run, run_json};
use super::definitions::{Definitions, Named};
use super::{delete, export, import};
use crate::hub::credentials::PREFIX;
use crate::hub::stored_credential::{Password, Permissions, RabbitMqCredential};

pub(crate) const USER: &str = "resources-services";
pub(crate) const VIRTUAL_HOST: &str = "resources";

/// The description of the virtual host. When the Debian package is purged, its removal script
/// recognises the virtual host by this text.
const DESCRIPTION: &str = "made by the package resources";

/// Both the user name and the password that a new RabbitMQ has by default.
pub(crate) const GUEST: &str = "guest";

/// The users, virtual hosts and queues of this host's RabbitMQ.
#[derive(Debug)]
pub(crate) struct RabbitMqInventory(Definitions);

impl RabbitMqInventory {
    pub(crate) async fn read() -> Result<Self, Failure> {
        export().await.map(Self)
    }

    /// Whether it has virtual hosts, users or queues of other programs.
    pub(crate) fn is_shared(&self) -> bool {
        let Definitions { vhosts, users, .. } = &self.0;
        let is_ours = |user: &str| [GUEST, USER].contains(&user) || user.starts_with(PREFIX);
        vhosts.iter().any(|vhost| !["/", VIRTUAL_HOST].contains(&vhost.name.as_str()))
            || users.iter().any(|user| !is_ours(&user.name))
            || self.has_foreign_queues()
    }

    pub(crate) fn has_foreign_queues(&self) -> bool {
        self.0.queues.iter().any(|queue| queue.vhost != VIRTUAL_HOST)
    }

    /// Whether all queues belong to the hub of `config`. With Compose, other programs may use the
    /// same virtual host.
    pub(crate) fn has_only_queues_of(&self, config: &BusConfig) -> bool {
        let prefix = format!("{}.", config.names.exchange());
        self.0.queues.iter().all(|queue| {
            config.url.virtual_host() == Some(&queue.vhost) && queue.name.starts_with(&prefix)
        })
    }

    /// Whether the operator has bound the queue of measures to further keys or exchanges.
    pub(crate) fn has_custom_binding(&self, names: &Names) -> bool {
        let mut bindings = self.0.bindings.iter().filter(|it| it.destination == names.measures());
        bindings
            .any(|it| it.source != names.exchange() || it.routing_key != Kind::Measure.pattern())
    }

    /// Whether the well-known `guest` credentials may still work.
    pub(crate) fn has_guest(&self) -> bool {
        self.0.user(GUEST).is_some_and(|user| user.password.is_of(GUEST) != Some(false))
    }

    pub(crate) async fn delete_guest(&self) -> Result<(), Failure> {
        delete(&[GUEST.to_owned()]).await
    }

    /// Creates the services' user with `password`, and a virtual host for them alone.
    pub(crate) async fn create_user(&self, password: &str) -> Result<(), Failure> {
        if !self.has_virtual_host() {
            run(&["add_vhost", VIRTUAL_HOST, "--description", DESCRIPTION]).await?;
        }
        let has_password = self.0.user(USER).and_then(|user| user.password.is_of(password));
        let permissions = self.0.permissions(USER, VIRTUAL_HOST);
        if has_password == Some(true) && permissions.is_some() {
            return Ok(());
        }
        let own = r"^(resources(\..*)?|amq\.gen-.*)$".to_owned();
        let write = r"^(resources(\..*)?|amq\.(direct|gen-.*))$".to_owned();
        let permissions = permissions.cloned().unwrap_or(Permissions {
            configure: own.clone(),
            write,
            read: own,
        });
        let credential = RabbitMqCredential {
            password: Password::hash(password)?,
            permissions,
            topics: Vec::new(),
        };
        let mut definitions = Definitions::default();
        definitions.add(USER, VIRTUAL_HOST, &credential, &[]);
        import(definitions).await
    }

    /// Deletes the queues and streams of the services.
    pub(crate) async fn delete_messages(&self) -> Result<(), Failure> {
        if self.has_virtual_host() {
            run(&["delete_vhost", VIRTUAL_HOST]).await?;
        }
        Ok(())
    }

    pub(crate) async fn delete_user() -> Result<(), Failure> {
        delete(&[USER.to_owned()]).await
    }

    fn has_virtual_host(&self) -> bool {
        self.0.vhosts.iter().any(|vhost| vhost.name == VIRTUAL_HOST)
    }
}

/// Erlang code that starts the stream coordinator and the quorum queues of the virtual host `V`, if
/// their configuration files have been emptied.
///
/// RabbitMQ 3.10 rewrites such a file in place when its process has crashed, as on a full disk, and
/// then never starts that process again. Its messages are intact, so it gets a new file. In a
/// cluster the list of members would be lost too, so this is done only on a single node.
/// A queue gets its limits in the background, as that waits for [`ELECT_LEADERS`].
const RESTORE_CONFIGURATIONS: &str = "\
    Restore = fun(System, Name, Key, Machine, Formatter) -> \
      U = ra_directory:uid_of(System, Name), \
      {error, {_Line, _Parser, _Cause}} = ra_log:read_config(ra_env:server_data_dir(System, U)), \
      [Node] = rabbit_mnesia:cluster_nodes(all), \
      ok = ra:start_server(System, #{cluster_name => Name, id => {Name, Node}, uid => U, \
        initial_members => [{Name, Node}], log_init_args => #{uid => U}, metrics_key => Key, \
        machine => Machine, ra_event_formatter => Formatter, tick_timeout => 5000}) \
    end, \
    C = rabbit_stream_coordinator, \
    catch Restore(coordination, C, C, {module, C, #{}}, {C, format_ra_event, []}), \
    [catch begin \
       Restore(quorum_queues, N, R, {module, rabbit_fifo, #{name => N, queue_resource => R}}, \
         {rabbit_quorum_queue, format_ra_event, [R]}), \
       spawn(rabbit_quorum_queue, policy_changed, [Q]) \
     end || Q <- rabbit_amqqueue:list(V), amqqueue:get_type(Q) == rabbit_quorum_queue, \
     {N, _} <- [amqqueue:get_pid(Q)], R <- [amqqueue:get_name(Q)]]";

/// Erlang code that starts a leader election in each quorum queue of the virtual host `V` that has
/// no leader. A queue whose files are gone, as after a reboot with the flash storage setting, comes
/// back empty and does not elect a leader by itself.
const ELECT_LEADERS: &str = "\
    [catch ra:trigger_election(S) || Q <- rabbit_amqqueue:list(V), \
     amqqueue:get_type(Q) == rabbit_quorum_queue, {Name, _} = S <- [amqqueue:get_pid(Q)], \
     ra_leaderboard:lookup_leader(Name) == undefined]";

/// Erlang code that brings back the streams of `V` whose registration was interrupted.
///
/// RabbitMQ 3.10 registers a stream whenever it has restarted the stream's writer. If the node dies
/// in between, as on a full disk, the stream coordinator waits for that registration through all
/// later starts. Once told that the registration has failed, it tries again. No message is lost.
const REGISTER_STREAMS: &str = "\
    [catch ra:process_command({rabbit_stream_coordinator, node()}, \
       {action_failed, Id, #{action => updating_mnesia}}) || Q <- rabbit_amqqueue:list_down(V), \
     amqqueue:get_type(Q) == rabbit_stream_queue, #{name := Id} <- [amqqueue:get_type_state(Q)]]";

/// Starts the queues and streams of `virtual_host` that do not recover by themselves. Then limits
/// every queue and stream to `max_bytes`, or removes that limit.
pub(crate) async fn prepare_queues(
    virtual_host: &'static str,
    max_bytes: Option<u64>,
) -> Result<(), Failure> {
    // Use an operator policy, which leaves ordinary policies in effect.
    let policy = match max_bytes {
        Some(bytes) => format!(
            r#"ok = rabbit_policy:set_op(V, P, <<".">>, [{{<<"max-length-bytes">>, {bytes}}}], 0, <<"queues">>, P)"#
        ),
        None => "rabbit_policy:delete_op(V, P, P)".to_owned(),
    };
    let code = format!(
        "V = <<\"{virtual_host}\">>, P = <<\"resources-flash-storage\">>, \
         {RESTORE_CONFIGURATIONS}, {ELECT_LEADERS}, {REGISTER_STREAMS}, {policy}, ok."
    );
    match run(&["eval", &code]).await {
        // If no limit is wanted, this call normally has nothing to change, so its failure is only a
        // warning.
        Err(failure) if max_bytes.is_none() => {
            tracing::warn!("the broker's queues were not checked: {failure}");
            Ok(())
        }
        done => done.map(drop),
    }
}

/// The number of measures in their queue, including those that analyzers have not acknowledged.
pub(crate) async fn count_measures(config: &BusConfig) -> Result<u64, Failure> {
    let (virtual_host, name) = (config.url.virtual_host().unwrap_or("/"), config.names.measures());
    // For a quorum queue, `list_queues` has only statistics, which are seconds old.
    let code = format!(
        "{{ok, Q}} = rabbit_amqqueue:lookup(rabbit_misc:r(<<{virtual_host:?}>>, queue, <<{name:?}>>)), \
         case amqqueue:get_type(Q) of \
           rabbit_quorum_queue -> \
             {{ok, N, _}} = ra:consistent_query(amqqueue:get_pid(Q), \
               {{rabbit_fifo, query_messages_total, []}}), N; \
           _ -> proplists:get_value(messages, rabbit_amqqueue:info(Q, [messages])) \
         end."
    );
    parse("eval", &run(&["eval", &code]).await?)
}

/// Whether RabbitMQ is in a cluster, even if the other nodes are down.
pub(crate) async fn is_in_cluster() -> Result<bool, Failure> {
    #[derive(Deserialize)]
    struct Cluster {
        disk_nodes: Vec<String>,
        #[serde(default)]
        ram_nodes: Vec<String>,
    }
    let Cluster { disk_nodes, ram_nodes } = run_json(&["cluster_status"]).await?;
    Ok(disk_nodes.len() + ram_nodes.len() > 1)
}

/// Enables all stable feature flags, without which the next version cannot take over the data. In a
/// cluster that is left to the operator, as older nodes could no longer join.
pub(crate) async fn enable_feature_flags() -> Result<(), Failure> {
    if !is_in_cluster().await? {
        run(&["enable_feature_flag", "all"]).await?;
    }
    Ok(())
}

/// Deletes the users that the services of Compose have by default, except for their `current` one.
pub(crate) async fn delete_default_users(current: Option<&str>) -> Result<(), Failure> {
    let former = [GUEST, USER].into_iter().filter(|user| Some(*user) != current);
    delete(&former.map(str::to_owned).collect::<Vec<_>>()).await
}

/// Whether RabbitMQ is the only Erlang node: it is not in a cluster, and no other Erlang program is
/// registered with this host's port mapper (`epmd`).
pub(crate) async fn is_only_node() -> Result<bool, Failure> {
    const LOCAL_NODES: &str = r#"{ok, Nodes} = erl_epmd:names(),
        length([Name || {Name, _} <- Nodes, not lists:prefix("rabbitmqcli", Name)])."#;
    Ok(!is_in_cluster().await? && run(&["eval", LOCAL_NODES]).await?.trim() == "1")
}

/// The definitions that RabbitMQ loads at startup to make `user` its administrator.
pub(crate) fn administrator(user: &str, password: &str) -> Result<String, Failure> {
    let all = || ".*".to_owned();
    let permissions = Permissions { configure: all(), write: all(), read: all() };
    let credential =
        RabbitMqCredential { password: Password::hash(password)?, permissions, topics: Vec::new() };
    let vhosts = vec![Named { name: "/".to_owned() }];
    let mut definitions = Definitions { vhosts, ..Definitions::default() };
    definitions.add(user, "/", &credential, &["administrator"]);
    serde_json::to_string(&definitions).map_err(Failure::failed)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_broker_that_other_programs_use_is_shared() {
        let user = |name: &str| json!({"name": name, "password_hash": "", "tags": []});
        let is_shared = |definitions| {
            RabbitMqInventory(serde_json::from_value(definitions).unwrap()).is_shared()
        };
        assert!(!is_shared(json!({
            "vhosts": [{"name": "/"}, {"name": "resources"}],
            "users": [user(GUEST), user(USER), user("tracker-db")],
            "queues": [{"vhost": "resources"}],
        })));
        assert!(is_shared(json!({"vhosts": [{"name": "shop"}]})));
        assert!(is_shared(json!({"users": [user("shop")]})));
        assert!(is_shared(json!({"queues": [{"vhost": "/"}]})));
    }

    #[test]
    fn queues_and_bindings_of_others_are_found_in_the_hubs_virtual_host() {
        let url = resources_core::bus::BrokerUrl::parse("amqp://localhost/%2f").unwrap();
        let config = BusConfig { url, ..BusConfig::in_memory("test") };
        let inventory =
            |definitions| RabbitMqInventory(serde_json::from_value(definitions).unwrap());
        for (vhost, name, is_ours) in [
            ("/", "resources.on.pager", true),
            ("/", "orders", false),
            ("shop", "resources.a", false),
        ] {
            let found = inventory(json!({"queues": [{"vhost": vhost, "name": name}]}));
            assert_eq!(found.has_only_queues_of(&config), is_ours, "{name}");
        }
        for (source, is_custom) in [("resources", false), ("amq.topic", true)] {
            let found = inventory(json!({"bindings": [
                {"source": source, "destination": "resources.measures", "routing_key": "#.measure"},
            ]}));
            assert_eq!(found.has_custom_binding(&config.names), is_custom);
        }
    }

    #[test]
    fn guest_is_harmless_with_another_password() {
        let with = |password| {
            RabbitMqInventory(
                serde_json::from_str(&administrator(GUEST, password).unwrap()).unwrap(),
            )
        };
        assert!(with(GUEST).has_guest() && !with("with \" in it").has_guest());
    }
}
