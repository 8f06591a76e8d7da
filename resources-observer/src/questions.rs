//! How the sign of life asks the judge and the notifier whether they work.

use tokio::sync::{mpsc, oneshot};

/// Questions to a worker. It answers between two steps of its work, so one that is stuck does not.
pub(crate) type Questions<T> = mpsc::Receiver<oneshot::Sender<T>>;
