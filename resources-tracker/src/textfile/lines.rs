//! Parses a script's `.txt` file, whose lines are `name number [unit]` or `name state [text]`. An
//! item may have one line of each form.

use resources_model::contract::{Item, List};

use super::json::state;
use crate::exposition::{known, value_column};

/// Fills `list` from `text`. An error has the line's number, but never its text.
pub(super) fn read(text: &str, list: &mut List) -> Result<(), String> {
    for (i, line) in text.lines().map(str::trim).enumerate() {
        if !line.is_empty() && !line.starts_with('#') {
            add(line, list).map_err(|error| format!("line {} {error}", i + 1))?;
        }
    }
    if list.items.iter().any(|item| !item.values.is_empty()) {
        list.columns.push(value_column());
    }
    Ok(())
}

fn add(line: &str, list: &mut List) -> Result<(), &'static str> {
    let (name, rest) = split_word(line);
    let (word, rest) = split_word(rest);
    let new = Item::new(name);
    let at = list.items.iter().position(|item| item.name == new.name).unwrap_or_else(|| {
        list.items.push(new);
        list.items.len() - 1
    });
    let item = &mut list.items[at];
    let is_repeated = if let Some(state) = state(word) {
        item.text = Item::new(name).with_text(rest).text.filter(|text| !text.is_empty());
        item.state.replace(state).is_some()
    } else {
        // Accept `42%` without a space, as `df` prints it.
        let percentage = word.strip_suffix('%').filter(|_| rest.is_empty());
        let (number, unit) = percentage.map_or((word, rest), |number| (number, "%"));
        let number = number.parse().map_err(
            |_| "has no number or state as its second word; write `queue 1.5 jobs` or `backup ok`",
        )?;
        if unit.chars().count() > 16 || unit.contains(|c: char| c.is_whitespace() || c.is_control())
        {
            return Err(
                "has more than a unit after its number; write a word of at most 16 characters",
            );
        }
        item.unit = (!unit.is_empty()).then(|| unit.into());
        item.values.push(known(number));
        item.values.len() > 1
    };
    if is_repeated {
        return Err("repeats a name; replace the file with `>`, and do not append with `>>`");
    }
    // Trim the list early to bound the search above. The items in the worst states are kept.
    if list.items.len() >= 2 * List::MAX_ITEMS {
        list.keep_items(List::MAX_ITEMS);
    }
    Ok(())
}

fn split_word(text: &str) -> (&str, &str) {
    let (word, rest) = text.split_once(char::is_whitespace).unwrap_or((text, ""));
    (word, rest.trim_start())
}
