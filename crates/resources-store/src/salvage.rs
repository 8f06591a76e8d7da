//! Copies the rows that can be read from one database into another, around damaged pages.

use rusqlite::types::Value;
use rusqlite::{Connection, ErrorCode, Statement, params_from_iter};

/// The copy resumes after at most this many gaps in one table. The rest of the table is lost.
const MAX_GAPS: usize = 10_000;

/// The key of a row: the columns of its primary key, or its `rowid`.
pub type Key = Vec<Value>;

/// The result of copying one table.
#[derive(Debug, Default)]
pub struct SalvagedTable {
    /// The name of the table.
    pub table: String,
    /// How many rows were copied.
    pub rows: u64,
    /// The ranges of rows that are lost.
    pub gaps: Vec<Gap>,
}

/// A range of rows that cannot be read. Their number is unknown.
#[derive(Debug, PartialEq)]
pub struct Gap {
    /// The last readable row before the gap; `None` at the beginning of the table.
    pub after: Option<Key>,
    /// The first readable row after the gap; `None` at the end of the table.
    pub before: Option<Key>,
}

/// The tables of `connection`. The table `sqlite_sequence`, which holds the counters of
/// `AUTOINCREMENT`, comes last.
pub(crate) fn tables(connection: &Connection) -> rusqlite::Result<Vec<String>> {
    let names =
        "SELECT name FROM sqlite_schema WHERE type = 'table' ORDER BY name = 'sqlite_sequence'";
    connection.prepare(names)?.query_map([], |row| row.get(0))?.collect()
}

/// Copies the readable rows of `table`, replacing rows with the same key. Errors of `from` become
/// gaps; only an error of `to` makes this function fail.
pub(crate) fn copy(
    from: &Connection,
    to: &Connection,
    table: &str,
) -> rusqlite::Result<SalvagedTable> {
    let names = |connection: &Connection, which: &str| -> rusqlite::Result<Vec<String>> {
        let sql = format!(r#"SELECT '"' || name || '"' FROM pragma_table_info(?1) {which}"#);
        connection.prepare(&sql)?.query_map([table], |row| row.get(0))?.collect()
    };
    // Copy only the columns that both tables have, as an older version of the table has fewer.
    let (mut columns, old) = (names(to, "")?, names(from, "").unwrap_or_default());
    columns.retain(|column| old.contains(column));
    let saved = SalvagedTable { table: table.to_owned(), ..SalvagedTable::default() };
    if columns.is_empty() {
        return Ok(SalvagedTable { gaps: vec![Gap { after: None, before: None }], ..saved });
    }
    let has_rowid = to.prepare(&format!("SELECT rowid FROM {table}")).is_ok();
    let key =
        if has_rowid { vec!["rowid".to_owned()] } else { names(to, "WHERE pk > 0 ORDER BY pk")? };
    if table == "sqlite_sequence" {
        to.execute("DELETE FROM sqlite_sequence", [])?;
    }
    let (values, columns) = (placeholders(columns.len()), columns.join(", "));
    let insert = to.prepare(&format!("REPLACE INTO {table} ({columns}) VALUES ({values})"))?;
    Copier { from, insert, key, columns, saved }.run()
}

fn placeholders(count: usize) -> String {
    vec!["?"; count].join(", ")
}

/// Copies one table. `key` has the names of its key columns.
struct Copier<'a> {
    from: &'a Connection,
    insert: Statement<'a>,
    key: Vec<String>,
    columns: String,
    saved: SalvagedTable,
}

