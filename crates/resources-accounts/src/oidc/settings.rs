//! Defines and validates the `--oidc-*` settings of single sign-on.

use std::path::PathBuf;

use clap::Args;
use resources_service::origin::is_loopback;
use resources_service::{Failure, Hidden, file_parser};
use url::Url;

use crate::Role;

/// Settings of OpenID Connect as given on the command line or in the environment.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "OpenID Connect")]
pub struct OidcArgs {
    /// Enable single sign-on with this OpenID Connect provider, such as `https://id.example.com`.
    ///
    /// The dashboard then always requires sign-in, and a local user must exist.
    #[arg(long, value_name = "ISSUER", env = "RESOURCES_OIDC_ISSUER", value_parser = parse_url)]
    pub oidc_issuer: Option<Url>,

    /// The client ID that is registered at the provider.
    #[arg(long, value_name = "ID", env = "RESOURCES_OIDC_CLIENT_ID")]
    pub oidc_client_id: Option<String>,

    /// The client secret; a public client has none. Other users of this host can read the command
    /// line, so prefer the environment variable or a file.
    #[arg(
        long,
        value_name = "SECRET",
        env = "RESOURCES_OIDC_CLIENT_SECRET",
        hide_env_values = true,
        allow_hyphen_values = true,
        value_parser = parse_secret
    )]
    pub oidc_client_secret: Option<Hidden>,

    /// A file with the client secret, read at startup.
    #[arg(
        long,
        value_name = "FILE",
        env = "RESOURCES_OIDC_CLIENT_SECRET_FILE",
        conflicts_with = "oidc_client_secret",
        value_parser = file_parser()
    )]
    pub oidc_client_secret_file: Option<PathBuf>,

    /// The public URL of the dashboard, such as `https://hub.example.com:8888/`.
    ///
    /// Register this URL, followed by `api/v1/session/sso/callback`, as the redirect URI.
    #[arg(long, value_name = "ADDRESS", env = "RESOURCES_OIDC_PAGE_URL", value_parser = parse_url)]
    pub oidc_page_url: Option<Url>,

    /// The label of the single sign-on button.
    #[arg(
        long,
        value_name = "TEXT",
        env = "RESOURCES_OIDC_LABEL",
        default_value = "Sign in with your company account"
    )]
    pub oidc_label: String,

    /// The scopes to request in addition to `openid`, separated by commas or spaces. By default
    /// `profile`, `email` and `groups`, if the provider offers them.
    #[arg(long, value_name = "SCOPE", env = "RESOURCES_OIDC_SCOPES", value_delimiter = ',')]
    pub oidc_scopes: Vec<String>,

    /// The claim that holds a user's groups. Use dots for nested claims: `realm_access.roles`.
    #[arg(
        long,
        value_name = "CLAIM",
        env = "RESOURCES_OIDC_GROUPS_CLAIM",
        default_value = "groups"
    )]
    pub oidc_groups_claim: String,

    /// The groups whose members are admins. Repeat the flag or separate groups with commas; write a
    /// comma within a name as `\,`.
    #[arg(long, value_name = "GROUP", env = "RESOURCES_OIDC_ADMIN_GROUPS", value_delimiter = ',')]
    pub oidc_admin_groups: Vec<String>,

    /// The groups whose members are operators.
    #[arg(
        long,
        value_name = "GROUP",
        env = "RESOURCES_OIDC_OPERATOR_GROUPS",
        value_delimiter = ','
    )]
    pub oidc_operator_groups: Vec<String>,

    /// The groups whose members are viewers. Users in none of the groups cannot sign in.
    #[arg(long, value_name = "GROUP", env = "RESOURCES_OIDC_VIEWER_GROUPS", value_delimiter = ',')]
    pub oidc_viewer_groups: Vec<String>,

    /// A PEM file with the CA certificate of the provider, trusted instead of the system's.
    #[arg(long, value_name = "FILE", env = "RESOURCES_OIDC_CA_FILE", value_parser = file_parser())]
    pub oidc_ca_file: Option<PathBuf>,
}

/// The validated settings of OpenID Connect.
#[derive(Debug, Clone)]
pub struct OidcSettings {
    pub args: OidcArgs,
    pub issuer: Url,
    pub(crate) client_id: String,
    /// The dashboard's public URL, including the base path and a trailing slash.
    pub page_url: Url,
    /// Each group, with the role of its members.
    pub(crate) roles: Vec<(String, Role)>,
}

