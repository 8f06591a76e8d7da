//! Reports whether the inspector is working. If it stops, the data that it supplies, such as
//! containers and drives, would eventually raise alerts by going stale. This collector notices
//! sooner, and names the cause.

use std::time::Duration;

use resources_model::contract::{Item, ItemState};

use crate::lists::{Collector, Description, Host, Inspection, ReadError};

/// The kind of the inspector's heartbeat file, and the name of the item that reports it.
const SERVICE: &str = "service";

/// The kinds of all files that the inspector writes: its heartbeat, and one for each job.
const FILES: [&str; 6] = [SERVICE, "container", "gpu", "journal", "smart", "zpool"];

#[derive(Default)]
pub(super) struct Inspector;

impl Collector for Inspector {
    fn describe(&self) -> Description {
        Description {
            kind: "inspector",
            title: "Inspector",
            item_title: "Inspector",
            help: "Whether the inspector, which collects the data that requires root, is \
                   reporting.",
            period: Duration::from_secs(15),
            columns: &[],
            states: &[
                (
                    ItemState::Unknown,
                    "some of its data is out of date, as during the first \
                                      inspection",
                ),
                (
                    ItemState::Failed,
                    "the service has written nothing for 30 s, or one of its inspections is \
                     failing",
                ),
            ],
            examples: &["service"],
        }
    }

    fn investigate(&self, _: &Item) -> Option<String> {
        Some("sudo journalctl -u resources-inspector -n 50".to_owned())
    }

    fn read(&mut self, host: &mut Host) -> Result<Vec<Item>, ReadError> {
        let found: Vec<Inspection> =
            FILES.iter().filter_map(|kind| host.inspection(kind)).collect();
        let is_dead = found.iter().all(|it| it.is_stale);
        let first = found.first().ok_or(ReadError::Absent)?;
        let service = Item::new(SERVICE);
        let mut items = vec![match first.list.error.as_deref().filter(|_| is_dead) {
            Some(error) => service
                .with_state(ItemState::Failed)
                .with_problem("has stopped reporting", 0)
                .with_text(error),
            None => service.with_state(ItemState::Ok),
        }];
        // Each of the inspector's jobs, such as `smart`, is a separate item with its own alert. A
        // job that fails for weeks therefore does not hide the failure of another job.
        for Inspection { list, is_stale } in found.iter().filter(|it| &*it.list.kind != SERVICE) {
            let item = Item::new(&list.kind);
            items.push(match &list.error {
                // The whole inspector is down. Give this item the same text as the item `service`,
                // because the hub merges items with the same cause into one alert.
                Some(error) if is_dead => item.with_state(ItemState::Unknown).with_text(error),
                _ if *is_stale => {
                    item.with_state(ItemState::Unknown).with_text("not inspected lately")
                }
                Some(error) => item.with_state(ItemState::Failed).with_text(error),
                None => item.with_state(ItemState::Ok),
            });
        }
        Ok(items)
    }
}

#[cfg(test)]
mod tests {
    use resources_model::contract::List;

    use super::*;

    #[test]
    fn a_dead_inspector_and_each_failing_job_are_failed_items() {
        let (_root, mut host) = Host::with_files(&[]);
        let summary = |host: &mut Host| {
            let items = Inspector.read(host).unwrap();
            let summary =
                items.iter().map(|it| format!("{} {}", it.name, it.state.unwrap().as_str()));
            summary.collect::<Vec<_>>().join(", ")
        };
        host.write_inspection(&List::new(SERVICE, 600_000));
        host.write_inspection(&List::new("smart", 600_000));
        host.write_inspection(&List::new("zpool", 600_000).with_error("it hangs"));
        assert_eq!(summary(&mut host), "service ok, smart ok, zpool failed");
        ["smart", "zpool"].iter().for_each(|kind| host.age_inspection(kind));
        assert_eq!(summary(&mut host), "service ok, smart unknown, zpool unknown", "just started");
        host.age_inspection(SERVICE);
        assert_eq!(summary(&mut host), "service failed, smart unknown, zpool unknown");
    }
}
