//! Collects the keys of all protocols. Its tests write the dashboard's form and the tables in the
//! reference, which `make reference` runs.

use std::collections::HashSet;
use std::sync::LazyLock;

use toml::de::DeTable;

use crate::keys::description::{Holds, Key};
use crate::keys::items;
use crate::protocol::PROTOCOLS;

/// Yields every key once. Protocols may word a key differently, but agree on what it holds.
pub(super) fn all() -> impl Iterator<Item = &'static Key> {
    static ALL: LazyLock<Vec<&Key>> = LazyLock::new(|| {
        let mut names = HashSet::new();
        PROTOCOLS.iter().flat_map(|it| it.keys()).filter(|key| names.insert(key.name)).collect()
    });
    ALL.iter().copied()
}

pub(super) fn find(name: &str) -> Option<&'static Key> {
    all().find(|key| key.name == name)
}

/// The paths of the certificate and secret files that a table names.
pub(super) fn named_files<'a>(table: &'a DeTable<'a>) -> Vec<&'a str> {
    let secret_files = |secret| items(secret).iter().filter_map(|part| part.get_ref().get("file"));
    let mut paths = Vec::new();
    for (key, value) in table {
        match (find(key.get_ref()).map(|key| key.holds), value.get_ref().as_table()) {
            (Some(Holds::File), _) => paths.push(value),
            (Some(Holds::Secret), _) => paths.extend(secret_files(value)),
            (Some(Holds::Secrets), Some(all)) => paths.extend(all.values().flat_map(secret_files)),
            _ => {}
        }
    }
    paths.into_iter().filter_map(|path| path.get_ref().as_str()).collect()
}

#[cfg(test)]
mod tests;