impl Copier<'_> {
    /// Reads forward until it meets damage, jumps to a readable row after the damage, and reads
    /// backwards from there to the other edge of the gap. Then it continues forward.
    fn run(mut self) -> rusqlite::Result<SalvagedTable> {
        let mut last: Option<Key> = None;
        loop {
            let start = last.clone();
            let bounds: Vec<_> = start.iter().map(|key| (">", key)).collect();
            if self.scan(&bounds, "ASC", &mut last)? {
                return Ok(self.saved);
            }
            // Stop at a gap that is already known. Damaged keys can lead back to it, and the loop
            // would never end.
            if self.saved.gaps.iter().any(|gap| gap.after == last) {
                return Ok(self.saved);
            }
            let after_gap =
                self.find_after_gap(last.as_ref()).filter(|_| self.saved.gaps.len() < MAX_GAPS);
            let lower = last.iter().map(|key| (">", key));
            let bounds: Vec<_> = lower.chain(after_gap.iter().map(|key| ("<=", key))).collect();
            let mut before = None;
            self.scan(&bounds, "DESC", &mut before)?;
            self.saved.gaps.push(Gap { after: last, before });
            if after_gap.is_none() {
                return Ok(self.saved);
            }
            last = after_gap;
        }
    }

    /// Copies the rows within `bounds`, and stores the key of each in `last`. Returns whether it
    /// read all of them without meeting damage.
    fn scan(
        &mut self,
        bounds: &[(&str, &Key)],
        order: &str,
        last: &mut Option<Key>,
    ) -> rusqlite::Result<bool> {
        let (key, length) = (self.key.join(", "), self.key.len());
        let conditions =
            bounds.iter().map(|(sign, _)| format!("({key}) {sign} ({})", placeholders(length)));
        let conditions: Vec<_> = conditions.chain(["true".to_owned()]).collect();
        let order: Vec<_> = self.key.iter().map(|column| format!("{column} {order}")).collect();
        let sql = format!(
            "SELECT {key}, {} FROM {} WHERE {} ORDER BY {}",
            self.columns,
            self.saved.table,
            conditions.join(" AND "),
            order.join(", ")
        );
        let Ok(mut select) = self.from.prepare(&sql) else { return Ok(false) };
        let width = select.column_count();
        let mut rows = select.query(params_from_iter(bounds.iter().flat_map(|(_, key)| *key)))?;
        loop {
            let row = match rows.next() {
                Ok(Some(row)) => row,
                end => return Ok(end.is_ok()),
            };
            let values: rusqlite::Result<Vec<Value>> = (0..width).map(|at| row.get(at)).collect();
            let Ok(mut values) = values else { return Ok(false) };
            match self.insert.execute(params_from_iter(&values[length..])) {
                Ok(_) => self.saved.rows += 1,
                Err(error) => match error.sqlite_error_code() {
                    // The row is readable, but its values are damaged.
                    Some(ErrorCode::ConstraintViolation | ErrorCode::TypeMismatch) => {
                        return Ok(false);
                    }
                    _ => return Err(error),
                },
            }
            values.truncate(length);
            *last = Some(values);
        }
    }

    /// The key of a readable row after the damage that follows `last`. It is found by looking up
    /// ever larger keys until a lookup succeeds. In a key of several columns, the last column is
    /// increased first.
    fn find_after_gap(&self, last: Option<&Key>) -> Option<Key> {
        let start = [Value::Null];
        let last = last.map_or(&start[..], Vec::as_slice);
        (0..last.len()).rev().find_map(|column| {
            let sql = format!(
                "SELECT {key} FROM {table} WHERE ({}) > ({}) ORDER BY {key} LIMIT 1",
                self.key[..=column].join(", "),
                placeholders(column + 1),
                key = self.key.join(", "),
                table = self.saved.table,
            );
            let mut select = self.from.prepare(&sql).ok()?;
            larger_values(&last[column]).into_iter().find_map(|larger| {
                let bound = params_from_iter(last[..column].iter().chain([&larger]));
                let key =
                    |row: &rusqlite::Row<'_>| (0..self.key.len()).map(|at| row.get(at)).collect();
                select.query_row(bound, key).ok()
            })
        })
    }
}

/// Candidate keys above `value`, in growing steps. `Null` stands for the beginning of the table.
fn larger_values(value: &Value) -> Vec<Value> {
    let numbers =
        |from: i64| (0..48).map(move |bits| Value::Integer(from.saturating_add(1 << bits)));
    let texts = |from: &str| -> Vec<Value> {
        let ends = from.char_indices().rev().map(|(at, _)| at).chain([0]);
        let all =
            ends.flat_map(|end| ('-'..='~').map(move |next| format!("{}{next}", &from[..end])));
        all.filter(|text| text.as_str() > from).map(Value::Text).collect()
    };
    match value {
        Value::Integer(from) => numbers(*from).collect(),
        Value::Text(from) => texts(from),
        Value::Null => numbers(0).chain(texts("")).collect(),
        Value::Real(_) | Value::Blob(_) => Vec::new(),
    }
}
