//! Parses a script's `.txt` file, whose lines are `name number [unit]` or `name state [text]`. An
//! item may have one line of each form.

use resources_model::contract::{Item, List};

use super::json::state;
use crate::exposition::{known, value_column};

/// Fills `list` from `text`. An invalid line counts as omitted, so that the alert of its item does
/// not end. Returns the first such error, which has the line's number, but never its text.
pub(super) fn read(text: &str, list: &mut List) -> Option<String> {
    let mut first_error = None;
    for (i, line) in text.lines().map(str::trim).enumerate() {
        if !line.is_empty()
            && !line.starts_with('#')
            && let Err(error) = add(line, list)
        {
            list.omitted += 1;
            first_error.get_or_insert_with(|| format!("line {} {error}", i + 1));
        }
    }
    if list.items.iter().any(|item| !item.values.is_empty()) {
        list.columns.push(value_column());
    }
    first_error
}

fn add(line: &str, list: &mut List) -> Result<(), &'static str> {
    let new = parse(line)?;
    let Some(item) = list.items.iter_mut().find(|item| item.name == new.name) else {
        list.items.push(new);
        // Trim the list early to bound the search above. The items in the worst states are kept.
        if list.items.len() >= 2 * List::MAX_ITEMS {
            list.keep_items(List::MAX_ITEMS);
        }
        return Ok(());
    };
    let is_repeated =
        if new.state.is_some() { item.state.is_some() } else { !item.values.is_empty() };
    if new.state > item.state {
        (item.state, item.text) = (new.state, new.text);
    } else if !is_repeated {
        (item.values, item.unit) = (new.values, new.unit);
    }
    if is_repeated {
        return Err("repeats a name; replace the file with `>`, and do not append with `>>`");
    }
    Ok(())
}

fn parse(line: &str) -> Result<Item, &'static str> {
    let (name, rest) = split_word(line);
    let (word, rest) = split_word(rest);
    let mut item = Item::new(name);
    if let Some(state) = state(word) {
        item = item.with_state(state);
        return Ok(if rest.is_empty() { item } else { item.with_text(rest) });
    }
    // Accept `42%` without a space, as `df` prints it.
    let percentage = word.strip_suffix('%').filter(|_| rest.is_empty());
    let (number, unit) = percentage.map_or((word, rest), |number| (number, "%"));
    let number = number.parse().map_err(
        |_| "has no number or state as its second word; write `queue 1.5 jobs` or `backup ok`",
    )?;
    if unit.chars().count() > 16 || unit.contains(|c: char| c.is_whitespace() || c.is_control()) {
        return Err("has more than a unit after its number; write a word of at most 16 characters");
    }
    item.unit = (!unit.is_empty()).then(|| unit.into());
    Ok(item.with_value(known(number)))
}

fn split_word(text: &str) -> (&str, &str) {
    let (word, rest) = text.split_once(char::is_whitespace).unwrap_or((text, ""));
    (word, rest.trim_start())
}
