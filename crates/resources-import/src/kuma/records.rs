//! Converts the conditions of an Uptime Kuma DNS monitor, which pass if any one record meets them.

use regex_lite::escape;
use serde_json::Value;

use crate::draft::Draft;

const UNSUPPORTED: &str = "the checker can require a record or a part of one, or one of several";

pub(super) fn require(
    draft: &mut Draft,
    record_type: &str,
    conditions: &[Value],
) -> Result<(), &'static str> {
    let Some((first, others)) = conditions.split_first() else { return Ok(()) };
    if record_type == "SOA" || others.iter().any(|it| it["andOr"] != "or") {
        return Err(UNSUPPORTED);
    }
    // Of these types, Kuma compares only the name at the end of a record.
    let start = if matches!(record_type, "MX" | "SRV" | "CAA") { " " } else { "^" };
    let pattern = |condition: &Value| {
        let text = condition["value"].as_str().filter(|it| !it.is_empty())?;
        let text =
            escape(&if record_type == "TXT" { text.to_owned() } else { text.to_lowercase() });
        match condition["operator"].as_str()? {
            "equals" => Some(format!("{start}{text}$")),
            "starts_with" => Some(format!("{start}{text}")),
            "ends_with" => Some(format!("{text}$")),
            "contains" => Some(text),
            _ => None,
        }
    };
    let patterns: Vec<_> =
        conditions.iter().map(pattern).collect::<Option<_>>().ok_or(UNSUPPORTED)?;
    match first["value"].as_str().filter(|_| first["operator"] == "equals" && others.is_empty()) {
        Some(record) => draft.push("includes", record),
        None => draft.matches(patterns.join("|"))?,
    }
    Ok(())
}
