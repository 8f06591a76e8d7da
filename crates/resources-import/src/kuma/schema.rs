//! Measures the schema of an SQLite file without SQLite. Before any query, SQLite parses the SQL of
//! all tables, views and triggers into trees that take about 50 times its size.
//!
//! The schema is a table whose B-tree begins on page 1: <https://www.sqlite.org/fileformat.html>.

use std::fs::File;
use std::io::{Read as _, Seek as _, SeekFrom};
use std::path::Path;

/// The size limit of the schema's rows and pages. Uptime Kuma needs less than a tenth of it.
const MAX_BYTES: u64 = 1 << 20;

const FILE_HEADER_BYTES: usize = 100;
const INTERIOR_PAGE: u8 = 5;
const LEAF_PAGE: u8 = 13;

/// Damage is left to SQLite, which stops at the first damaged page and reports it.
pub(super) fn is_too_large(file: &Path) -> bool {
    let Ok(mut file) = File::open(file) else { return false };
    let (mut waiting, mut bytes) = (vec![1], 0);
    while let Some(page) = waiting.pop().filter(|_| bytes <= MAX_BYTES) {
        visit(&mut file, page, &mut waiting, &mut bytes);
    }
    bytes > MAX_BYTES
}

/// Adds the size of the page `number` and of its rows to `bytes`, and its children to `waiting`.
/// Counting each page also ends a cycle.
fn visit(file: &mut File, number: u64, waiting: &mut Vec<u64>, bytes: &mut u64) -> Option<()> {
    let mut read = |at, length| {
        let mut bytes = vec![0; length];
        file.seek(SeekFrom::Start(at)).and_then(|_| file.read_exact(&mut bytes)).ok()?;
        Some(bytes)
    };
    // The largest page size is written as 1.
    let size = Some(integer(&read(16, 2)?)).filter(|size| *size != 1).unwrap_or(65_536);
    *bytes = bytes.saturating_add(size.max(1));
    let page = read(number.checked_sub(1)? * size, size as usize)?;
    let header = page.get(if number == 1 { FILE_HEADER_BYTES } else { 0 }..)?;
    let is_leaf =
        *header.first().filter(|it| [INTERIOR_PAGE, LEAF_PAGE].contains(it))? == LEAF_PAGE;
    if !is_leaf {
        waiting.push(integer(header.get(8..12)?));
    }
    let cells = header.get(if is_leaf { 8 } else { 12 }..)?.chunks(2);
    for offset in cells.take(integer(header.get(3..5)?) as usize) {
        // SQLite also wraps an offset that lies outside the page.
        let cell = &page[(integer(offset) % size) as usize..];
        if is_leaf {
            // A row begins with its size, in seven bits per byte.
            let length = cell.iter().take(8).take_while(|byte| **byte >= 0x80).count() + 1;
            let row =
                cell.iter().take(length).fold(0, |sum, byte| sum << 7 | u64::from(byte & 0x7f));
            *bytes = bytes.saturating_add(row);
        } else {
            waiting.push(integer(cell.get(..4)?));
        }
    }
    Some(())
}

fn integer(big_endian: &[u8]) -> u64 {
    big_endian.iter().fold(0, |sum, byte| sum << 8 | u64::from(*byte))
}
