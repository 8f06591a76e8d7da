//! How many places must agree on checks, as the observer last said it.

use std::sync::Arc;

use resources_core::checks::Quorums;
use resources_core::contract::CheckRule;

use super::Board;

impl Board {
    /// Takes the rules that the database has.
    pub(crate) fn restore_check_rules(&mut self, rules: Vec<CheckRule>) {
        self.quorums = Arc::new(Quorums::new(&rules));
        self.check_rules = rules;
    }

    /// Takes the rules in a sign of life.
    pub(super) fn set_check_rules(&mut self, rules: Vec<CheckRule>) {
        if rules != self.check_rules {
            self.unwritten.check_rules = Some(rules.clone());
            self.restore_check_rules(rules);
            self.has_update = true;
        }
    }

    /// Another allocation whenever the rules have changed.
    pub(crate) fn quorums(&self) -> Arc<Quorums> {
        Arc::clone(&self.quorums)
    }
}
