//! Shares a value among the checks that use one thing, such as a login or a registry.

use std::sync::{Arc, Mutex, PoisonError, Weak};

/// Values by key. A value lasts while somebody holds it, so the checks limit their number.
pub(crate) struct Shared<K, V>(Mutex<Vec<(K, Weak<V>)>>);

impl<K: PartialEq, V: Default> Shared<K, V> {
    pub(crate) const fn new() -> Self {
        Self(Mutex::new(Vec::new()))
    }

    pub(crate) fn get(&self, key: K) -> Arc<V> {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        all.retain(|(_, value)| value.strong_count() > 0);
        let held = all.iter().find(|it| it.0 == key).and_then(|it| it.1.upgrade());
        held.unwrap_or_else(|| {
            let new = Arc::default();
            all.push((key, Arc::downgrade(&new)));
            new
        })
    }
}
