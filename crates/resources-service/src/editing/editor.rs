//! Runs the task that keeps one part of the settings up to date, and handles the dashboard's
//! requests to change it. The active settings are joined from two files: the operator's file, which
//! is written by hand, and the dashboard's file, which this task writes.

use std::collections::BTreeSet;
use std::convert::Infallible;
use std::fs::File;
use std::future::pending;
use std::io;
use std::path::PathBuf;
use std::sync::Arc;

use resources_model::contract::ConfigError;
use serde_json::Value;
use tokio::sync::{Semaphore, watch};

use super::editable::Editable;
use super::exchange::{RequestDirectory, ResponseWriter};
use super::files::{self, write_shared};
use super::joined::{OperatorFile, OperatorFormat, may_leave_out, without};
use super::log::Log;
use super::messages::{
    Change, Edit, EditError, EditErrorKind, EditResponse, Request, SettingsOperation, State,
};
use super::{draft, secrets, tree};
use crate::reload::Source;
use crate::{Failure, FileChanges, ListedError};

/// The maximum number of concurrent trials, such as test notifications. Further requests fail.
const TRIALS_AT_A_TIME: usize = 4;

/// This file is locked during a change, because several instances of a service, such as analyzers,
/// may share the settings directory.
const LOCK_FILE: &str = ".changing";

/// Loads the settings of both files, and spawns the task that keeps them current.
pub(super) fn start<F: Editable>(
    format: F,
    source: Option<Source>,
    dir: PathBuf,
) -> Result<watch::Receiver<F::Settings>, Failure> {
    let format = Arc::new(format);
    let operator_path = source.as_ref().map(|source| source.path.display().to_string());
    let mut operator = match source {
        Some(source) => source.watch(OperatorFormat(Arc::clone(&format)))?,
        None => watch::channel(OperatorFile::read(&*format, None)?).1,
    };
    let cannot_edit = |error: &io::Error| {
        tracing::warn!(
            "the dashboard cannot change the {}: {}: {error}; give this service write access, or \
             omit --settings-dir",
            F::NAME,
            dir.display()
        );
    };
    let requests = RequestDirectory::open(&dir).inspect_err(cannot_edit).ok();
    let mut editor = Editor {
        format,
        file: dir.join(F::PART.file_name()),
        dir: dir.clone(),
        operator_path,
        operator: operator.borrow_and_update().clone(),
        active: tree::empty(),
        version: 0,
        changes: FileChanges::default(),
        listed_error: ListedError::default(),
        warnings: Vec::new(),
        requests,
        trials: Arc::new(Semaphore::new(TRIALS_AT_A_TIME)),
    };
    editor.complete_file();
    let first = match editor.load() {
        Some(settings) => settings,
        None => editor.format.parse(&editor.operator.path, &editor.operator.text)?,
    };
    editor.publish();
    editor
        .requests
        .take_if(|requests| requests.start_accepting().inspect_err(cannot_edit).is_err());
    let (sender, settings) = watch::channel(first);
    tokio::spawn(editor.run(operator, sender));
    Ok(settings)
}

/// What replaces a dashboard file that has an error.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Fallback {
    /// The entries of that file that can be used, if any.
    ValidEntries,
    /// An earlier version of the whole table.
    Previous,
}

/// The state of the task that edits one part of the settings.
struct Editor<F> {
    format: Arc<F>,
    dir: PathBuf,
    /// The dashboard's file.
    file: PathBuf,
    /// The path of the operator's file; `None` if the service has none.
    operator_path: Option<String>,
    operator: OperatorFile,
    /// The active version of the dashboard's table. It differs from the file while the file has an
    /// error.
    active: Value,
    /// Counts the changes of that table, and of what the format makes of it.
    version: u64,
    /// Watches the dashboard's file.
    changes: FileChanges,
    /// The current error in the dashboard's file, if any.
    listed_error: ListedError,
    warnings: Vec<String>,
    /// `None` if the directory is read-only.
    requests: Option<RequestDirectory>,
    trials: Arc<Semaphore>,
}

