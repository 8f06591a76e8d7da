//! Makes the level thresholds editable in the dashboard. The dashboard's values override those in
//! the same table of the operator's file.

use resources_core::editing::{Editable, Part, Refusal, overlay};
use resources_rules::join;
use resources_rules::levels::ThresholdRules;
use serde_json::json;
use toml::Table;

use super::ThresholdArgs;

impl Editable for ThresholdArgs {
    const PART: Part = Part::Levels;

    fn join(&self, own: Table, page: Table) -> Result<Table, Refusal> {
        self.refuse_flagged(&page)?;
        join::levels(own, page)
    }

    fn add_flags(&self, own: &mut Table) {
        let Ok(written) = ThresholdRules::parse("", &own.to_string()) else { return };
        let Ok(flagged) = self.with_flags(written.clone()) else { return };
        let [written, flagged] = [written.default, flagged.default].map(|it| {
            [("cpu", it.cpu), ("memory", it.memory), ("swap", it.swap), ("disk", it.disk)]
        });
        for (name, pair) in flagged.into_iter().filter(|it| !written.contains(it)) {
            let pair = pair.map(|it| json!({"medium": it.medium(), "high": it.high()}));
            overlay(own, Table::try_from(json!({"default": {name: pair}})).unwrap_or_default());
        }
    }
}

impl ThresholdArgs {
    /// Rejects a `[default]` threshold that a flag overrides, because it would have no effect.
    fn refuse_flagged(&self, page: &Table) -> Result<(), Refusal> {
        for (name, medium, high) in [
            ("cpu", self.cpu_medium, self.cpu_high),
            ("memory", self.memory_medium, self.memory_high),
            ("swap", self.swap_medium, self.swap_high),
            ("disk", self.disk_medium, self.disk_high),
        ] {
            let is_set = page.get("default").and_then(|table| table.get(name)).is_some();
            if is_set && medium.or(high).is_some() {
                let level = if high.is_some() { "high" } else { "medium" };
                let reason = format!(
                    "the analyzer's flag --{name}-{level} sets this for all hosts; remove the flag, or \
                     set the level for a label or a host"
                );
                return Err(Refusal::at(&["default", name], reason));
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use resources_core::contract::HostName;
    use resources_core::service::reload::Format as _;
    use resources_rules::levels::Resource;

    use super::*;

    /// The HIGH threshold of `resource` on the host web-1, which has the label role=web.
    fn high(own: &str, page: &str, resource: Resource<'_>) -> f64 {
        let format = ThresholdArgs::default();
        let both = format.join(own.parse().unwrap(), page.parse().unwrap()).unwrap();
        let rules = format.parse("t.toml", &toml::to_string(&both).unwrap()).unwrap();
        let host = HostName::new("web-1").unwrap();
        rules
            .for_labelled(&host, |name, value| (name, value) == ("role", "web"))
            .of(resource)
            .high()
    }

    fn cpu(table: &str, high: u8) -> String {
        format!("{table}\ncpu = {{ medium = 1, high = {high} }}\n")
    }

    #[test]
    fn the_page_wins_over_the_same_table_of_the_file_but_not_over_a_narrower_one() {
        for (own, page, expected) in [
            ("[default]", "[default]", 20.0),
            ("[host.web-1]", "[default]", 10.0),
            ("[[group]]\nhosts = 'web-*'", "[[group]]\nlabels = { role = 'web' }", 20.0),
            ("[default]", "[[group]]\nlabels = { role = 'db' }", 10.0),
            ("[default]", "[[group]]\nhosts = 'db-*'\nlabels = { role = 'web' }", 10.0),
            ("[[host]]\npattern = 'web-*'", "[host.web-2]", 10.0),
            ("[[host]]\npattern = 'web-*'", "[host.web-1]", 20.0),
        ] {
            assert_eq!(
                high(&cpu(own, 10), &cpu(page, 20), Resource::Cpu),
                expected,
                "{own} {page}"
            );
        }
    }

    #[test]
    fn the_page_wins_over_a_disk_in_the_older_notation() {
        let own = "[default]\n'disk:/var' = { medium = 1, high = 10 }";
        let page = "[default]\ndisks.'/var' = { medium = 1, high = 20 }";
        assert_eq!(high(own, page, Resource::Disk("/var")), 20.0);
    }

    #[test]
    fn a_level_that_a_flag_would_override_is_refused() {
        let format = ThresholdArgs { cpu_high: Some(50.0), ..ThresholdArgs::default() };
        let join = |table| format.join(Table::new(), cpu(table, 20).parse().unwrap());
        assert!(join("[default]").unwrap_err().reason.contains("--cpu-high"));
        assert!(join("[host.web-1]").is_ok());
    }
}