impl OidcArgs {
    /// Validates the settings; `None` if single sign-on is not configured. `base_path` ends with a
    /// slash.
    pub fn settings(
        &self,
        base_path: &str,
        has_users_file: bool,
    ) -> Result<Option<OidcSettings>, Failure> {
        let needs = |what: &str| Failure::settings(format!("OpenID Connect needs {what}"));
        let by_role = [
            (&self.oidc_admin_groups, Role::Admin),
            (&self.oidc_operator_groups, Role::Operator),
            (&self.oidc_viewer_groups, Role::Viewer),
        ];
        let roles = by_role.into_iter().flat_map(|(groups, role)| {
            group_names(groups).into_iter().map(move |group| (group, role))
        });
        let roles: Vec<_> = roles.filter(|(group, _)| !group.is_empty()).collect();
        let Some(issuer) = self.oidc_issuer.clone() else {
            // Other OIDC settings without an issuer are an error. Otherwise a typo in the name of
            // the issuer's environment variable would silently turn off single sign-on, and with it
            // the requirement to sign in.
            return match self.oidc_client_id.is_some() || !roles.is_empty() {
                true => Err(needs("--oidc-issuer (RESOURCES_OIDC_ISSUER), the provider's address")),
                false => Ok(None),
            };
        };
        let client_id = self.oidc_client_id.clone().filter(|id| !id.is_empty());
        let client_id =
            client_id.ok_or_else(|| needs("--oidc-client-id (RESOURCES_OIDC_CLIENT_ID)"))?;
        let page_url = self.oidc_page_url.clone().ok_or_else(|| {
            needs("--oidc-page-url (RESOURCES_OIDC_PAGE_URL), the URL of the dashboard")
        })?;
        if roles.is_empty() {
            return Err(needs(
                "a group, or everybody would be refused; name one with --oidc-admin-groups \
                 (RESOURCES_OIDC_ADMIN_GROUPS), --oidc-operator-groups or --oidc-viewer-groups",
            ));
        }
        if !has_users_file {
            return Err(needs("a users file; name one with --users (RESOURCES_USERS)"));
        }
        let page_url = with_base_path(page_url, base_path)?;
        Ok(Some(OidcSettings { args: self.clone(), issuer, client_id, page_url, roles }))
    }
}

impl OidcSettings {
    /// The secret of the client, from its setting or its file.
    pub(crate) fn client_secret(&self) -> Result<Option<Hidden>, Failure> {
        let Some(file) = &self.args.oidc_client_secret_file else {
            return Ok(self.args.oidc_client_secret.clone());
        };
        let secret = serde_json::from_value(serde_json::json!({"file": file.to_string_lossy()}));
        secret.map_err(|error| Failure::settings(format!("--oidc-client-secret-file: {error}")))
    }
}

fn with_base_path(mut page_url: Url, base_path: &str) -> Result<Url, Failure> {
    let (path, base) = (format!("{}/", page_url.path().trim_end_matches('/')), base_path);
    // The URL's path must match the base path if both are set. Without a base path the URL may have
    // any path, because a reverse proxy may strip that prefix.
    if path != "/" && base != "/" && path != base {
        return Err(Failure::settings(format!(
            "--oidc-page-url has the path {path}, but --base-path is {base}; write the same in both"
        )));
    }
    page_url.set_path(if path == "/" { base } else { &path });
    Ok(page_url)
}

fn parse_url(text: &str) -> Result<Url, &'static str> {
    let url = Url::parse(text).ok().filter(|url| matches!(url.scheme(), "https" | "http"));
    let url = url.ok_or("write an address such as https://name.example.com")?;
    if url.scheme() == "http" && !url.host_str().is_some_and(is_loopback) {
        return Err("others could read a sign-in over plain HTTP; write an address with https://");
    }
    if url.query().is_some() || url.fragment().is_some() || url.authority().contains('@') {
        return Err(
            "write the address without credentials, and without `?` or `#` and what follows",
        );
    }
    if url.path().contains("/.well-known/") {
        return Err("write the address without /.well-known/openid-configuration");
    }
    Ok(url)
}

fn parse_secret(text: &str) -> Result<Hidden, serde_json::Error> {
    serde_json::from_value(text.into())
}

/// Rejoins the group names that clap has split at an escaped comma, `\,`.
fn group_names(pieces: &[String]) -> Vec<String> {
    let names = pieces.split_inclusive(|piece| !piece.ends_with('\\'));
    names.map(|name| name.join(",").replace("\\,", ",").trim().to_owned()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_loopback_may_do_without_https() {
        for text in ["https://id.example.com/o/", "http://localhost:9000", "http://[::1]/"] {
            assert!(parse_url(text).is_ok(), "{text}");
        }
        for text in [
            "id.example.com",
            "http://id.example.com",
            "http://localhost.example.com",
            "https://a:b@id.example.com",
            "https://hub.example.com/#/alerts",
            "https://id.example.com/.well-known/openid-configuration",
        ] {
            assert!(parse_url(text).is_err(), "{text}");
        }
    }

    #[test]
    fn a_group_may_have_commas() {
        assert_eq!(
            group_names(&["cn=it\\", "dc=a", " ops"].map(String::from)),
            ["cn=it,dc=a", "ops"]
        );
    }
}