impl<F: Editable> Editor<F> {
    async fn run(
        mut self,
        mut operator: watch::Receiver<OperatorFile>,
        settings: watch::Sender<F::Settings>,
    ) {
        loop {
            let next_request = async {
                match &self.requests {
                    Some(requests) => requests.next().await,
                    None => pending().await,
                }
            };
            tokio::select! {
                () = settings.closed() => return,
                Ok(()) = operator.changed() => {
                    self.operator = operator.borrow_and_update().clone();
                    self.complete_file();
                    self.load().map(|loaded| settings.send_replace(loaded));
                    self.publish();
                }
                () = self.changes.settled() => {
                    let before = self.version;
                    self.complete_file();
                    let loaded = self.load().filter(|_| self.version != before);
                    loaded.map(|loaded| settings.send_replace(loaded));
                    self.publish();
                }
                (request, reply) = next_request => self.handle_request(request, reply, &settings),
            }
        }
    }

    /// Stores the edits that the dashboard's file lacks beside the operator's file, as after an
    /// upgrade or a manual edit. The service is their author in the log of changes.
    fn complete_file(&mut self) {
        let Ok(stored) = draft::read(&self.file) else { return };
        let operator = self.operator.table(&*self.format);
        let edits = F::complete(&operator, &stored, &stored).unwrap_or_default();
        if !edits.is_empty()
            && let Err(error) = self.change(F::PART.service().into(), None, None, |_, _| Ok(edits))
        {
            tracing::warn!("cannot update {}: {}", self.file.display(), error.reason);
        }
    }

    /// Loads the settings of both files. While the dashboard's file has an error, as much of that
    /// file as possible stays active. A typo in it must neither stop notifications nor keep changes
    /// of the operator's file from taking effect.
    fn load(&mut self) -> Option<F::Settings> {
        if let Err(error) = self.changes.watch(std::slice::from_ref(&self.file)) {
            tracing::debug!("cannot watch {}: {error}", self.file.display());
        }
        let loaded = draft::read(&self.file).and_then(|dashboard| match self.join(&dashboard) {
            Ok(settings) => Ok((dashboard, settings)),
            Err(error) => Err(error.in_file(&self.file)),
        });
        match loaded {
            Ok((dashboard, settings)) => {
                self.listed_error.set(None);
                Some(self.adopt(dashboard.clone(), Some(&dashboard), settings))
            }
            Err(error) => self.load_fallback(&error),
        }
    }

    /// Activates the best substitute for a dashboard file that has this `error`. Reports the error,
    /// and which settings are active instead.
    fn load_fallback(&mut self, error: &str) -> Option<F::Settings> {
        let stored = draft::read(&self.file).ok();
        let found = self.find_fallback(stored.as_ref());
        let fallback = found.as_ref().map(|(fallback, ..)| *fallback);
        let settings =
            found.map(|(_, dashboard, settings)| self.adopt(dashboard, stored.as_ref(), settings));
        let effect = if self.active == tree::empty() {
            format!("The {} from the dashboard are not active", F::NAME)
        } else if fallback == Some(Fallback::ValidEntries) {
            format!("The other {} from the dashboard are active", F::NAME)
        } else {
            format!("The previous {} from the dashboard stay active", F::NAME)
        };
        if self.listed_error.set(Some(ConfigError::new(F::ID, error, &effect))) {
            tracing::error!("{error}. {effect} until this is corrected");
        }
        settings
    }

