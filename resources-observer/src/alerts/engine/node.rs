//! What can be a parent or a dependent.

use resources_core::contract::HostName;

/// A host or a check.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Node<'a> {
    Host(&'a HostName),
    Check(&'a str),
}
