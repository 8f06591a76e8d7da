//! Assembles the PowerShell installer for Windows.
//!
//! The script's first line is a comment that holds all data, as `name=BASE64` fields. The rest is
//! the same for all hosts.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

use super::{HEADERS_PATH, Installer, Relay, Task};

const INSTALLER: &str = include_str!("windows/installer.ps1");
const SERVICE: &str = include_str!("windows/service.ps1");

// A script includes exactly one of these two. Each defines `Invoke-Task`.
const INSTALL: &str = include_str!("windows/install.ps1");
const UPGRADE: &str = include_str!("windows/upgrade.ps1");

/// The command that uninstalls the tracker on Windows.
pub(crate) const UNINSTALL_COMMAND: &str = r#"powershell -ExecutionPolicy Bypass -File "C:\Program Files\resources-tracker\uninstall.ps1""#;

pub(super) fn script(installer: &Installer<'_>) -> String {
    let Installer { task, authority, programs, relay, reports, .. } = installer;
    let mut line = format!("# program={}", programs.tracker);
    let mut field = |name, value: &str| line += &format!(" {name}={}", STANDARD.encode(value));
    field("authority", authority);
    if let Task::Install { host, broker_url, .. } = task {
        // The headers file gets a relative path, as the service runs in its settings directory.
        let query = relay.map(Relay::query).unwrap_or_default();
        field(
            "broker_url",
            &format!("{broker_url}{}", query.replace(HEADERS_PATH, "relay-headers")),
        );
        field("host", host.as_str());
    }
    if let Some(relay) = relay {
        field("via", &relay.via.to_string());
    }
    if let Some(reports) = reports {
        field("hub_url", reports.url);
        field("nonce", reports.nonce);
        if let Some((pin, key)) = reports.direct {
            field("pin", pin);
            field("key", key);
        }
    } else if let Some(relay) = relay {
        field("headers", &relay.headers.join("\n"));
    }
    let task = if matches!(task, Task::Upgrade) { UPGRADE } else { INSTALL };
    format!("{line}\n{}", INSTALLER.replace("@SERVICE@", SERVICE).replace("@TASK@", task))
}

/// A script that only fails with `reason`. It throws, because `exit` would close the user's window.
pub(super) fn error_script(reason: &str) -> String {
    format!("#\nthrow {}\n", quoted(&format!("resources: {reason}")))
}

/// Quotes `text` as a PowerShell string. Characters other than printable ASCII become `?`, because
/// typographic quotes would also end the string.
pub(crate) fn quoted(text: &str) -> String {
    format!("'{}'", text.replace(|c| !matches!(c, ' '..='~'), "?").replace('\'', "''"))
}

#[cfg(test)]
mod tests {
    use resources_core::bus::Via;

    use super::super::{Programs, Reports, Runner};
    use super::*;

    #[test]
    fn only_a_printed_installer_has_the_relays_headers_and_only_in_its_first_line() {
        let via = Via::parse("https://hub.example.com").unwrap();
        let relay = Relay { via, headers: vec!["Token: it's secret".to_owned()] };
        let host = &"pc".parse().unwrap();
        let script = |reports| {
            let broker_url = "tls://pc:password@hub:4222";
            let task =
                Task::Install { host, broker_url, declines_inspector: false, sends_logs: false };
            let (programs, relay) = (&Programs::default(), Some(&relay));
            Installer { task, runner: Runner::Windows, authority: "", programs, relay, reports }
                .script()
        };
        let (printed, relayed) =
            (script(None), script(Some(Reports { url: "", nonce: "", direct: None })));
        let (data, code) = printed.split_once('\n').unwrap();
        let url =
            "tls://pc:password@hub:4222?via=https://hub.example.com&via_headers=relay-headers";
        assert!(data.contains(&format!(" broker_url={} ", STANDARD.encode(url))), "{data}");
        assert!(data.ends_with(&STANDARD.encode(&relay.headers[0])), "{data}");
        assert!(!relayed.contains(" headers=") && relayed.ends_with(code));
        // PowerShell decodes the script with the console's code page, splits it into lines and
        // rejoins them.
        assert!(printed.is_ascii() && !printed.contains('\r') && printed.ends_with("}\n"));
    }

    #[test]
    fn an_error_script_cannot_leave_its_quotes() {
        assert_eq!(error_script("a'b\u{2019}\n$c"), "#\nthrow 'resources: a''b??$c'\n");
    }
}
