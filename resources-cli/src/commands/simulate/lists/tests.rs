use super::*;

fn fleet(plan: ListPlan, seconds: u64) -> SimulatedLists {
    SimulatedLists::new(plan, 1, Duration::from_secs(seconds))
}

#[test]
fn one_host_in_five_has_lists() {
    let fleet = fleet(ListPlan::DEFAULT, 1);
    let has_all = |number: &u32| fleet.of(*number, 0).len() == fleet.descriptions.len();
    assert_eq!((1..=12).filter(has_all).collect::<Vec<_>>(), [1, 6, 11]);
    assert!((0..100).all(|sequence| fleet.of(2, sequence).is_empty()));
}

#[test]
fn the_rules_know_the_unit_of_each_column() {
    let warnings = |metric: &str, threshold: String| {
        let text = format!("[default.metrics.'{metric}']\nraise = '{threshold}'");
        resources_rules::Rules::parse("rules.toml", &text).unwrap().warnings().concat()
    };
    for description in collector_descriptions() {
        for column in description.columns {
            let metric = format!("{}:*:{}", description.kind, column.name);
            assert_eq!(warnings(&metric, format!("1{}", column.unit)), "", "{metric}");
            let other = if column.unit == "B" { "1%" } else { "1GiB" };
            assert!(warnings(&metric, other.into()).contains("raises no alert"), "{metric}");
        }
    }
}

#[test]
fn lists_are_valid_typical_healthy_and_as_frequent_as_they_say() {
    for seconds in [1, 7, 300] {
        let fleet = fleet(ListPlan { has_all_kinds: true, ..ListPlan::DEFAULT }, seconds);
        let all: Vec<_> = (1..=1_000).flat_map(|sequence| fleet.of(1, sequence)).collect();
        for (description, _) in &fleet.descriptions {
            let lists: Vec<_> = all.iter().filter(|list| *list.kind == *description.kind).collect();
            for list in &lists {
                assert_eq!(list.validate(), Ok(()));
                assert!(lists.len().abs_diff((seconds * 1_000_000 / list.every_ms) as usize) <= 1);
                for item in &list.items {
                    assert!(item.state.is_none_or(|state| state == ItemState::Ok));
                    let mut values = item.values.iter().zip(description.columns);
                    assert!(values.all(|(value, it)| it.typical.contains(&value.unwrap())));
                }
            }
        }
    }
}

#[test]
fn rare_kinds_are_sent_only_on_request() {
    let kinds = |has_all_kinds| {
        let lists = fleet(ListPlan { has_all_kinds, ..ListPlan::DEFAULT }, 1).of(1, 0);
        lists.into_iter().map(|list| list.kind).collect::<Vec<_>>()
    };
    assert!(kinds(false).iter().all(|kind| !ON_REQUEST.contains(&&**kind)));
    assert_eq!(kinds(true).len(), collector_descriptions().len());
}

#[test]
fn failing_items_fail_and_recover() {
    let fleet = fleet(ListPlan { failing_percentage: 50.0, ..ListPlan::DEFAULT }, 60);
    let lists = (0..200).flat_map(|sequence| fleet.of(1, sequence));
    let services = lists.filter(|list| &*list.kind == "service");
    let states: Vec<_> = services.filter_map(|list| list.items[0].state).collect();
    assert!(states.windows(2).any(|pair| pair == [ItemState::Failed, ItemState::Ok]));
}
