//! Limits the number of relayed connections, in total and for each client address.

use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use crate::access::client_network;

#[derive(Debug)]
pub(crate) struct Slots {
    max_total: u32,
    max_per_address: u32,
    taken: Mutex<Taken>,
}

#[derive(Debug, Default)]
struct Taken {
    total: u32,
    /// An address without connections is removed, so `max_total` bounds the size of this map.
    by_address: HashMap<IpAddr, u32>,
}

/// One connection's share of the limits. Dropping it frees the slot.
#[derive(Debug)]
pub(crate) struct Slot {
    slots: Arc<Slots>,
    address: IpAddr,
}

/// The limit that is reached.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Full {
    All,
    Address,
}

impl Slots {
    pub(super) fn new(max_total: u32, max_per_address: u32) -> Self {
        Self { max_total, max_per_address, taken: Mutex::default() }
    }

    pub(crate) fn take(self: &Arc<Self>, client: IpAddr) -> Result<Slot, Full> {
        let address = client_network(client);
        let mut taken = self.taken();
        if taken.by_address.get(&address).is_some_and(|count| *count >= self.max_per_address) {
            return Err(Full::Address);
        }
        if taken.total >= self.max_total {
            return Err(Full::All);
        }
        taken.total += 1;
        *taken.by_address.entry(address).or_default() += 1;
        Ok(Slot { slots: Arc::clone(self), address })
    }

    fn taken(&self) -> MutexGuard<'_, Taken> {
        self.taken.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for Slot {
    fn drop(&mut self) {
        let mut taken = self.slots.taken();
        taken.total -= 1;
        if let Some(count @ 2..) = taken.by_address.remove(&self.address) {
            taken.by_address.insert(self.address, count - 1);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_network_of_ipv6_is_one_address_and_a_dropped_slot_is_free() {
        let slots = Arc::new(Slots::new(3, 2));
        let take = |address: &str| slots.take(address.parse().unwrap());
        let mut taken = vec![take("2001:db8::1").unwrap(), take("2001:db8::2").unwrap()];
        assert_eq!(take("2001:db8:0:1::3").unwrap_err(), Full::Address);
        taken.push(take("192.0.2.1").unwrap());
        assert_eq!(take("192.0.2.2").unwrap_err(), Full::All);
        taken.remove(0);
        taken.push(take("2001:db8::3").unwrap());
        taken.clear();
        assert!(slots.taken().by_address.is_empty());
    }
}