    /// Finds the first of these tables that is valid, and returns it with its settings:
    ///
    /// 1. the file without the entries that conflict with the operator's file;
    /// 2. the active table, and the tables before the latest manual edits;
    /// 3. the file without its invalid entries;
    /// 4. an empty table.
    fn find_fallback(&self, stored: Option<&Value>) -> Option<(Fallback, Value, F::Settings)> {
        let without_conflicts = stored.and_then(|it| self.operator.without_conflicts::<F>(it));
        let log = Log::read(&self.dir).unwrap_or_default();
        let is_set = |dashboard: &Value| *dashboard != tree::empty();
        let active = Some(self.active.clone()).filter(is_set);
        let previous = active.into_iter().chain(log.recent_tables().take_while(is_set));
        let valid = without_conflicts
            .clone()
            .into_iter()
            .filter_map(|dashboard| self.valid_part(dashboard));
        (without_conflicts.into_iter().map(|dashboard| (Fallback::ValidEntries, dashboard)))
            .chain(previous.map(|dashboard| (Fallback::Previous, dashboard)))
            .chain(
                valid.chain([tree::empty()]).map(|dashboard| (Fallback::ValidEntries, dashboard)),
            )
            .find_map(|(fallback, dashboard)| {
                self.join(&dashboard).ok().map(|settings| (fallback, dashboard, settings))
            })
    }

    fn adopt(
        &mut self,
        dashboard: Value,
        stored: Option<&Value>,
        mut settings: F::Settings,
    ) -> F::Settings {
        if dashboard != self.active {
            self.version += 1;
            for path in secrets::missing::<F>(&dashboard) {
                tracing::warn!(
                    "{}: {} is missing; enter it in the dashboard",
                    self.file.display(),
                    path.join(".")
                );
            }
        }
        let operator = self.operator.table(&*self.format);
        if self.format.chosen(&operator, &dashboard, stored) {
            self.version += 1;
            settings = self.join(&dashboard).unwrap_or(settings);
        }
        let logged = self.format.logged_warnings(&settings, &operator, &dashboard);
        for warning in logged.iter().filter(|it| !self.warnings.contains(it)) {
            tracing::warn!("{warning}");
        }
        self.warnings = [logged, find_warnings::<F>(&settings, &dashboard)].concat();
        self.active = dashboard;
        settings
    }

    /// Removes invalid entries from `dashboard` one by one until it is valid; `None` if that fails.
    fn valid_part(&self, mut dashboard: Value) -> Option<Value> {
        while let Err(error) = self.join(&dashboard) {
            let path = error.field;
            let index = self.wrong_entry(&dashboard, &path);
            let left_out = if index.is_some() { &path } else { &path[..path.len().min(2)] };
            may_leave_out::<F>(left_out).then_some(())?;
            if let Some(index) = index {
                dashboard[&path[0]].as_array_mut()?.remove(index);
                continue;
            }
            dashboard = without::<F>(&dashboard, &[path]).ok().filter(|rest| *rest != dashboard)?;
        }
        Some(dashboard)
    }

    /// The index of the list entry in `dashboard` that caused an error at `path`. The index in
    /// `path` refers to the joined list, in which the operator's entries may come before the
    /// dashboard's. So both possible indexes are tried, with and without that offset.
    fn wrong_entry(&self, dashboard: &Value, path: &[String]) -> Option<usize> {
        let [key, number, ..] = path else { return None };
        let (list, number) = (dashboard[key].as_array()?, number.parse::<usize>().ok()?);
        let operator = self.operator.table(&*self.format)[key].as_array().map_or(0, Vec::len);
        [number.saturating_sub(operator), number].into_iter().find(|index| {
            let mut shorter = dashboard.clone();
            shorter[key] = list.get(..=*index).unwrap_or_default().into();
            self.join(&shorter).is_err_and(|error| error.field == path)
        })
    }

    fn join(&self, dashboard: &Value) -> Result<F::Settings, EditError> {
        self.operator.join(&*self.format, dashboard)
    }

