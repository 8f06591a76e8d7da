//! Filters select events by conditions on their fields, written as text.
//!
//! ```
//! use resources_observer::filter::Filter;
//! use serde_json::json;
//!
//! let filter: Filter = "level=HIGH|MEDIUM host=web-* percentage>=90".parse()?;
//! let alert = json!({"host": "web-7", "level": "HIGH", "percentage": 93.5});
//! assert!(filter.matches("web-7.alert", &alert));
//! # Ok::<(), resources_observer::filter::FilterError>(())
//! ```
//!
//! - A filter is a list of terms, separated by spaces. All of them must match.
//! - A term is a field, an operator and a value. `=` and `!=` compare text, numbers, and `true` or
//!   `false`. `<`, `<=`, `>` and `>=` compare numbers, and the levels `LOW`, `MEDIUM` and `HIGH`.
//! - `|` separates alternatives: `kind=silent|stopped`.
//! - `*` matches any characters, and `?` one character: `host=web-*`. So `resource=*` matches if
//!   the field exists, and `resource!=*` if it does not.
//! - Braces expand to several values: `host={db,web}-*`.
//! - Dots select nested fields: `labels.role=db`. A list matches if any of its elements does:
//!   `resources.level=HIGH`.
//! - `kind=down` matches the alerts that say that a host or a check is down.
//! - `check=shop` matches the alerts about that check, its certificate and its domain.
//! - `key` is the routing key, not a field.
//! - A value that contains a space, `|` or `"` needs quotes: `note="disk full"`. Inside quotes, a
//!   backslash escapes the next character, so `"\*"` is a literal star.
//! - `!=` is the exact opposite of `=`, so it also matches if the field is missing. The other
//!   operators do not.

#[doc(hidden)]
pub use resources_rules::filter::field_names;
pub use resources_rules::filter::{Filter, FilterError};
