//! Gives a test its own RabbitMQ virtual host, on a node that tests share.

use std::sync::OnceLock;

use super::{RabbitMq, unique_exchange};

/// The environment variable with the directory of the node that all test processes share. The
/// example `shared_broker` prints it.
pub const SHARED_BROKER_DIRECTORY: &str = "RESOURCES_TEST_BROKER_FOLDER";

/// RabbitMQ's module for users and permissions.
const AUTH_MODULE: &str = "rabbit_auth_backend_internal";

/// The author of a change in the node's log.
const ACTOR: &str = r#"<<"test">>"#;

/// The node that the tests of this process share, and those of other processes when
/// [`SHARED_BROKER_DIRECTORY`] is set.
pub(super) fn shared_node() -> &'static RabbitMq {
    static NODE: OnceLock<RabbitMq> = OnceLock::new();
    NODE.get_or_init(|| RabbitMq::attach_or_start(SHARED_BROKER_DIRECTORY))
}

/// A virtual host with its own queues, users and permissions. It is for tests that need more than
/// their own exchange, but neither stop the node nor change its settings.
#[derive(Debug)]
pub struct VirtualHost(String);

impl VirtualHost {
    /// Creates a virtual host on the shared node, with all permissions for `guest`.
    #[expect(clippy::new_without_default, reason = "each call creates another one on the node")]
    pub fn new() -> Self {
        let name = unique_exchange();
        shared_node().evaluate(&format!("ok = rabbit_vhost:add({}, {ACTOR})", binary(&name)));
        let this = Self(name);
        this.set_permissions("guest", [".*"; 3]);
        this
    }

    /// Its URL for `guest`.
    pub fn url(&self) -> String {
        self.url_of("guest", "guest")
    }

    /// Its URL for another user.
    pub fn url_of(&self, user: &str, password: &str) -> String {
        format!("amqp://{user}:{password}@127.0.0.1:{}/{}", shared_node().port(), self.0)
    }

    /// Creates a user with a unique name, the password `secret`, and these permissions to
    /// configure, write and read. Returns the name.
    pub fn add_user(&self, permissions: [&str; 3]) -> String {
        let user = unique_exchange();
        shared_node().add_user(&user, "secret");
        self.set_permissions(&user, permissions);
        user
    }

    /// How many of its connections have a name that ends with `end`.
    pub fn count_connections(&self, end: &str) -> u64 {
        let count = shared_node().evaluate(&format!(
            "length([Name || [{{vhost, {}}}, {{_, Properties}}] \
               <- rabbit_networking:connection_info_all([vhost, client_properties]), \
               {{<<\"connection_name\">>, _, Name}} <- Properties, \
               lists:suffix({end:?}, binary_to_list(Name))])",
            binary(&self.0)
        ));
        count.parse().expect("a number")
    }

    fn set_permissions(&self, user: &str, [configure, write, read]: [&str; 3]) {
        self.ctl(&["set_permissions", user, configure, write, read]);
    }

    /// Runs `rabbitmqctl` for this virtual host, and returns what it prints.
    ///
    /// # Panics
    /// When the command fails.
    pub fn ctl(&self, arguments: &[&str]) -> String {
        // Starting `rabbitmqctl` takes over a second of CPU, so frequent commands call the node
        // directly.
        if let [command @ ("set_permissions" | "set_topic_permissions"), user, rest @ ..] =
            arguments
        {
            let words = [*user, &self.0].into_iter().chain(rest.iter().copied());
            let words = words.map(binary).collect::<Vec<_>>().join(", ");
            return shared_node()
                .evaluate(&format!("ok = {AUTH_MODULE}:{command}({words}, {ACTOR})"));
        }
        shared_node().ctl(&[&["-p", &self.0], arguments].concat())
    }
}

/// Formats `text` as an Erlang binary.
fn binary(text: &str) -> String {
    format!("<<{text:?}>>")
}
