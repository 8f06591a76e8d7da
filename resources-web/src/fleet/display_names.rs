//! The display names of hosts, as the observer reports them.

use std::collections::BTreeMap;

use resources_core::contract::{DisplayName, HostName};

use super::Fleet;
use crate::protocol::Info;

impl Fleet {
    pub(crate) fn display_name(&self, host: &HostName) -> Option<&str> {
        self.display_names.get(host).map(DisplayName::as_str)
    }

    pub(crate) fn display_names(&self) -> BTreeMap<HostName, DisplayName> {
        self.display_names.clone()
    }

    /// Sets or clears the display name that the observer reported. Once there are `max_hosts`
    /// names, those of unknown hosts are dropped.
    pub(crate) fn set_display_name(&mut self, host: HostName, name: Option<DisplayName>) {
        let index = self.indices.get(&host).copied();
        let has_room = index.is_some() || self.display_names.len() < self.max_hosts;
        let before = match name.clone().filter(|_| has_room) {
            Some(name) => self.display_names.insert(host, name),
            None => self.display_names.remove(&host),
        };
        if let Some(index) = index.filter(|_| before != name)
            && let Some(entry) = self.entry_mut(index)
        {
            entry.resend_info();
            self.note_change(index);
        }
    }

    pub(super) fn add_display_names(&self, hosts: &mut [(u32, Info)]) {
        for (_, info) in hosts {
            info.display_name = self.display_name(&info.host).map(Into::into);
        }
    }
}