    fn publish(&self) {
        let Some(requests) = &self.requests else { return };
        let _alone = self.lock();
        let stored = draft::read(&self.file).ok();
        let log = stored.as_ref().and_then(|dashboard| self.log(dashboard).ok());
        let log = log.or_else(|| Log::read(&self.dir).ok()).unwrap_or_default();
        let dashboard = stored.unwrap_or_else(|| self.active.clone());
        let state = State {
            fallback: self.listed_error.get().map(|_| secrets::hide::<F>(&self.active, &[])),
            warnings: self.warnings.clone(),
            operator_file: self.operator_path.clone(),
            operator: secrets::hide::<F>(&self.operator.table(&*self.format), &[]),
            dashboard_file: self.file.display().to_string(),
            dashboard: secrets::hide::<F>(&dashboard, &[]),
            error: self.listed_error.get().map(|error| {
                format!("{}. {}", error.cause.as_deref().unwrap_or_default(), error.effect)
            }),
            changes: log.changes.iter().map(secrets::hide_in_change::<F>).collect(),
        };
        if let Err(error) = requests.publish(&state) {
            tracing::warn!(
                "the dashboard cannot show the {}: {}: {error}",
                F::NAME,
                self.dir.display()
            );
        }
    }

    fn handle_request(
        &mut self,
        request: Request,
        reply: ResponseWriter,
        settings: &watch::Sender<F::Settings>,
    ) {
        let changed = match request {
            Request::Trial { name, edits } => return self.trial(&name, &edits, reply),
            Request::Undo { by, id, part_of } => {
                self.change(by, Some(id), part_of, |log, dashboard| log.undoing(id, dashboard))
            }
            Request::Change { by, seen, edits, part_of } => {
                self.change(by, None, part_of, |log, _| {
                    seen.map_or(Ok(()), |seen| log.check_unseen(seen, &edits)).map(|()| edits)
                })
            }
        };
        let response = changed.map_or_else(EditResponse::Refused, |(change, changed)| {
            settings.send_replace(changed);
            EditResponse::Changed(secrets::hide_in_change::<F>(&change))
        });
        self.publish();
        reply.send(&response);
    }

    fn change(
        &mut self,
        by: String,
        undoes: Option<u64>,
        part_of: Option<SettingsOperation>,
        edits: impl FnOnce(&Log, &Value) -> Result<Vec<Edit>, EditError>,
    ) -> Result<(Change, F::Settings), EditError> {
        let _alone = self.lock()?;
        let before = self.stored()?;
        let mut log = self.log(&before)?;
        let mut edits = edits(&log, &before)?;
        let mut after = draft::edited::<F>(&before, &edits)?;
        for edit in F::complete(&self.operator.table(&*self.format), &before, &after)? {
            edit.apply(&mut after)?;
            edits.push(edit);
        }
        if let Some(id) = undoes {
            secrets::check_restored::<F>(&after, &edits, &log.table_before(id))?;
        }
        let text = draft::file_text(F::PART, &after)?;
        let settings = self.join_edited(&before, &after)?;
        let former = log.clone();
        let change =
            log.add(by, undoes, part_of, edits.into_iter().map(|edit| edit.path).collect(), &after);
        // Write the log of changes first, so that a crash cannot leave a change in the file that is
        // missing from the log.
        log.write(&self.dir).map_err(|error| self.unwritable(&error))?;
        if let Err(error) = write_shared(&self.file, text.as_bytes()) {
            former.write(&self.dir).ok();
            return Err(self.unwritable(&error));
        }
        let keys: Vec<String> = change.edits.iter().map(|edit| edit.path.join(".")).collect();
        tracing::info!(by = ?change.by, ?keys, "changed the {} in the dashboard", F::NAME);
        let known: BTreeSet<String> = self.warnings.iter().cloned().collect();
        let settings = self.load().unwrap_or(settings);
        let warnings = self.warnings.iter().filter(|it| !known.contains(*it)).cloned().collect();
        Ok((Change { warnings, ..change }, settings))
    }

    /// The settings with the dashboard's table `after`. Conflicts with the operator's file that
    /// already existed in `before` are tolerated. Otherwise a user with two conflicts could not fix
    /// them one at a time.
    fn join_edited(&self, before: &Value, after: &Value) -> Result<F::Settings, EditError> {
        self.join(after).or_else(|error| {
            let former = self.operator.conflicts::<F>(before);
            let now = self.operator.conflicts::<F>(after);
            let is_no_worse = now.iter().all(|conflict| former.contains(conflict));
            let rest = self.operator.without_conflicts::<F>(after).filter(|_| is_no_worse);
            self.join(&rest.ok_or(error)?)
        })
    }

