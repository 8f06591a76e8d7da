//! Reloads a settings file when it changes, and on SIGHUP.
//!
//! An invalid file changes nothing: the previous settings stay active, and `config_errors()` lists
//! the error. A copy of the last good file keeps those settings available after a restart.

use std::io;
use std::path::PathBuf;
use std::time::Duration;

use resources_model::contract::ConfigError;
use resources_model::fingerprint;
use tokio::sync::watch;
use tokio::time::sleep;

use super::config_errors::ListedError;
use super::hub_layout::HubLayout;
use super::stop::Hangups;
use super::{Failure, FileChanges, private, read_text};

/// How often an invalid or unwatchable file is read again. The cause of an error may be outside the
/// file, such as a program that is not installed yet.
const RETRY_AFTER: Duration = Duration::from_secs(30);

/// How long a file system event may take to arrive.
const EVENT_DELAY: Duration = Duration::from_millis(50);

/// One kind of settings file.
pub trait Format: Send + 'static {
    /// The parsed content of the file.
    type Settings: Send + Sync + 'static;

    /// Identifies these settings for other programs, in [`ConfigError::settings`]. It defaults to
    /// [`NAME`](Self::NAME). Set it explicitly, so that the name can be reworded without breaking
    /// those programs.
    const ID: &'static str = Self::NAME;

    /// What messages for people call these settings, such as `rules`.
    const NAME: &'static str;

    /// What an error message calls the file, before its path.
    const FILE: &'static str;

    /// Whether relative paths in [`named_files`](Self::named_files) are resolved against the file's
    /// directory rather than the working directory.
    const PATHS_BEGIN_AT_FILE: bool = false;

    /// Parses `text`, the content of the file `path`.
    ///
    /// # Errors
    /// Names the file and the line, and contains no secret.
    fn parse(&self, path: &str, text: &str) -> Result<Self::Settings, Failure>;

    /// The other files that [`parse`](Self::parse) reads for `text`.
    fn named_files(&self, _text: &str) -> Vec<PathBuf> {
        Vec::new()
    }

    /// Parses `text`, but leaves out the settings that need other files. This is the fallback for a
    /// valid text whose named files are missing. Also returns a sentence that tells users which
    /// settings are active.
    fn parse_part(&self, _path: &str, _text: &str) -> Option<(Self::Settings, &'static str)> {
        None
    }

    /// Parses `text` without the settings that are too long or too deep, if it has any. An earlier
    /// version may have accepted them, so they must not stop a start.
    #[doc(hidden)]
    fn parse_within_limits(&self, _path: &str, _text: &str) -> Option<Self::Settings> {
        None
    }

    /// Checks what only the order of the lines in a handwritten `text` shows. No part of a text that
    /// fails is used, also not from the copy, which an earlier version may have stored.
    #[doc(hidden)]
    fn check_layout(_path: &str, _text: &str) -> Result<(), Failure> {
        Ok(())
    }
}

/// A settings file, and how to treat it when it is missing or invalid.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Source {
    /// The path of the file.
    pub path: PathBuf,
    /// Whether the file may be missing at startup, which counts as an empty file.
    pub is_optional: bool,
    /// Where to store a copy of the last valid text. The copy is used if the file is invalid at
    /// startup.
    pub copy: Option<PathBuf>,
}

impl Source {
    /// A file that must exist, without a copy.
    pub fn new(path: impl Into<PathBuf>) -> Self {
        Self { path: path.into(), is_optional: false, copy: None }
    }

    /// Whether the file is optional and does not exist.
    #[must_use]
    pub fn is_absent(&self) -> bool {
        let error = self.path.symlink_metadata().err();
        self.is_optional && error.is_some_and(|error| error.kind() == io::ErrorKind::NotFound)
    }

    /// Whether the file or its copy can be read, and neither has a setting.
    #[doc(hidden)]
    #[must_use]
    pub fn is_known_empty(&self) -> bool {
        // A pipe can be read only once.
        let text = self.path.is_file().then(|| read_text(&self.path).ok()).flatten();
        text.into_iter().chain(self.read_copy()).map(|it| has_content(&it)).max() == Some(false)
    }

    /// Reads the file once.
    ///
    /// # Errors
    /// If the file cannot be read or is invalid.
    pub fn read<F: Format>(&self, format: &F) -> Result<F::Settings, Failure> {
        format.parse(&self.name(), &self.text::<F>()?)
    }

