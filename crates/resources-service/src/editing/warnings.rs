//! Finds settings that are valid and stored, but do not do what they seem to.

use std::convert::Infallible;

use serde_json::Value;

use super::editable::Editable;
use super::{secrets, tree};

/// The format's own warnings, and the warnings that apply to every dashboard file.
pub(super) fn all<F: Editable>(settings: &F::Settings, page: &Value) -> Vec<String> {
    let missing = secrets::missing::<F>(page).into_iter().map(|path| match &*path {
        [_, name, key @ ..] => {
            format!("{name} is off, as its {} is missing; edit it and enter that", key.join("."))
        }
        _ => format!("{} is missing; set it again", path.join(".")),
    });
    let mut warnings: Vec<_> = missing.chain(F::warnings(settings)).collect();
    let Ok(()) =
        tree::walk::<Infallible>(&mut page.clone(), &mut Vec::new(), &mut |value, path| {
            if let ([.., table, name], Some(value)) = (path, value.as_str())
                && table == "labels"
                && value.split([',', ';', ' ']).skip(1).any(|rest| rest.contains('='))
                && !secrets::covers::<F>(path)
            {
                warnings.push(format!(
                    "the label {name} has the one value {value:?}; enter each label by itself"
                ));
            }
            Ok(true)
        });
    warnings
}
