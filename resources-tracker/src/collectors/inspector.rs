//! Whether the inspector works. An unknown list raises no alert by itself, so this one does.

use std::time::Duration;

use resources_core::contract::{Item, ItemState};

use crate::lists::{Collector, Description, Host, Inspection, ReadError};

const KINDS: [&str; 4] = ["container", "gpu", "smart", "zpool"];

#[derive(Default)]
pub(super) struct Inspector;

impl Collector for Inspector {
    fn describe(&self) -> Description {
        Description {
            kind: "inspector",
            title: "Inspector",
            help: "Whether the inspector, which reads what needs root, delivers its lists.",
            period: Duration::from_secs(15),
            columns: &[],
            states: &[(
                ItemState::Failed,
                "it has written nothing for 30 s, or an inspection fails",
            )],
            examples: &["service"],
        }
    }

    fn read(&mut self, host: &mut Host) -> Result<Vec<Item>, ReadError> {
        let found: Vec<Inspection> =
            KINDS.iter().filter_map(|kind| host.inspection(kind)).collect();
        if found.is_empty() {
            return Err(ReadError::Absent);
        }
        let kinds: Vec<&str> = found.iter().map(|it| &*it.list.kind).collect();
        let item = Item::new("service").with_fact("inspects", &kinds.join(", "));
        let is_dead = found.iter().all(|it| it.is_stale);
        let problem = found.iter().find_map(|Inspection { list, is_stale }| {
            let (kind, error) = (&list.kind, list.error.as_deref()?);
            Some(match (is_dead, is_stale) {
                (true, _) => error.to_owned(),
                (false, true) => format!("the list {kind} is out of date; see the inspector's log"),
                (false, false) => format!("{kind}: {error}"),
            })
        });
        Ok(vec![match problem {
            Some(problem) => item.with_state(ItemState::Failed).with_text(&problem),
            None => item.with_state(ItemState::Ok),
        }])
    }
}

#[cfg(test)]
mod tests {
    use resources_core::contract::List;

    use super::*;

    #[test]
    fn a_dead_inspector_and_a_failing_job_are_one_failed_item() {
        let (_root, mut host) = Host::with_files(&[]);
        let text = |host: &mut Host| {
            let item = Inspector.read(host).unwrap().remove(0);
            assert_eq!(item.state == Some(ItemState::Failed), item.text.is_some());
            item.text.unwrap_or_default()
        };
        host.write_inspection(&List::new("smart", 600_000));
        assert_eq!(&*text(&mut host), "");
        host.write_inspection(&List::new("zpool", 600_000).with_error("it hangs"));
        assert_eq!(&*text(&mut host), "zpool: it hangs");
        host.age_inspection("smart");
        assert!(text(&mut host).starts_with("the list smart is out of date"));
        host.age_inspection("zpool");
        assert!(text(&mut host).starts_with("the inspector has stopped"));
    }
}
