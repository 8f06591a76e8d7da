//! Provides a second shared RabbitMQ node, for tests that disturb a whole broker. They use it one
//! at a time.

use std::fs::File;
use std::ops::Deref;
use std::sync::OnceLock;

use super::RabbitMq;

/// The environment variable with that node's directory. The example `shared_broker` prints it.
pub const EXCLUSIVE_BROKER_DIRECTORY: &str = "RESOURCES_TEST_EXCLUSIVE_BROKER_DIRECTORY";

/// An Erlang script that undoes what the previous test did, even if that test failed half-way.
const RESET: &str = r#"
    Actor = <<"test">>,
    Logins = rabbit_auth_backend_internal,
    Settings = persistent_term:get(first_settings, application:get_all_env(rabbit)),
    persistent_term:put(first_settings, Settings),
    application:set_env([{rabbit, Settings}]),
    rabbit:is_running() orelse rabbit:start(),
    ok = vm_memory_monitor:set_vm_memory_high_watermark(0.8),
    Users = [proplists:get_value(user, User) || User <- Logins:list_users()],
    [ok = Logins:delete_user(User, Actor) || User <- Users, User =/= <<"guest">>],
    rabbit_vhost:exists(<<"/">>) andalso rabbit_vhost:delete(<<"/">>, Actor),
    ok = rabbit_vhost:add(<<"/">>, Actor),
    ok = Logins:set_permissions(<<"guest">>, <<"/">>, <<".*">>, <<".*">>, <<".*">>, Actor)
"#;

/// A node in its initial state, which no other test uses until this value is dropped. A test may
/// block, freeze, stop and reconfigure it. A test that kills its node must start its own
/// [`RabbitMq`].
#[derive(Debug)]
pub struct ExclusiveNode {
    node: &'static RabbitMq,
    _lock: File,
}

impl ExclusiveNode {
    /// Waits until the node is free.
    ///
    /// # Panics
    /// When RabbitMQ does not start.
    #[must_use]
    pub fn acquire() -> Self {
        static NODE: OnceLock<RabbitMq> = OnceLock::new();
        let node = NODE.get_or_init(|| RabbitMq::attach_or_start(EXCLUSIVE_BROKER_DIRECTORY));
        let lock = File::create(node.dir().join("lock")).expect("the node's directory");
        lock.lock().expect("a file that can be locked");
        node.thaw();
        node.evaluate(RESET.trim());
        Self { node, _lock: lock }
    }
}

impl Deref for ExclusiveNode {
    type Target = RabbitMq;

    fn deref(&self) -> &RabbitMq {
        self.node
    }
}
