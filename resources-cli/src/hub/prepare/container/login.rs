//! Chooses the credentials of the services in Docker Compose, and passes their broker URL to the
//! other containers through a volume.

use std::os::unix::fs::chown;
use std::path::Path;

use resources_accounts::Secret;
use resources_core::service::Failure;

use crate::hub::credentials::rabbitmq::encoded;
use crate::hub::credentials::rabbitmq::services::{GUEST, USER, administrator};
use crate::hub::files::{cannot_write, create_dir, read, update, write};
use crate::hub::paths::BROKER_URL_FILE;
use crate::hub::prepare::rabbitmq;
use crate::hub::system::write_for;
use crate::hub::variables::variable;

/// The URL for containers in the network of Compose.
const URL: &str = "/etc/resources/broker/url";

/// The URL for programs in the host's network, such as the tracker.
pub(crate) const URL_ON_HOST: &str = "/etc/resources/broker/url-on-host";

/// The group of the services in the `Dockerfile`, which can read both URLs.
const SERVICES_GROUP: u32 = 10001;

/// The generated password. Backups have it, so that the operator's programs survive a restore.
const PASSWORD_FILE: &str = "/etc/resources/hub/rabbitmq-password";

const DEFINITIONS: &str = "/etc/rabbitmq/resources-login.json";

/// Writes the URLs that `url` makes of the broker's two addresses.
pub(super) fn share_urls(url: impl Fn(&str) -> String, address: &str) -> Result<(), Failure> {
    let published = variable("BROKER_PUBLISHED", address);
    for (file, address) in [(Path::new(URL), address), (Path::new(URL_ON_HOST), &published)] {
        file.parent().map_or(Ok(()), create_dir)?;
        update(file, &url(address), 0o440)?;
        chown(file, None, Some(SERVICES_GROUP)).map_err(|error| cannot_write(file, &error))?;
    }
    Ok(())
}

/// Whether `.env` has the variable with RabbitMQ's password.
pub(super) fn is_configured() -> bool {
    !variable("RABBITMQ_PASSWORD", "").is_empty()
}

/// The services' user on RabbitMQ.
pub(super) struct Login {
    user: String,
    password: String,
}

impl Login {
    pub(super) fn open() -> Result<Self, Failure> {
        let [user, password] = ["RABBITMQ_USER", "RABBITMQ_PASSWORD"].map(|it| variable(it, GUEST));
        Self::choose(user, password, Path::new(PASSWORD_FILE))
    }

    /// Keeps the operator's credentials, unless everybody knows the password. In that case the
    /// password is that in `file`, which is generated once.
    fn choose(user: String, password: String, file: &Path) -> Result<Self, Failure> {
        if password != GUEST {
            return Ok(Self { user, password });
        }
        let stored = read(file)?.map(|text| text.trim().to_owned()).filter(|it| !it.is_empty());
        let password = if let Some(password) = stored {
            password
        } else {
            let password = Secret::random().map_err(Failure::failed)?.reveal().to_owned();
            file.parent().map_or(Ok(()), create_dir)?;
            write(file, &password, 0o600)?;
            password
        };
        Ok(Self { user: if user == GUEST { USER.to_owned() } else { user }, password })
    }

    fn url(&self, address: &str) -> String {
        format!("amqp://{}:{}@{address}/%2f\n", encoded(&self.user), encoded(&self.password))
    }

    /// Makes RabbitMQ load these credentials at each start, and gives them to all its clients.
    pub(super) fn configure(&self) -> Result<(), Failure> {
        let definitions = administrator(&self.user, &self.password)?;
        write_for(rabbitmq::GROUP, Path::new(DEFINITIONS), &definitions)?;
        // A former `guest` can be deleted only after the start. Until then it stays in this container.
        let guest = if self.user == GUEST { "" } else { "loopback_users.guest = true\n" };
        rabbitmq::configure(("login.conf", &format!("load_definitions = {DEFINITIONS}\n{guest}")))?;
        update(Path::new(BROKER_URL_FILE), &self.url("localhost:5672"), 0o600)?;
        share_urls(|address| self.url(address), "rabbitmq:5672")
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt as _;

    use resources_core::bus::BrokerUrl;

    use super::*;

    fn choose(user: &str, password: &str, file: &Path) -> Login {
        Login::choose(user.to_owned(), password.to_owned(), file).unwrap()
    }

    #[test]
    fn the_default_credentials_are_replaced_once_for_each_hub() {
        let directory = tempfile::tempdir().unwrap();
        let [file, other] = ["hub/password", "other"].map(|name| directory.path().join(name));
        let first = choose(GUEST, GUEST, &file);
        assert_eq!(first.user, USER);
        assert!(first.password.len() >= 32);
        assert_eq!(file.metadata().unwrap().permissions().mode() & 0o777, 0o600);
        let renamed = choose("anna", GUEST, &file);
        assert_eq!((renamed.user.as_str(), &renamed.password), ("anna", &first.password));
        assert_ne!(choose(GUEST, GUEST, &other).password, first.password);
    }

    #[test]
    fn the_operators_credentials_may_have_any_characters() {
        let directory = tempfile::tempdir().unwrap();
        let file = directory.path().join("password");
        let url = choose("a@b", "p:/?#%@ ü", &file).url("hub:5672");
        assert_eq!(url, "amqp://a%40b:p%3a%2f%3f%23%25%40%20%c3%bc@hub:5672/%2f\n");
        assert_eq!(BrokerUrl::parse(&url).unwrap().user(), Some("a@b"));
        assert_eq!(choose(GUEST, "own", &file).url("hub"), "amqp://guest:own@hub/%2f\n");
        assert!(!file.exists());
    }
}
