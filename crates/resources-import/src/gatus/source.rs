//! Finds a Gatus configuration in plain files, Helm values and Kubernetes manifests, and merges its
//! parts as Gatus does.

use std::fs;
use std::path::Path;

use resources_service::read_text;
use serde_json::Value;

use super::variables;
use crate::yaml;

/// The keys that list endpoints. `services` is the former name of `endpoints`.
const LISTS: [&str; 4] = ["endpoints", "services", "external-endpoints", "suites"];

/// What a value counts towards the size limit in addition to its text, because many tiny values
/// take far more memory than their text.
const VALUE_BYTES: usize = 32;

#[derive(Default)]
pub(crate) struct Source {
    merged: Value,
    /// The size of all documents so far, with their anchors resolved.
    bytes: usize,
}

impl Source {
    /// Adds the YAML documents in `text`. They are also returned, so that the caller can try other
    /// tools' formats if they are not a Gatus configuration.
    pub(crate) fn add(&mut self, text: &str) -> Result<Vec<Value>, String> {
        // Replace the environment variables with marks first, as a text with `${NAME}` need not be
        // valid YAML.
        self.add_marked(&variables::mark(text), true)
    }

    /// Returns the merged configuration; `None` if it has no endpoints.
    pub(crate) fn finish(self) -> Option<Value> {
        LISTS.iter().any(|key| self.merged[key].is_array()).then_some(self.merged)
    }

    fn add_marked(&mut self, text: &str, is_file: bool) -> Result<Vec<Value>, String> {
        let add = |document: Result<Value, String>| {
            let document = document?;
            // Each value follows one of these characters, also within `any(…)` and between
            // environment variables.
            let json = document.to_string();
            let values = json.matches([',', '[', '{', variables::BEGIN]).count();
            self.bytes += json.len() + values * VALUE_BYTES;
            if self.bytes > yaml::MAX_BYTES {
                return Err(yaml::TOO_LARGE.into());
            }
            let has_list = LISTS.iter().any(|key| document[key].is_array());
            if has_list && document.get("apiVersion").is_none() {
                merge(&mut self.merged, document.clone());
            } else {
                self.search(&document, is_file)?;
            }
            Ok(document)
        };
        yaml::documents(text).map(add).collect()
    }

    /// Searches `node` for configurations. With `opens_texts`, also searches embedded files, as in
    /// a `ConfigMap`.
    fn search(&mut self, node: &Value, opens_texts: bool) -> Result<(), String> {
        let has_one = |text: &str| {
            ["endpoints:", "external-endpoints:", "suites:", "alerting:"]
                .iter()
                .any(|key| text.lines().any(|line| line.starts_with(key)))
        };
        match node {
            _ if is_configuration(node) => merge(&mut self.merged, node.clone()),
            Value::Object(table) => {
                table.values().try_for_each(|it| self.search(it, opens_texts))?;
            }
            Value::Array(list) => list.iter().try_for_each(|it| self.search(it, opens_texts))?,
            Value::String(text) if opens_texts && has_one(text) => {
                let added = self.add_marked(text, false);
                added.map_err(|reason| format!("in the embedded configuration: {reason}"))?;
            }
            _ => {}
        }
        Ok(())
    }
}

/// Whether `node` is part of a Gatus configuration. The key `endpoints` is not enough, as other
/// Kubernetes objects have it too.
fn is_configuration(node: &Value) -> bool {
    let entries = |key: &str| node[key].as_array().into_iter().flatten();
    let mut providers = node["alerting"].as_object().into_iter().flat_map(|all| all.values());
    entries("endpoints").any(|it| it["url"].is_string() && it["conditions"].is_array())
        || entries("external-endpoints").next().is_some()
        || entries("suites").any(|it| it["endpoints"].is_array())
        || providers.any(|provider| provider["default-alert"].is_object())
        || node["maintenance"]["start"].is_string()
}

fn merge(into: &mut Value, from: Value) {
    match (into, from) {
        (Value::Object(into), Value::Object(from)) => {
            for (key, value) in from {
                merge(into.entry(key).or_insert(Value::Null), value);
            }
        }
        (Value::Array(into), Value::Array(from)) => into.extend(from),
        (_, Value::Null) => {}
        (into, from) => *into = from,
    }
}

/// Merges the YAML files in and below `directory`.
pub(crate) fn read_directory(directory: &Path) -> Result<Value, String> {
    let (mut source, mut waiting) = (Source::default(), vec![directory.to_owned()]);
    while let Some(path) = waiting.pop() {
        let name = path.strip_prefix(directory).unwrap_or(&path).display();
        let failed = |reason: &dyn ToString| format!("{name}: {}", reason.to_string());
        if path == directory || path.is_dir() && !path.is_symlink() {
            let entries =
                fs::read_dir(&path).and_then(|all| all.map(|it| Ok(it?.path())).collect());
            let mut entries: Vec<_> = entries.map_err(|error| failed(&error))?;
            // Skip hidden entries, as a mounted ConfigMap has each file again in a hidden
            // directory.
            entries.retain(|it| {
                it.file_name().is_some_and(|it| !it.as_encoded_bytes().starts_with(b"."))
            });
            entries.sort_by(|a, b| b.cmp(a));
            waiting.extend(entries);
        } else if path.extension().is_some_and(|it| it == "yaml" || it == "yml") {
            let text = read_text(&path).map_err(|error| failed(&error))?;
            source.add(&text).map_err(|reason| failed(&reason))?;
        }
    }
    source.finish().ok_or("no YAML file in this directory has `endpoints` of Gatus".into())
}
