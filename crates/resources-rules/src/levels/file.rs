//! The structure of the levels file. An unknown key is an error.

use std::collections::BTreeMap;

use resources_model::contract::{HostName, Labels, Thresholds};
use resources_service::settings_file::{HostPatterns, SpannedError, by_mount_point};
use serde::Deserialize;
use toml::Spanned;
use toml::de::{DeString, DeTable, DeValue, Deserializer};

use super::LevelTable;

/// The whole file.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct LevelsFile {
    pub(super) default: LevelTable,
    pub(super) group: Vec<Spanned<Group>>,
    pub(super) host: BTreeMap<HostName, LevelTable>,
    /// Groups in the notation of version 0.1. See [`translate`].
    #[serde(rename = "[[host]]")]
    old_group: Vec<Spanned<Group>>,
}

/// A `[[group]]`: thresholds for the hosts that match a pattern and have all the labels.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of thresholds, as in [[group]]")]
pub(super) struct Group {
    #[serde(alias = "pattern")]
    pub(super) hosts: Option<HostPatterns>,
    #[serde(default)]
    pub(super) labels: Labels,
    cpu: Option<Thresholds>,
    memory: Option<Thresholds>,
    swap: Option<Thresholds>,
    disk: Option<Thresholds>,
    #[serde(default, deserialize_with = "by_mount_point")]
    disks: BTreeMap<Box<str>, Thresholds>,
}

impl Group {
    pub(super) fn into_table(self) -> LevelTable {
        let Self { cpu, memory, swap, disk, disks, .. } = self;
        LevelTable { cpu, memory, swap, disk, disks }
    }
}

/// Parses the text of a levels file.
pub(super) fn read(text: &str) -> Result<LevelsFile, SpannedError> {
    let mut document = DeTable::parse(text)?;
    translate(document.get_mut());
    let mut file = LevelsFile::deserialize(Deserializer::from(document))?;
    file.group.append(&mut file.old_group);
    file.group.sort_by_key(|group| group.span().start);
    let selects_no_host = |group: &Group| group.hosts.is_none() && group.labels.is_empty();
    match file.group.iter().find(|group| selects_no_host(group.get_ref())) {
        Some(group) => {
            Err(SpannedError::of(group, "a [[group]] needs hosts, such as \"db-*\", or labels"))
        }
        None => Ok(file),
    }
}

/// Translates the notation of version 0.1, in which `[[host]]` with a `pattern` was a group, and
/// `"disk:/var"` stood for `disks."/var"`.
fn translate(file: &mut DeTable<'_>) {
    if file.get("host").is_some_and(|hosts| hosts.get_ref().is_array())
        && let Some((key, hosts)) = file.remove_entry("host")
    {
        file.insert(Spanned::new(key.span(), "[[host]]".into()), hosts);
    }
    for (_, value) in file.iter_mut() {
        match value.get_mut() {
            DeValue::Table(table) => translate_disks(table),
            DeValue::Array(tables) => {
                for table in tables.iter_mut() {
                    if let DeValue::Table(table) = table.get_mut() {
                        translate_disks(table);
                    }
                }
            }
            _ => {}
        }
    }
}

/// The prefix of the keys of single disks in version 0.1.
const DISK: &str = "disk:";

fn translate_disks(table: &mut DeTable<'_>) {
    let is_disk = |name: &&Spanned<DeString<'_>>| {
        name.get_ref().len() > DISK.len() && name.get_ref().starts_with(DISK)
    };
    let names: Vec<_> = table.keys().filter(is_disk).cloned().collect();
    for name in names {
        let Some(thresholds) = table.remove(&name) else { continue };
        let disks = Spanned::new(name.span(), "disks".into());
        let disks = table
            .entry(disks)
            .or_insert_with(|| Spanned::new(name.span(), DeValue::Table(DeTable::new())));
        if let DeValue::Table(disks) = disks.get_mut() {
            let mount_point = name.get_ref()[DISK.len()..].to_owned();
            disks.insert(Spanned::new(name.span(), mount_point.into()), thresholds);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::levels::LevelRules;

    fn error(text: &str) -> String {
        LevelRules::parse("t.toml", text).expect_err(text).to_string()
    }

    #[test]
    fn an_empty_file_changes_nothing() {
        assert_eq!(read("").unwrap().default, LevelTable::default());
    }

    #[test]
    fn every_error_names_file_and_line_and_what_is_allowed() {
        for (text, line, wanted) in [
            ("[default]\ncpu = { medium = 80, high = 20 }", 2, "0 ≤ medium ≤ high ≤ 100"),
            ("[default]\n\ncpu = { medium = 8, high = 120 }", 3, "0 ≤ medium ≤ high ≤ 100"),
            ("[default]\ncpu = { medium = nan, high = 1 }", 2, "0 ≤ medium ≤ high ≤ 100"),
            ("[default]\ncpu = { medium = 8 }", 2, "{ medium = 25, high = 75 }"),
            ("[default]\ncpu = 8", 2, "{ medium = 25, high = 75 }"),
            ("[default]\ncpu = { medium = 8, hihg = 9 }", 2, "`hihg`, expected `medium` or `high`"),
            ("[default]\ncpu = { medium = \"a\", high = 9 }", 2, "from 0 to 100"),
            (
                "[default]\ngpu = { medium = 8, high = 9 }",
                2,
                "`gpu`, expected one of `cpu`, `memory`",
            ),
            ("[default]\n\"disk:\" = { medium = 8, high = 9 }", 2, "`disks`"),
            ("[default]\n[default.disks]\n\"/\" = 5", 3, "{ medium = 25, high = 75 }"),
            ("[defaults]\n", 1, "`defaults`, expected one of `default`, `group`, `host`"),
            ("\ndefault = 1\n", 2, "a table of thresholds"),
            ("[host]\npattern = \"a\"", 2, "a table of thresholds"),
            ("[host.\"a b\"]\n", 1, "host name \"a b\""),
            ("\n[host.db.example.com]\n", 2, "write [host.\"db.example.com\"]"),
            ("[default]\ndisks.\"/var/\" = { medium = 8, high = 9 }", 2, "not a mount point"),
            ("host = [1]", 1, "[[group]]"),
            ("[group]\nhosts = \"a\"", 1, "expected a list; write [[group]]"),
            ("\n[[group]]\ncpu = { medium = 8, high = 9 }", 2, "needs hosts, such as \"db-*\""),
            ("[[host]]\ncpu = { medium = 8, high = 9 }", 1, "needs hosts, such as \"db-*\""),
            ("[[host]]\npattern = 5", 2, "\"db-*\""),
            ("[[host]]\npattern = \"\"", 2, "\"db-*\""),
            ("[[host]]\npattern = \"a[\"", 2, "\"a[\""),
            ("[default\n", 1, ""),
            ("[default]\ncpu = { medium = 8, high = 9 }\ncpu = 1", 3, "duplicate key"),
        ] {
            let error = error(text);
            assert!(error.starts_with(&format!("t.toml, line {line}: ")), "{text}: {error}");
            assert!(error.contains(wanted), "{text}: {error}");
            assert_eq!(error.lines().count(), 1, "{error}");
        }
    }
}
