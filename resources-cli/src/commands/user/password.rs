//! Reads a new password from a terminal, from standard input or from a file.

use std::io::{IsTerminal as _, Write as _};
use std::path::PathBuf;

use clap::Args;
use resources_core::service::{Failure, read_text};
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, BufReader, Lines, Stdin, Take};
use tokio_util::sync::CancellationToken;

/// The limit for input, which is above the length of any valid password.
const MAX_INPUT_BYTES: u64 = 8 * 1024;

/// Where the password comes from. It is never an argument, which other users of this host could
/// see.
#[derive(Debug, Args)]
pub(crate) struct PasswordArgs {
    /// Read the password from the first line of this file.
    ///
    /// Otherwise the command prompts for it, or reads it from standard input if that is not a
    /// terminal.
    #[arg(long, value_name = "PATH")]
    password_file: Option<PathBuf>,
}

impl PasswordArgs {
    /// Reads the new password for the user `name`.
    pub(crate) async fn read(
        &self,
        name: &str,
        stop: &CancellationToken,
    ) -> Result<String, Failure> {
        if let Some(path) = &self.password_file {
            let text = read_text(path).map_err(|error| {
                settings_failure!("--password-file {}: {error}", path.display())
            })?;
            return Ok(text.lines().next().unwrap_or_default().to_owned());
        }
        let mut input = Input::new(stop);
        if !std::io::stdin().is_terminal() {
            let line = input.line().await?;
            let line = line.ok_or_else(|| settings_failure!("standard input has no password"))?;
            // PowerShell prefixes piped text with a byte-order mark.
            return Ok(line.trim_start_matches('\u{feff}').to_owned());
        }
        // Dropping the guard restores the echo, also after Ctrl-C.
        let _hidden = HiddenInput::begin()?;
        let password = input.ask(&format!("New password for {name}: ")).await?;
        let repeated = input.ask("Repeat it: ").await?;
        if password != repeated {
            return Err(failure!("the passwords differ; nothing was changed"));
        }
        Ok(password)
    }
}

/// Reads lines from standard input, until `stop` is signalled.
pub(crate) struct Input<'a> {
    lines: Lines<BufReader<Take<Stdin>>>,
    stop: &'a CancellationToken,
}

impl<'a> Input<'a> {
    pub(crate) fn new(stop: &'a CancellationToken) -> Self {
        Self { lines: BufReader::new(tokio::io::stdin().take(MAX_INPUT_BYTES)).lines(), stop }
    }

    pub(crate) async fn ask(&mut self, question: &str) -> Result<String, Failure> {
        let mut terminal = std::io::stderr();
        let asked = terminal.write_all(question.as_bytes()).and_then(|()| terminal.flush());
        asked.map_err(Failure::failed)?;
        let ended = || settings_failure!("there was no answer; nothing was changed");
        self.line().await?.ok_or_else(ended)
    }

    async fn line(&mut self) -> Result<Option<String>, Failure> {
        let line = self.stop.run_until_cancelled(self.lines.next_line()).await;
        let line = line.ok_or_else(|| failure!("stopped; nothing was changed"))?;
        line.map_err(|error| failure!("cannot read standard input: {error}"))
    }
}

/// A guard that turns off the terminal's echo until it is dropped.
#[cfg(unix)]
struct HiddenInput(rustix::termios::Termios);

#[cfg(unix)]
impl HiddenInput {
    fn begin() -> Result<Self, Failure> {
        use rustix::termios::{LocalModes, OptionalActions, tcgetattr, tcsetattr};

        let failed = |error: rustix::io::Errno| {
            failure!("the terminal cannot hide a password ({error}); give --password-file")
        };
        let before = tcgetattr(std::io::stdin()).map_err(failed)?;
        let mut hidden = before.clone();
        hidden.local_modes.remove(LocalModes::ECHO);
        // Still echo the newline.
        hidden.local_modes.insert(LocalModes::ECHONL);
        tcsetattr(std::io::stdin(), OptionalActions::Flush, &hidden).map_err(failed)?;
        Ok(Self(before))
    }
}

#[cfg(unix)]
impl Drop for HiddenInput {
    fn drop(&mut self) {
        use rustix::termios::{OptionalActions, tcsetattr};

        // The terminal may be gone.
        let _restored = tcsetattr(std::io::stdin(), OptionalActions::Now, &self.0);
    }
}

#[cfg(not(unix))]
struct HiddenInput;

#[cfg(not(unix))]
impl HiddenInput {
    fn begin() -> Result<Self, Failure> {
        Err(settings_failure!("give --password-file: a terminal would show the password"))
    }
}
