//! A link or a token that was made on the page depends on its maker: it ends when its maker is
//! removed, and has at most its maker's role.

use super::{Role, Users};

/// Defines `family`: the account `?1`, those that it made, those that they made, and so on.
pub(super) const FAMILY: &str = "WITH RECURSIVE family (name) AS (
    SELECT ?1 UNION SELECT account.name FROM account JOIN family ON made_by = family.name)";

impl Users {
    /// The lowest role among an account, its maker, that one's maker and so on. `None` for an
    /// unknown name.
    pub(super) fn role_in_effect(&self, name: &str) -> rusqlite::Result<Option<Role>> {
        let mut roles = self.connection.prepare_cached(
            "WITH RECURSIVE makers (name) AS (
                 SELECT ?1 UNION SELECT made_by FROM account JOIN makers USING (name))
             SELECT role FROM account JOIN makers USING (name)",
        )?;
        let roles: Vec<Role> =
            roles.query_map([name], |row| row.get(0))?.collect::<Result<_, _>>()?;
        Ok(roles.into_iter().min())
    }

    /// The links and tokens that end with an account, by name.
    ///
    /// # Errors
    /// When the file cannot be read.
    pub fn dependents(&self, name: &str) -> rusqlite::Result<Vec<String>> {
        let names = format!("{FAMILY} SELECT name FROM family WHERE name != ?1 ORDER BY name");
        let mut names = self.connection.prepare(&names)?;
        names.query_map([name], |row| row.get(0))?.collect()
    }

    /// Who made a link or a token; `None` for `resources user`.
    pub fn maker(&self, name: &str) -> rusqlite::Result<Option<Box<str>>> {
        let maker = "SELECT made_by FROM account WHERE name = ?1";
        self.connection.prepare_cached(maker)?.query_row([name], |row| row.get(0))
    }
}