    /// Reads the file now, and again after each change, for as long as a receiver exists. Needs a
    /// Tokio runtime.
    ///
    /// # Errors
    /// If a required file cannot be used, and there is no copy of an earlier good one.
    pub fn watch<F: Format>(self, format: F) -> Result<watch::Receiver<F::Settings>, Failure> {
        let hangups = Hangups::new().map_err(Failure::failed)?;
        // Don't watch a pipe, as from `<(command)`, because it can be read only once.
        if self.path.metadata().is_ok_and(|found| !found.is_file()) {
            return Ok(watch::channel(self.read(&format)?).1);
        }
        let mut reloader = Reloader {
            source: self,
            format,
            changes: FileChanges::default(),
            named: Vec::new(),
            watch_error: None,
            active: None,
            has_content: false,
            effect: String::new(),
            listed_error: ListedError::default(),
        };
        let (sender, settings) = watch::channel(reloader.start()?);
        tokio::spawn(reloader.run(sender, hangups));
        Ok(settings)
    }

    /// The former name of [`watch`](Self::watch).
    pub fn follow<F: Format>(self, format: F) -> Result<watch::Receiver<F::Settings>, Failure> {
        self.watch(format)
    }

    fn name(&self) -> String {
        self.path.display().to_string()
    }

    pub(crate) fn text<F: Format>(&self) -> Result<String, Failure> {
        if self.is_absent() {
            return Ok(String::new());
        }
        let text = read_text(&self.path).map_err(|error| {
            let remedy = HubLayout::detect().and_then(|hub| remedy(hub, error.kind()));
            let remedy = remedy.unwrap_or_default();
            Failure::caused_by(&error, format_args!("{} {}: {error}{remedy}", F::FILE, self.name()))
        })?;
        F::check_layout(&self.name(), &text).map(|()| text)
    }

    /// The first line of the copy. It names the original file, so that the copy is ignored if the
    /// service is later started with another file.
    fn heading(&self) -> String {
        format!("# The last good text of {:?}\n", self.path)
    }

    fn read_copy(&self) -> Option<String> {
        let copy = String::from_utf8(private::read(self.copy.as_ref()?).ok()?).ok()?;
        copy.strip_prefix(&self.heading()).map(str::to_owned)
    }

    fn write_copy(&self, text: &str) {
        let Some(copy) = &self.copy else { return };
        if self.read_copy().as_deref() != Some(text)
            && let Err(error) = private::write_with_dir(copy, (self.heading() + text).as_bytes())
        {
            // Remove the older copy, which would bring back settings that were replaced.
            std::fs::remove_file(copy).ok();
            tracing::warn!(
                "cannot write {}: {error}; if {} has an error at the next start, the current \
                 settings cannot be used as a fallback",
                copy.display(),
                self.name()
            );
        }
    }
}

/// The end of the message about a hub's settings file that cannot be read.
const fn remedy(hub: HubLayout, error: io::ErrorKind) -> Option<&'static str> {
    match (hub, error) {
        (HubLayout::Package | HubLayout::Container, io::ErrorKind::PermissionDenied) => {
            Some("; a restart corrects the permissions of the hub's own files in /etc/resources")
        }
        (HubLayout::Compose, io::ErrorKind::PermissionDenied) => Some(
            "; the container has its own user, so on the host run `chmod a+r deploy/*.toml`, or \
             the same for the file that .env names. A file with secrets belongs in the directory \
             `private`: docs/compose.md",
        ),
        (HubLayout::Compose, io::ErrorKind::IsADirectory) => Some(
            "; Docker creates a directory where .env names a missing file, so replace it with the \
             file",
        ),
        _ => None,
    }
}

/// A file that was loaded without an error.
struct Loaded<T> {
    settings: T,
    text: String,
    /// The hash of the text and of the files that it names.
    fingerprint: u64,
}

/// The state of the task that reloads one settings file.
struct Reloader<F> {
    source: Source,
    format: F,
    changes: FileChanges,
    /// The files that the most recently read text names.
    named: Vec<PathBuf>,
    watch_error: Option<io::Error>,
    /// The fingerprint of the active settings; `None` while they come from the copy or the
    /// defaults.
    active: Option<u64>,
    /// Whether the file of the active settings had more than comments and blank lines.
    has_content: bool,
    /// A sentence that says which settings are active while the file has an error.
    effect: String,
    listed_error: ListedError,
}

