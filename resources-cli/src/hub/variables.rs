//! Reads environment variables, and edits single variables in an `.env` file without touching the
//! operator's other lines.

use std::path::Path;

use resources_core::service::Failure;

use super::files::{read, update_operator_file};

/// Reads an environment variable of this process. If it is unset or empty, returns `default`.
pub(crate) fn variable(name: &str, default: &str) -> String {
    std::env::var(name).ok().filter(|text| !text.is_empty()).unwrap_or_else(|| default.to_owned())
}

/// Sets or removes `variables` in `file`.
pub(crate) fn set_variables(
    file: &Path,
    variables: &[(&str, Option<String>)],
) -> Result<(), Failure> {
    update_operator_file(file, &with_variables(&read(file)?.unwrap_or_default(), variables))
}

/// The value that `text` assigns to the variable `name`, unless it is empty.
pub(crate) fn value_in<'a>(text: &'a str, name: &str) -> Option<&'a str> {
    let mut assignments = text.lines().filter_map(|line| line.split_once('='));
    let (_, value) = assignments.rfind(|(found, _)| found.trim() == name)?;
    Some(value.trim().trim_matches(['"', '\''])).filter(|value| !value.is_empty())
}

/// Returns `text` with these variables set, or removed where the value is `None`. Values are
/// written without quotes, so they must not need any.
pub(crate) fn with_variables(text: &str, variables: &[(&str, Option<String>)]) -> String {
    let is_replaced = |line: &str| {
        // Compose also accepts the shell's `export NAME=VALUE`.
        let line = line.trim_start().strip_prefix("export ").unwrap_or(line);
        let name = line.split_once('=').map(|(name, _)| name.trim());
        variables.iter().any(|(wanted, _)| name == Some(*wanted))
    };
    let kept = text.lines().filter(|line| !is_replaced(line)).map(|line| format!("{line}\n"));
    let set =
        variables.iter().filter_map(|(name, value)| Some(format!("{name}={}\n", value.as_ref()?)));
    kept.chain(set).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn other_lines_stay_and_a_repeat_changes_nothing() {
        let variables = [("A", Some("new".to_owned())), ("B", None)];
        let text = with_variables("# A=comment\n A = old\nAB=1\nexport B=2\nA=again", &variables);
        assert_eq!(text, "# A=comment\nAB=1\nA=new\n");
        assert_eq!((value_in(&text, "A"), value_in(&text, "B")), (Some("new"), None));
        assert_eq!(with_variables(&text, &variables), text);
    }
}
