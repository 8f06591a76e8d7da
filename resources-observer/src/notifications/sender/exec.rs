//! Runs the script or program of an `exec` channel, which gets the notification as JSON on its
//! standard input and as environment variables.

use std::collections::BTreeMap;
use std::error::Error as _;
use std::path::{Path, PathBuf};
use std::time::Duration;

use resources_core::service::settings_file::SpannedError;
use resources_model::text::{plain_output, utf8_or_latin1};
use resources_rules::bounded::DurationWithin;
use serde::{Deserialize, Serialize};
use toml::Spanned;

use super::{FailureKind, MIN_TIMEOUT_MS, SendError, one_line};
use crate::notifications::message::as_json;
use crate::notifications::notification::{ListedAlert, Notification};
use crate::notifications::secret::{Hidden, Secrets};
use crate::program::{MAX_OUTPUT_BYTES, Program, ProgramError};

/// How long a program may run by default.
const TIMEOUT: Duration = Duration::from_secs(30);

const MAX_TIMEOUT_MS: u64 = 60 * 60 * 1000;

/// How much of each of a program's two outputs is logged.
const LOGGED_BYTES: usize = 4 * 1024;

/// The environment variables that programs inherit from the observer. Others may be secrets.
const INHERITED: [&str; 6] = ["HOME", "LANG", "LC_ALL", "PATH", "TMPDIR", "TZ"];

/// `type = "exec"`, as it is written in a rules file.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ExecTable {
    command: Spanned<Vec<String>>,
    #[serde(default)]
    env: BTreeMap<VariableName, Hidden>,
    #[serde(rename = "folder")]
    dir: Option<PathBuf>,
    timeout: Option<DurationWithin<MIN_TIMEOUT_MS, MAX_TIMEOUT_MS>>,
}

#[derive(PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(try_from = "String")]
struct VariableName(String);

impl TryFrom<String> for VariableName {
    type Error = &'static str;

    fn try_from(name: String) -> Result<Self, Self::Error> {
        if name.is_empty() || name.contains(['=', '\0']) {
            // The error does not repeat the name, as people mistakenly write `"NAME=secret"` as the
            // name.
            return Err("this is not the name of an environment variable; write env.NAME = \"…\"");
        }
        Ok(Self(name))
    }
}

/// A channel of the type `exec`: a program with its arguments, started without a shell.
pub(crate) struct Exec {
    program: Program,
    environment: BTreeMap<VariableName, Hidden>,
    /// The secrets to mask in logs and errors, even when the program prints them.
    secrets: Secrets,
    pub(super) timeout: Duration,
}

impl Exec {
    pub(super) fn new(table: ExecTable) -> Result<Self, SpannedError> {
        let ExecTable { command, env: environment, dir, timeout } = table;
        let words = command.get_ref();
        let (Some((path, arguments)), false) =
            (words.split_first(), words.iter().any(|word| word.contains('\0')))
        else {
            let allowed =
                "command is a program and its arguments: [\"/usr/local/bin/page\", \"-v\"]";
            return Err(SpannedError::of(&command, allowed));
        };
        let mut secrets = Secrets::default();
        environment.values().for_each(|value| secrets.add(value.reveal()));
        let timeout = timeout.map_or(TIMEOUT, DurationWithin::duration);
        let arguments = arguments.iter().map(Into::into).collect();
        let program = Program::new(Path::new(path), arguments, timeout, dir)
            .map_err(|error| SpannedError::of(&command, cannot_start(path, &error)))?
            .inheriting(&INHERITED);
        Ok(Self { program, environment, secrets, timeout })
    }

    pub(super) fn program(&self) -> String {
        self.program.path().display().to_string()
    }

    pub(super) async fn send(&self, notification: &Notification) -> Result<String, SendError> {
        let body = as_json(notification).map_err(SendError::template)?;
        let configured = self.environment.iter();
        let configured =
            configured.map(|(VariableName(name), value)| (&**name, value.reveal().to_owned()));
        let variables = variables(notification).into_iter().chain(configured);
        let (printed, outcome) = self.program.run(body.as_bytes(), variables).await;
        let program = self.program();
        // The output is neither logged nor quoted in the error if the program was given log lines.
        // It may print them, and they may hold secrets.
        let shown =
            |bytes| if notification.has_log_lines() { String::new() } else { self.masked(bytes) };
        let (output, errors) = (shown(&printed.output), shown(&printed.errors));
        log(notification, &program, &output, &errors);
        match outcome {
            Ok(()) => Ok(format!("{program} ended with exit code 0")),
            Err(error) => {
                let last = last_line(if errors.is_empty() { &output } else { &errors });
                Err(SendError::temporary(kind_of(&error), format!("{error}{last}")))
            }
        }
    }

    /// A program's output without secrets and colours.
    fn masked(&self, printed: &[u8]) -> String {
        let text = utf8_or_latin1(printed);
        let is_cut_off = printed.len() >= MAX_OUTPUT_BYTES;
        // If the output was cut off, drop its last line. It may end in the middle of a secret,
        // which would then not be recognized and masked.
        let whole = if is_cut_off { text.rsplit_once('\n').unwrap_or_default().0 } else { &text };
        // Mask twice, as a secret may contain control characters, or be split by a colour.
        self.secrets.masked(&plain_output(&self.secrets.masked(whole)))
    }
}

