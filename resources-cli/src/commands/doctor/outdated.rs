//! Names the trackers that are older than the hub, as the web server has compared them.

use resources_web::protocol::Tracker;

use super::finding::{Findings, some_of};

const CHECK: &str = "trackers";

pub(super) fn judge<'a>(
    trackers: impl Iterator<Item = (&'a str, Option<&'a Tracker>)>,
    hub_version: &str,
    add_host_command: &str,
    findings: &mut Findings,
) {
    let (mut outdated, mut unknown, mut current) = (Vec::new(), Vec::new(), 0);
    for (host, tracker) in trackers {
        match tracker {
            Some(Tracker::Outdated { version }) => outdated.push(format!("{host} ({version})")),
            Some(Tracker::Current { .. }) => current += 1,
            Some(Tracker::Absent) => {}
            None => unknown.push(host),
        }
    }
    if !outdated.is_empty() {
        // Only the web server's settings show how `resources` is invoked on this hub.
        let program = add_host_command.strip_suffix(" host add").unwrap_or("sudo resources");
        findings.warning(
            CHECK,
            format!("the tracker is older than the hub ({hub_version}) on {}", some_of(&outdated)),
            &format!(
                "run `{program} host upgrade` on the hub, and the command that it prints on each \
                 host; where the tracker is a package, use the package manager"
            ),
        );
    }
    if !unknown.is_empty() {
        findings.warning(
            CHECK,
            format!("the tracker's version is unknown on {}", some_of(&unknown)),
            "a running tracker reports it once a minute; run this again then",
        );
    }
    if outdated.is_empty() && unknown.is_empty() && current > 0 {
        findings.ok(CHECK, format!("none of {current} is older than the hub ({hub_version})"));
    }
}