impl<F: Format> Reloader<F> {
    fn start(&mut self) -> Result<F::Settings, Failure> {
        let copy = self.source.read_copy();
        // If the copy has settings, make `load` report a missing file as an error. Otherwise a
        // deleted file would reset the settings to their defaults at the next start.
        self.has_content = copy.as_deref().is_some_and(has_content);
        let failure = match self.load() {
            Ok(loaded_file) => return Ok(self.accept(loaded_file)),
            Err(failure) => failure,
        };
        let name = self.source.name();
        let copy = copy.filter(|copy| F::check_layout(&name, copy).is_ok());
        let (format, copy) = (&self.format, copy.as_deref());
        let whole_copy = || Some((format.parse(&name, copy?).ok()?, previous_stay::<F>()));
        let within_limits = || {
            let rest = format.parse_within_limits(&name, &self.source.text::<F>().ok()?)?;
            Some((rest, format!("The other {} are active", F::NAME)))
        };
        let part_of_copy =
            || format.parse_part(&name, copy?).map(|(part, it)| (part, it.to_owned()));
        let settings;
        (settings, self.effect) = match whole_copy().or_else(within_limits).or_else(part_of_copy) {
            Some(found) => found,
            None if self.source.is_optional => {
                (self.format.parse(&name, "")?, format!("The default {} are active", F::NAME))
            }
            None => return Err(failure),
        };
        self.report_error(&failure);
        Ok(settings)
    }

    async fn run(mut self, settings: watch::Sender<F::Settings>, mut hangups: Hangups) {
        let mut is_logged = false;
        loop {
            if let Some(error) = self.watch_error.as_ref().filter(|_| !is_logged) {
                is_logged = true;
                tracing::info!(
                    "cannot watch {} or a file that it names: {error}; they are read every \
                     {RETRY_AFTER:?} and on SIGHUP",
                    self.source.name()
                );
            }
            let is_retried = self.listed_error.get().is_some() || self.watch_error.is_some();
            let is_asked = tokio::select! {
                () = settings.closed() => return,
                () = hangups.next() => true,
                () = self.changes.settled() => false,
                () = sleep(RETRY_AFTER), if is_retried => false,
            };
            let loaded = self.load();
            sleep(EVENT_DELAY).await;
            // If the file changed while it was read, it may have been half written. Discard the
            // result; the file is read again when its writer is done.
            if self.changes.is_changing() {
                continue;
            }
            let (kind, name) = (F::NAME, self.source.name());
            match loaded {
                Ok(loaded_file) if self.active == Some(loaded_file.fingerprint) => {
                    if self.listed_error.set(None) || is_asked {
                        tracing::info!("the {kind} in {name} are unchanged");
                    }
                }
                Ok(loaded_file) => {
                    settings.send_replace(self.accept(loaded_file));
                    tracing::info!("reloaded the {kind} from {name}");
                }
                Err(failure) => self.report_error(&failure),
            }
        }
    }

    /// Reads and parses the file. It starts watching before it reads, so that no change is missed.
    fn load(&mut self) -> Result<Loaded<F::Settings>, Failure> {
        self.watch();
        if self.has_content && self.source.is_absent() {
            return Err(Failure::settings(format_args!(
                "{} no longer exists; put it back, or create an empty file for the default {}",
                self.source.name(),
                F::NAME
            )));
        }
        let text = self.source.text::<F>()?;
        let mut named = self.format.named_files(&text);
        if let Some(dir) = self.source.path.parent().filter(|_| F::PATHS_BEGIN_AT_FILE) {
            named = named.iter().map(|file| dir.join(file)).collect();
        }
        if named != self.named {
            self.named = named;
            self.watch();
        }
        let mut bytes = text.clone().into_bytes();
        // Skip pipes and devices: reading them twice would not give the same bytes.
        for file in self.named.iter().filter(|file| file.is_file()) {
            bytes.push(0);
            bytes.extend(std::fs::read(file).unwrap_or_default());
        }
        let settings = self.format.parse(&self.source.name(), &text)?;
        Ok(Loaded { settings, text, fingerprint: fingerprint(&bytes) })
    }

    fn watch(&mut self) {
        let files = [std::slice::from_ref(&self.source.path), &self.named].concat();
        self.watch_error = self.changes.watch(&files).err();
    }

    fn accept(&mut self, loaded_file: Loaded<F::Settings>) -> F::Settings {
        self.source.write_copy(&loaded_file.text);
        self.active = Some(loaded_file.fingerprint);
        self.has_content = has_content(&loaded_file.text);
        self.effect = previous_stay::<F>();
        self.listed_error.set(None);
        loaded_file.settings
    }

    fn report_error(&mut self, failure: &Failure) {
        let error = ConfigError::new(F::ID, &failure.to_string(), &self.effect);
        if self.listed_error.set(Some(error)) {
            tracing::error!("{failure}. {} until this is corrected", self.effect);
        }
    }
}

fn previous_stay<F: Format>() -> String {
    format!("The previous {} stay active", F::NAME)
}

/// Whether `text` has more than comments and blank lines.
#[doc(hidden)]
#[must_use]
pub fn has_content(text: &str) -> bool {
    text.lines().map(str::trim).any(|line| !line.is_empty() && !line.starts_with('#'))
}

#[cfg(test)]
#[cfg(unix)]
mod tests;