    /// Reads the log of changes. If `dashboard`, the table in the file, was edited by hand since
    /// the last change, adds those edits to the log. The caller must hold the lock.
    fn log(&self, dashboard: &Value) -> Result<Log, EditError> {
        let mut log = Log::read(&self.dir).map_err(failed)?;
        if log.catch_up(dashboard) {
            log.write(&self.dir).map_err(|error| self.unwritable(&error))?;
        }
        Ok(log)
    }

    fn trial(&self, name: &str, edits: &[Edit], reply: ResponseWriter) {
        let begun = self.stored().and_then(|dashboard| {
            let permit = Arc::clone(&self.trials).try_acquire_owned();
            let permit = permit.map_err(|_| failed("other tests are running; try again"))?;
            let after = draft::edited::<F>(&dashboard, edits)?;
            let is_tested_entry =
                |(path, _): &(Vec<String>, Value)| path.iter().any(|key| key == name);
            // `join_edited` leaves out the entries that conflict with the operator's file. If the
            // entry to test is one of them, the trial would test the operator's entry of the same
            // name instead. So use `join` in that case, which reports the conflict.
            let is_left_out = self.operator.conflicts::<F>(&after).iter().any(is_tested_entry);
            let settings =
                if is_left_out { self.join(&after) } else { self.join_edited(&dashboard, &after) }?;
            Ok((self.format.trial(settings, name)?, permit))
        });
        match begun {
            Ok((trial, permit)) => drop(tokio::spawn(async move {
                reply.send(&trial.await);
                drop(permit);
            })),
            Err(error) => reply.send(&EditResponse::Refused(error)),
        }
    }

    /// The stored table, to which edits are applied. Fails while either file has an error that
    /// prevents editing.
    fn stored(&self) -> Result<Value, EditError> {
        if !self.operator.is_whole {
            return Err(failed(format_args!(
                "{} has an error; correct it first",
                self.operator.path
            )));
        }
        draft::read(&self.file).map_err(|error| failed(format_args!("{error}; correct that first")))
    }

    fn lock(&self) -> Result<File, EditError> {
        let path = self.dir.join(LOCK_FILE);
        let file = files::create(&path).or_else(|error| files::open(&path).map_err(|_| error));
        file.and_then(|file| file.lock().map(|()| file)).map_err(|error| self.unwritable(&error))
    }

    fn unwritable(&self, error: &io::Error) -> EditError {
        failed(format_args!("cannot write in {}: {error}", self.dir.display()))
    }
}

/// Finds the settings that are valid but do not do what they seem to. These are the format's own
/// warnings, and those that apply to every dashboard file.
fn find_warnings<F: Editable>(settings: &F::Settings, dashboard: &Value) -> Vec<String> {
    let missing = secrets::missing::<F>(dashboard).into_iter().map(|path| match &*path {
        [_, name, key @ ..] => {
            format!("{name} is off, as its {} is missing; edit it and enter that", key.join("."))
        }
        _ => format!("{} is missing; set it again", path.join(".")),
    });
    let mut warnings: Vec<_> = missing.chain(F::warnings(settings)).collect();
    let Ok(()) =
        tree::walk::<Infallible>(&mut dashboard.clone(), &mut Vec::new(), &mut |value, path| {
            if let ([.., table, name], Some(value)) = (path, value.as_str())
                && table == "labels"
                && value.split([',', ';', ' ']).skip(1).any(|rest| rest.contains('='))
                && !secrets::covers::<F>(path)
            {
                warnings.push(format!(
                    "the label {name} has the one value {value:?}; enter each label by itself"
                ));
            }
            Ok(true)
        });
    warnings
}

fn failed(reason: impl ToString) -> EditError {
    EditError::of(EditErrorKind::Failed, reason)
}
