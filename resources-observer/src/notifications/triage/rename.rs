//! Moves the alerts of a renamed host to its new name, with all that people did about them.

use resources_core::contract::HostName;

use super::{Episode, Triage};

impl Episode {
    fn rename(&mut self, successor: &HostName) {
        let messages = [Some(&mut self.raised), self.revised.as_deref_mut(), self.cleared.as_mut()];
        messages.into_iter().flatten().for_each(|message| message.host = successor.clone());
    }
}

impl Triage {
    /// Has the open alerts of `host` remember that name, for a service that knows them by it.
    pub(in crate::notifications) fn keep_first_host(&mut self, host: &HostName) {
        let all = self.active.of_host(host).chain(self.held_back.values());
        let ids: Vec<_> =
            all.filter(|it| it.raised.host == *host).map(|it| it.raised.id.clone()).collect();
        for id in ids {
            if let Some(episode) = self.episode_mut(&id) {
                episode.first_host.get_or_insert_with(|| host.clone());
            }
        }
    }

    pub(in crate::notifications) fn rename(&mut self, host: &HostName, successor: &HostName) {
        for mut episode in self.active.take_of_host(host) {
            episode.rename(successor);
            self.changes.episodes.insert(episode.raised.id.clone());
            self.active.insert(episode);
        }
        for episode in self.held_back.values_mut().filter(|it| it.raised.host == *host) {
            episode.rename(successor);
            self.changes.episodes.insert(episode.raised.id.clone());
        }
        if let Some(mut incidents) = self.incidents.open.remove(host) {
            incidents.iter_mut().for_each(|episode| episode.rename(successor));
            self.incidents.open.entry(successor.clone()).or_default().extend(incidents);
            self.changes.incidents.extend([host.clone(), successor.clone()]);
        }
        self.silences.rename(host, successor, &mut self.changes.silences);
    }
}
