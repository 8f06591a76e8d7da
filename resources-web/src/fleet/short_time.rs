//! Stores a time in six bytes, which saves memory in the hundreds of samples that are kept for each
//! host.

use resources_model::contract::MAX_TIME_MS;

const _: () = assert!(MAX_TIME_MS < 1 << 48, "every time of the contract fits");

/// Milliseconds since the Unix epoch. Unlike a `u64` it adds no padding to a struct.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct ShortTime([u8; 6]);

impl ShortTime {
    pub(super) fn new(time_ms: u64) -> Self {
        let [low @ .., _, _] = time_ms.min(MAX_TIME_MS).to_le_bytes();
        Self(low)
    }

    pub(super) const fn ms(self) -> u64 {
        let [a, b, c, d, e, f] = self.0;
        u64::from_le_bytes([a, b, c, d, e, f, 0, 0])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_time_of_the_contract_is_exact() {
        for time_ms in [0, 1, 1 << 32, 1_798_222_800_123, MAX_TIME_MS] {
            assert_eq!(ShortTime::new(time_ms).ms(), time_ms);
        }
    }
}
