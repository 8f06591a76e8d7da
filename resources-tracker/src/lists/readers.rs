//! Reads the sources of lists, such as collectors and exporters, on another thread, so that no
//! sample waits for them.
//!
//! All sources share one thread. While a slow source occupies it, an extra thread reads the other
//! sources, and ends when it is no longer needed. So a source that hangs or panics costs at most
//! one thread.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Instant;

use resources_model::contract::List;

use super::Source;
use crate::collect::background::Background;

/// A source and the stage of its reading. A thread takes the source out while it reads, so the lock
/// is never held for long.
enum Stage {
    Idle(Box<dyn Source>),
    Requested(Box<dyn Source>),
    Reading(Instant),
    Read(Box<dyn Source>, Vec<List>),
}

/// The progress of a source's reading, as the sampler sees it.
pub(super) enum Progress {
    Idle,
    Requested,
    ReadingSince(Instant),
    Read(Vec<List>),
}

pub(super) struct Readers {
    stages: Arc<[Mutex<Stage>]>,
    threads: Vec<Background<(), ()>>,
}

impl Readers {
    pub(super) fn new(sources: Vec<Box<dyn Source>>) -> Self {
        let stages = sources.into_iter().map(|source| Mutex::new(Stage::Idle(source)));
        Self { stages: stages.collect(), threads: Vec::new() }
    }

    /// Requests a reading of the source at `index`, unless one is in progress or not needed.
    /// Returns whether it was requested. A finished reading that no sample has taken is moved to
    /// `late`.
    pub(super) fn request(&self, index: usize, now: Instant, late: &mut Option<Vec<List>>) -> bool {
        let mut stage = lock(&self.stages[index]);
        if let Stage::Idle(source) = &mut *stage
            && !source.is_due()
        {
            return false;
        }
        let is_requested;
        (*stage, is_requested) = match std::mem::replace(&mut *stage, Stage::Reading(now)) {
            Stage::Idle(source) => (Stage::Requested(source), true),
            Stage::Read(source, lists) => {
                *late = Some(lists);
                (Stage::Requested(source), true)
            }
            other => (other, false),
        };
        is_requested
    }

    /// Lets an idle thread start the requested readings. Returns whether there were any.
    pub(super) fn start(&mut self) -> bool {
        if !self.stages.iter().any(|stage| matches!(*lock(stage), Stage::Requested(_))) {
            return false;
        }
        let mut has_free = false;
        self.threads.retain_mut(|thread| {
            thread.response(Instant::now());
            thread.is_busy() || !std::mem::replace(&mut has_free, true)
        });
        if !has_free && self.threads.len() <= self.stages.len() {
            let stages = Arc::clone(&self.stages);
            match Background::start("collectors", move |()| stages.iter().for_each(read)) {
                Ok(thread) => self.threads.push(thread),
                Err(error) => tracing::debug!(%error, "cannot start a thread for collectors"),
            }
        }
        if let Some(free) = self.threads.iter_mut().find(|thread| !thread.is_busy()) {
            free.request(());
        }
        true
    }

    /// Takes the lists of the source at `index`, if it has new ones.
    pub(super) fn take(&self, index: usize, now: Instant) -> Progress {
        let mut stage = lock(&self.stages[index]);
        let progress;
        (*stage, progress) = match std::mem::replace(&mut *stage, Stage::Reading(now)) {
            Stage::Idle(mut source) | Stage::Read(mut source, _) if source.has_update() => {
                let lists = source.read();
                (Stage::Idle(source), Progress::Read(lists))
            }
            Stage::Read(source, lists) => (Stage::Idle(source), Progress::Read(lists)),
            idle @ Stage::Idle(_) => (idle, Progress::Idle),
            requested @ Stage::Requested(_) => (requested, Progress::Requested),
            Stage::Reading(since) => (Stage::Reading(since), Progress::ReadingSince(since)),
        };
        progress
    }

    /// Stops each source that is not being read.
    pub(super) fn stop(self) {
        for stage in self.stages.iter() {
            let stage = std::mem::replace(&mut *lock(stage), Stage::Reading(Instant::now()));
            if let Stage::Idle(mut source)
            | Stage::Requested(mut source)
            | Stage::Read(mut source, _) = stage
            {
                source.stop();
            }
        }
    }

    /// Whether any reading is requested or in progress.
    pub(super) fn is_busy(&self) -> bool {
        let is_busy = |stage| matches!(*lock(stage), Stage::Requested(_) | Stage::Reading(_));
        self.stages.iter().any(is_busy)
    }
}

fn read(stage: &Mutex<Stage>) {
    let mut locked = lock(stage);
    match std::mem::replace(&mut *locked, Stage::Reading(Instant::now())) {
        Stage::Requested(mut source) => {
            drop(locked);
            let lists = source.read();
            *lock(stage) = Stage::Read(source, lists);
        }
        other => *locked = other,
    }
}

fn lock(stage: &Mutex<Stage>) -> MutexGuard<'_, Stage> {
    stage.lock().unwrap_or_else(PoisonError::into_inner)
}
