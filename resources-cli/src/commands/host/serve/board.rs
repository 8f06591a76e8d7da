//! Defines the *board*, which holds the state of the newest install command as the dashboard sees
//! it. Each progress event updates that state. A command is *open* until it has succeeded, failed,
//! expired or been cancelled.

use resources_core::service::{Failure, now_ms};
use resources_web::protocol::{HostRequest, InstallCommand, InstallStage};
use tokio::sync::watch;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

use crate::commands::host::progress::Progress;

/// The newest install command. `revision` grows with every change that the dashboard should fetch.
#[derive(Debug, Clone)]
pub(super) struct BoardState {
    pub(super) revision: u64,
    pub(super) command: Option<InstallCommand>,
    /// Cancels the install command.
    pub(super) cancel: CancellationToken,
    /// The final stage that the install command will get, once the reason for its end is known.
    ending: Option<InstallStage>,
}

/// The state that the request handler shares with the install command's thread.
#[derive(Debug, Clone)]
pub(super) struct Board(watch::Sender<BoardState>);

impl BoardState {
    pub(super) fn open_command(&self) -> Option<&InstallCommand> {
        self.command.as_ref().filter(|command| command.stage.is_open())
    }
}

impl Board {
    pub(super) fn new() -> Self {
        // Start at the current time, so that no revision is reused after a restart.
        let (revision, cancel) = (now_ms(), CancellationToken::new());
        Self(watch::Sender::new(BoardState { revision, command: None, cancel, ending: None }))
    }

    pub(super) fn now(&self) -> BoardState {
        self.0.borrow().clone()
    }

    /// Waits for `condition`, but at most for `HostRequest::HOLD_TIMEOUT`, because the web server
    /// is waiting for a response. Returns the state in either case.
    pub(super) async fn wait_until(
        &self,
        condition: impl FnMut(&BoardState) -> bool,
    ) -> BoardState {
        timeout(HostRequest::HOLD_TIMEOUT, self.0.subscribe().wait_for(condition)).await.ok();
        self.now()
    }

    /// Waits until no install command is open.
    pub(super) async fn closed(&self) {
        self.0.subscribe().wait_for(|state| state.open_command().is_none()).await.ok();
    }

    /// Increments the revision, which wakes the requests that wait for a change.
    pub(super) fn touch(&self) {
        self.0.send_modify(|state| state.revision += 1);
    }

    pub(super) fn begin(&self, command: InstallCommand, cancel: CancellationToken) {
        self.0.send_modify(|state| {
            let revision = state.revision + 1;
            *state = BoardState { revision, command: Some(command), cancel, ending: None };
        });
    }

    pub(super) fn apply(&self, progress: Progress<'_>) {
        self.0.send_modify(|state| {
            let Some(command) = &mut state.command else { return };
            state.revision += 1;
            match progress {
                Progress::Commands { address, ports, commands, .. } => {
                    command.stage = InstallStage::Ready;
                    (command.address, command.ports) = (address.map(str::to_owned), ports);
                    command.lines = Some(commands);
                }
                Progress::Refused(reason) => command.problem = Some(reason.to_owned()),
                Progress::Fetched(host) => {
                    command.stage = InstallStage::Fetched;
                    (command.host, command.problem) = (Some(host.clone()), None);
                }
                Progress::Waiting(host) => {
                    command.stage = InstallStage::Starting;
                    (command.host, command.problem, command.lines) =
                        (Some(host.clone()), None, None);
                }
                Progress::Upgraded { host, .. } => {
                    (command.host, command.problem) = (Some(host.clone()), None);
                }
                Progress::NameRefused => state.ending = Some(InstallStage::NameRefused),
                Progress::Expired => state.ending = Some(InstallStage::Expired),
                // Do not set the stage `Live` yet. That would allow a new install command while
                // this one still occupies the installer's port. `end` sets the stage once the port
                // is free.
                Progress::Live(_) => {}
            }
        });
    }

    pub(super) fn end(&self, outcome: Result<(), Failure>) {
        self.0.send_modify(|state| {
            let Some(command) = &mut state.command else { return };
            state.revision += 1;
            // A command that was cancelled while its host was already starting is shown as failed
            // instead of cancelled, because the failure has advice on how to continue.
            let is_cancelled =
                state.cancel.is_cancelled() && command.stage != InstallStage::Starting;
            (command.stage, command.problem) = match outcome {
                Ok(()) if command.asked.upgrade == Some(true) => {
                    (state.ending.unwrap_or(InstallStage::Cancelled), None)
                }
                Ok(()) => (InstallStage::Live, None),
                Err(_) if is_cancelled => (InstallStage::Cancelled, None),
                Err(failure) => {
                    (state.ending.unwrap_or(InstallStage::Failed), Some(failure.to_string()))
                }
            };
            command.lines = None;
        });
    }
}

#[cfg(test)]
mod tests {
    use resources_web::protocol::{InstallCommandLines, NewInstallCommand};

    use super::*;
    use crate::hub::install_command::Purpose;

    #[test]
    fn an_expired_install_command_is_shown_as_expired_without_its_text() {
        let board = Board::new();
        let command = InstallCommand {
            id: 1,
            asked: NewInstallCommand::default(),
            by: "ada".into(),
            ends_ms: 0,
            stage: InstallStage::Preparing,
            lines: None,
            address: None,
            ports: None,
            is_relayed: false,
            host: None,
            problem: None,
        };
        board.begin(command, CancellationToken::new());
        let [systemd, docker, launchd, powershell] = ["hidden"; 4].map(str::to_owned);
        board.apply(Progress::Commands {
            purpose: Purpose::Install,
            current_name: None,
            address: None,
            ports: Some([1, 2]),
            commands: InstallCommandLines { systemd, docker, launchd, powershell },
        });
        let ready = board.now();
        assert!(ready.open_command().unwrap().lines.is_some());
        assert_eq!(ready.open_command().unwrap().ports, Some([1, 2]));
        assert!(!format!("{ready:?}").contains("hidden"));
        board.apply(Progress::Expired);
        board.end(Err(failure!("an hour is over")));
        let BoardState { revision, command, .. } = board.now();
        let command = command.unwrap();
        assert_eq!((command.stage, command.lines), (InstallStage::Expired, None));
        assert!(revision > ready.revision);
    }
}
