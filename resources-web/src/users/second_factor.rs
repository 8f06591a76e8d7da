//! The second factors of users in the file.

use resources_store::begin_write;

use super::Users;

impl Users {
    /// Removes the second factor of a user who lost it, and signs the user out everywhere. Returns
    /// whether the user had one.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub fn reset_second_factor(&mut self, name: &str) -> rusqlite::Result<bool> {
        let transaction = begin_write(&mut self.connection)?;
        let changed = transaction.execute(
            "UPDATE account SET totp_key = NULL, totp_step = NULL, recovery_codes = NULL
             WHERE name = ?1 AND totp_key IS NOT NULL",
            [name],
        )?;
        if changed > 0 {
            transaction.execute("DELETE FROM session WHERE account = ?1", [name])?;
        }
        transaction.commit()?;
        Ok(changed > 0)
    }
}
