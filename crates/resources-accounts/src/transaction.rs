//! Transactions on the file of users.

use super::Users;

impl Users {
    /// Runs `work` in a transaction that keeps other writers out, or in the one that is open.
    /// Nothing of it is written when it fails.
    pub(super) fn atomically<T, E: From<rusqlite::Error>>(
        &mut self,
        work: impl FnOnce(&mut Self) -> Result<T, E>,
    ) -> Result<T, E> {
        if !self.connection.is_autocommit() {
            return work(self);
        }
        self.connection.execute_batch("BEGIN IMMEDIATE")?;
        let done = work(self).and_then(|value| {
            self.connection.execute_batch("COMMIT")?;
            Ok(value)
        });
        // After some errors SQLite has rolled back by itself.
        if !self.connection.is_autocommit() {
            self.connection.execute_batch("ROLLBACK")?;
        }
        done
    }

    /// Runs `read`, whose queries all see the same state of the file.
    pub fn consistently<T>(
        &self,
        read: impl FnOnce(&Self) -> rusqlite::Result<T>,
    ) -> rusqlite::Result<T> {
        let _transaction = self.connection.unchecked_transaction()?;
        read(self)
    }
}
