use resources_core::contract::{Item, List};

/// Makes `list` satisfy the contract while losing as little as possible. Its kind and period must
/// be valid. Returns the first error in an item.
///
/// An invalid item keeps its name, state and problem, and its text describes the error. If the
/// list's own fields are invalid, it is replaced by a list with that error.
pub(super) fn repair(list: &mut List) -> Option<String> {
    list.keep_items(list.room());
    let mistake = list.validate().err()?.to_string();
    let items = std::mem::take(&mut list.items);
    if list.validate().is_err() {
        *list = List::new(&list.kind, list.every_ms).with_error(&mistake);
        return None;
    }
    let mut alone = list.clone();
    for mut item in items {
        alone.items = vec![item.clone()];
        if let Err(reason) = alone.validate() {
            let Item { state, severity, missing, problem, log_lines, .. } = item;
            item = Item::new(&item.name).with_text(&reason.to_string().replace("items[0].", ""));
            (item.state, item.severity, item.missing, item.log_lines) =
                (state, severity, missing, log_lines);
            if let Some(problem) = problem {
                item = item.with_problem(&problem, severity);
            }
        }
        match list.items.iter_mut().find(|other| other.name == item.name) {
            Some(other) if (other.state, other.severity) < (item.state, item.severity) => {
                *other = item;
            }
            None if !item.name.is_empty() => {
                list.items.push(item);
                continue;
            }
            _ => {}
        }
        list.omitted = list.omitted.saturating_add(1);
    }
    Some(mistake)
}