/// The error for a program that cannot be started. It shows only the first word of `path`, as
/// people write a whole command line there, with secrets.
fn cannot_start(path: &str, error: &ProgramError) -> String {
    let program = path.split([' ', '=']).next().unwrap_or_default();
    let cause = error.source().map(ToString::to_string).unwrap_or_default();
    let hint = if program == path {
        ""
    } else {
        "; write each argument as a separate string: [\"/usr/local/bin/page\", \"-v\"]"
    };
    format!("cannot start {program}: {cause}{hint}")
}

const fn kind_of(error: &ProgramError) -> FailureKind {
    match error {
        ProgramError::Start { .. } => FailureKind::ProgramStart,
        ProgramError::Ended { .. } => FailureKind::ProgramExit,
        ProgramError::TookTooLong { .. } => FailureKind::Timeout,
    }
}

/// The notification as environment variables, for programs that do not read JSON. If there are
/// several alerts, the host, resource and so on are those of the first.
fn variables(notification: &Notification) -> Vec<(&'static str, String)> {
    let counts = notification.group;
    let text = |text: &Option<Box<str>>| text.as_deref().map(str::to_owned);
    let mut variables = vec![
        ("RESOURCES_NOTIFICATION", Some(notification.id.to_string())),
        ("RESOURCES_REACTION", Some(notification.channel.to_string())),
        ("RESOURCES_COUNT", Some(counts.count.to_string())),
        ("RESOURCES_RAISED", Some(counts.raised.to_string())),
        ("RESOURCES_CLEARED", Some(counts.cleared.to_string())),
        ("RESOURCES_OUTCOME", serialized_name(notification.outcome())),
        ("RESOURCES_TITLE", Some(notification.title())),
        ("RESOURCES_SUBJECT", Some(notification.subject())),
        ("RESOURCES_PAGE_URL", text(&notification.dashboard_url)),
        ("TRACEPARENT", text(&notification.traceparent)),
    ];
    if let Some(ListedAlert { alert: first, .. }) = notification.alerts.first() {
        variables.extend([
            ("RESOURCES_ALERT", Some(first.id.to_string())),
            ("RESOURCES_HOST", Some(first.host.to_string())),
            ("RESOURCES_STATE", serialized_name(first.state)),
            ("RESOURCES_REASON", serialized_name(first.end_reason())),
            ("RESOURCES_NOTE", text(&first.note)),
            ("RESOURCES_KIND", serialized_name(first.kind)),
            ("RESOURCES_RESOURCE", text(&first.resource)),
            ("RESOURCES_LEVEL", first.level.map(|level| level.to_string())),
        ]);
    }
    // Remove zero bytes, which would end the variable. The name of a resource may contain one.
    let given = |(name, value): (_, Option<String>)| Some((name, value?.replace('\0', "")));
    variables.into_iter().filter_map(given).collect()
}

/// The string as which `value` is serialized, if it is one.
fn serialized_name(value: impl Serialize) -> Option<String> {
    serde_json::to_value(value).ok()?.as_str().map(str::to_owned)
}

fn log(notification: &Notification, program: &str, output: &str, errors: &str) {
    let beginning = |text: &str| text[..text.floor_char_boundary(LOGGED_BYTES)].to_owned();
    if !(output.is_empty() && errors.is_empty()) {
        tracing::info!(
            reaction = &*notification.channel,
            notification = &*notification.id,
            trace_id = notification.trace_id(),
            stdout = beginning(output),
            stderr = beginning(errors),
            "output of {program}"
        );
    }
}

/// The last line of a program's output, formatted to be appended to an error.
fn last_line(text: &str) -> String {
    match text.trim_end().lines().next_back() {
        None | Some("") => String::new(),
        Some(line) => format!(": {}", one_line(line, 200)),
    }
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    #[test]
    fn a_program_knows_why_an_alert_ended() {
        let gone = Notification::of_ends(&[resources_model::contract::EndReason::Gone]);
        let variables = BTreeMap::from_iter(variables(&gone));
        assert_eq!(
            [&variables["RESOURCES_OUTCOME"], &variables["RESOURCES_REASON"]],
            ["ended", "gone"]
        );
        let input: serde_json::Value = serde_json::from_str(&as_json(&gone).unwrap()).unwrap();
        assert_eq!([&input["outcome"], &input["alerts"][0]["reason"]], ["ended", "gone"]);
    }

    #[tokio::test]
    async fn a_program_knows_the_kind_and_its_secrets_are_kept_out_of_errors() {
        let text = "env.TOKEN = 'T0ken-1'\ncommand = ['sh', '-c', '''\
                    echo no: $TOKEN >&2; [ $RESOURCES_KIND = silent ] && exit 3''']";
        let exec = Exec::new(toml::from_str(text).unwrap()).unwrap();
        let mut notification = Notification::example("page", 0, None, true);
        notification.alerts.remove(0);
        let SendError { kind, cause, .. } = exec.send(&notification).await.unwrap_err();
        assert!(cause.ends_with("exit status: 3: no: ***"), "{cause}");
        assert_eq!(kind.label(), "exit_code");
        assert_eq!(exec.masked(b"begun\n+ curl -H T0ken-1\n"), "begun\n+ curl -H ***\n");
        assert_eq!(exec.masked(b"\x1b[31mGr\xf6\xdfe\x1b[0m\n"), "Größe\n");
        let mut cut_off = vec![b'\n'; MAX_OUTPUT_BYTES - 5];
        cut_off.extend(b"T0ken");
        assert!(!exec.masked(&cut_off).contains("T0k"));
    }
}
