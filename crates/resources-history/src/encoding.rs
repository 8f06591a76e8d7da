//! The binary encoding that compressed blocks share with fresh samples (those not yet packed into
//! blocks): variable-length integers and a checksum.
//!
//! The checksum is needed because SQLite detects damage to its own structure, but not inside a
//! value.

use resources_store::is_damage;
use rusqlite::ffi;

/// The bytes are not what was written.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Damaged;

impl From<Damaged> for rusqlite::Error {
    fn from(_: Damaged) -> Self {
        let text = "a block of values does not match its checksum".to_owned();
        Self::SqliteFailure(ffi::Error::new(ffi::SQLITE_CORRUPT), Some(text))
    }
}

/// A callback for damage that an operation skipped instead of failing.
pub(super) type OnDamage<'a> = &'a dyn Fn(&rusqlite::Error);

/// Turns damage into `None` after reporting it, so that the other values can still be read.
pub(super) fn unless_damaged<T>(
    result: rusqlite::Result<T>,
    on_damage: OnDamage<'_>,
) -> rusqlite::Result<Option<T>> {
    match result {
        Err(error) if is_damage(&error) => {
            on_damage(&error);
            Ok(None)
        }
        result => result.map(Some),
    }
}

/// Appends a number in LEB128: seven bits a byte, the lowest first.
pub(super) fn put(bytes: &mut Vec<u8>, mut number: u64) {
    while number >= 0x80 {
        bytes.push(number.to_le_bytes()[0] | 0x80);
        number >>= 7;
    }
    bytes.push(number.to_le_bytes()[0]);
}

/// Appends a number in zigzag encoding, which has the sign in the lowest bit.
pub(super) fn put_signed(bytes: &mut Vec<u8>, number: i64) {
    put(bytes, ((number << 1) ^ (number >> 63)).cast_unsigned());
}

/// Appends the CRC-32 of the bytes.
pub(super) fn sealed(mut bytes: Vec<u8>) -> Vec<u8> {
    bytes.extend(crc32fast::hash(&bytes).to_le_bytes());
    bytes
}

/// Verifies the checksum, and returns the bytes before it.
pub(super) fn unsealed(bytes: &[u8]) -> Result<&[u8], Damaged> {
    let (content, checksum) = bytes.split_last_chunk().ok_or(Damaged)?;
    (crc32fast::hash(content).to_le_bytes() == *checksum).then_some(content).ok_or(Damaged)
}

/// A cursor over the bytes that are not decoded yet.
#[derive(Debug)]
pub(super) struct Input<'a>(pub(super) &'a [u8]);

impl<'a> Input<'a> {
    #[inline]
    pub(super) fn number(&mut self) -> Result<u64, Damaged> {
        let mut number = 0;
        for (at, byte) in self.0.iter().enumerate().take(10) {
            number |= u64::from(byte & 0x7f) << (7 * at);
            if byte & 0x80 == 0 {
                self.0 = &self.0[at + 1..];
                return Ok(number);
            }
        }
        Err(Damaged)
    }

    pub(super) fn signed(&mut self) -> Result<i64, Damaged> {
        let number = self.number()?;
        Ok((number >> 1).cast_signed() ^ -(number & 1).cast_signed())
    }

    /// Skips two numbers, without a branch for each byte if they take at most eight bytes.
    #[inline]
    pub(super) fn skip_two_numbers(&mut self) -> Result<(), Damaged> {
        let word = self.0.first_chunk().map_or(u64::MAX, |bytes| u64::from_le_bytes(*bytes));
        // The last byte of a number is the one whose highest bit is clear.
        let ends = !word & 0x8080_8080_8080_8080;
        let ends_after_first = ends & ends.wrapping_sub(1);
        if ends_after_first == 0 {
            return self.number().and_then(|_| self.number()).map(drop);
        }
        self.0 = &self.0[ends_after_first.trailing_zeros() as usize / 8 + 1..];
        Ok(())
    }

    pub(super) fn bytes(&mut self, count: u64) -> Result<&'a [u8], Damaged> {
        usize::try_from(count).ok().and_then(|count| self.0.split_off(..count)).ok_or(Damaged)
    }
}
