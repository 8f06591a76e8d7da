//! Describes the host that is to be added or renamed, and checks that its name does not conflict
//! with another host's.

use resources_core::service::Failure;
use resources_model::contract::HostName;

use crate::commands::host::in_use::NamesInUse;

/// A request to add or rename a host.
#[derive(Debug)]
pub(in crate::commands::host) struct AddRequest {
    /// The new name. `None` uses the hostname that the host reports.
    pub(in crate::commands::host) host: Option<HostName>,
    /// The previous name, for a rename.
    pub(in crate::commands::host) previous_name: Option<HostName>,
    /// Whether the host already sends under its new name, so that only its history remains to be
    /// moved.
    pub(in crate::commands::host) is_live: bool,
    /// Whether the host may take a name that is in use.
    pub(in crate::commands::host) replaces: bool,
    /// Whether the request comes from the dashboard. Advice then mentions no flags or commands.
    pub(in crate::commands::host) is_from_dashboard: bool,
}

impl AddRequest {
    /// Chooses the advice for a terminal or for the dashboard.
    pub(super) fn remedy<'a>(&self, in_terminal: &'a str, in_dashboard: &'a str) -> &'a str {
        if self.is_from_dashboard { in_dashboard } else { in_terminal }
    }

    fn other_name_or_replace(&self) -> String {
        let replace = self.remedy("add --replace", "choose to replace it");
        format!("choose another name, or {replace} if it is that host")
    }

    /// Checks that the name would not be shared by two hosts. The error includes advice.
    pub(super) fn check(&self, names: &NamesInUse) -> Result<(), String> {
        let Some(host) = &self.host else { return Ok(()) };
        let Some(previous_name) = &self.previous_name else {
            return names.conflict(host).filter(|_| !self.replaces).map_or(Ok(()), |user| {
                Err(format!(
                    "{user}, and two hosts with one name hide each other's problems; {}",
                    self.other_name_or_replace()
                ))
            });
        };
        // It is no conflict if the host that uses the new name is the renamed host itself. That is
        // so if it already sends under the new name, or if the rename only changes upper and lower
        // case.
        let is_own = self.is_live || previous_name.as_str().eq_ignore_ascii_case(host.as_str());
        if let Some(user) = names.conflict(host).filter(|_| !is_own || names.is_hub(host)) {
            let remove = self.remedy("run `resources host remove`", "use Remove");
            return Err(format!(
                "{user}; choose another name, or {remove} first for a host that is gone"
            ));
        }
        if !self.is_live && names.has_credentials(host) {
            let merge = self.remedy("run this again with --merge", "choose to merge them");
            return Err(format!(
                "{host} was added before; if it is {previous_name}, which has its new name already, \
                 {merge}; if not, choose another name or remove {host} first"
            ));
        }
        if self.is_live
            && let Some(address) = names.connected_from(previous_name)
        {
            return Err(format!(
                "{previous_name} is still connected from {address}, so it is not {host}; stop its tracker first \
                 if you want to merge them for good"
            ));
        }
        Ok(())
    }

    /// Checks that no connected host would lose its credentials by accident. The error includes
    /// advice.
    pub(super) fn check_connected(&self, names: &NamesInUse) -> Result<(), String> {
        let host = self.host.as_ref().filter(|_| self.previous_name.is_none() && !self.replaces);
        let Some(host) = host else { return Ok(()) };
        names.connected_from(host).map_or(Ok(()), |address| {
            Err(format!(
                "{host} is connected from {address}, and would lose its credentials; {}",
                self.other_name_or_replace()
            ))
        })
    }

    /// The error for a command that ended early for this `reason`. It explains how to continue.
    pub(super) fn unfinished(&self, reason: &str) -> Failure {
        let merge = match (&self.previous_name, &self.host) {
            (Some(_), Some(_)) if self.is_from_dashboard => {
                ", and choose to merge if the host sends under its new name".to_owned()
            }
            (Some(previous_name), Some(host)) => format!(
                ", or `resources host rename {previous_name} {host} --merge` if the host sends under its \
                 new name"
            ),
            _ => String::new(),
        };
        let again = self.remedy("run this again", "get a new install command");
        failure!("{reason}; {again}{merge}")
    }

    /// Chooses the name for a host that reports the hostname `name`. Fails with advice if it is
    /// probably not the intended host.
    pub(super) fn choose_name(&self, name: &str, names: &NamesInUse) -> Result<HostName, String> {
        let Some(host) = &self.host else {
            let other_name = self.remedy(
                "run `resources host add NAME` on the hub with another name",
                "get an install command with another name in the dashboard",
            );
            let host = HostName::new(name).map_err(|error| format!("{error}; {other_name}"))?;
            // Refuse a hostname that is already in use. Many hosts are called `localhost` or
            // `debian`, and the new host would take over the credentials of the existing one.
            let added = || format!("a host called {name} was added before");
            if let Some(user) =
                names.has_credentials(&host).then(added).or_else(|| names.conflict(&host))
            {
                let command = format!("`resources host add {name} --replace`");
                let replace = self.remedy(&command, "one that replaces this name");
                return Err(format!("{user}; {other_name}, or {replace} if it is that host"));
            }
            return Ok(host);
        };
        let is = |known: &HostName| is_same(known.as_str(), name);
        if is(host) || self.previous_name.as_ref().is_some_and(is) {
            return Ok(host.clone());
        }
        Err(format!(
            "this host calls itself {name}, but the command is for {host}; if it is the right \
             one, write {host} in place of $(uname -n) and run the command again"
        ))
    }
}

/// Whether two names are the same, or one is the other without its domain.
fn is_same(one: &str, other: &str) -> bool {
    let extends = |long: &str, short: &str| {
        long.strip_prefix(short).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
    };
    let (one, other) = (one.to_ascii_lowercase(), other.to_ascii_lowercase());
    extends(&one, &other) || extends(&other, &one)
}

#[cfg(test)]
mod tests;
