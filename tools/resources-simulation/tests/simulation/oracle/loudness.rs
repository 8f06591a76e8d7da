//! Checks guarantee 6: a notification is loud, which means that it has alarm priority, only while
//! one of its problems is present.

use resources_model::contract::AlertState;

use super::subject::Subject;
use super::truth::{covers, touches};
use super::{Findings, Oracle, subject_of};
use crate::story::{Channel, DAY, EventKind, HOUR, Host, MINUTE};
use crate::transcript::{Listed, Notification};

pub(super) fn check(oracle: &Oracle<'_>, findings: &mut Findings) {
    for notification in
        oracle.transcript.notifications.iter().filter(|it| it.channel != Channel::Pager)
    {
        check_notification(oracle, notification, findings);
    }
    check_reboots(oracle, findings);
}

fn check_notification(oracle: &Oracle<'_>, notification: &Notification, findings: &mut Findings) {
    let Notification { at, alerts, title, link, is_loud, .. } = notification;
    let raised = alerts.iter().filter(|it| it.alert.state == AlertState::Raised);
    let trouble = raised.filter_map(|it| Some((it, subject_of(&it.alert)?)));
    let trouble = trouble
        .filter(|(_, subject)| !matches!(subject, Subject::Restart(_) | Subject::Containers));
    let may_be_wrong = |(_, subject): &(&Listed, Subject)| {
        touches(&oracle.truths[subject].believed, &(at - 10..*at))
    };
    let has_trouble = trouble.clone().any(|it| may_be_wrong(&it));
    findings.require("6: only present trouble is loud", !is_loud || has_trouble, *at, title);
    let is_wrong = |(listed, subject): &(&Listed, Subject)| {
        let truth = &oracle.truths[subject];
        let made_at = oracle.world.time_of(listed.alert.timestamp_ms, *at);
        covers(&truth.present, &(truth.believed_since(made_at)..at + 10))
            && !listed.alert.progress().is_dormant()
            && !alerts
                .iter()
                .any(|it| it.alert.id == listed.alert.id && it.alert.state == AlertState::Cleared)
    };
    let rank = |subject| matches!(subject, Subject::Offline(_) | Subject::Pipeline);
    if let Some(worst) = trouble.clone().filter(is_wrong).map(|(_, subject)| rank(subject)).max() {
        // A late notification may list an alert under both names of its host.
        let mut linked =
            trouble.filter(may_be_wrong).filter(|(listed, _)| link.ends_with(&*listed.alert.id));
        let is_worst = linked.any(|(listed, subject)| {
            rank(subject) >= worst
                && (subject.host().is_none() || title.contains(listed.alert.host.as_str()))
        });
        findings.require("6: present trouble is loud", *is_loud, *at, title);
        findings.require("6: title and link are those of the worst alert", is_worst, *at, title);
    }
    for Listed { alert, .. } in alerts.iter().filter(|it| it.alert.state == AlertState::Cleared) {
        if matches!(subject_of(alert), Some(Subject::Restart(_))) {
            let recurs = alert.progress().recurrence.is_some();
            findings.require("6: the end of a single restart is no news", recurs, *at, title);
        }
    }
}

/// Checks the notifications about a short reboot of `nas`, which has the containers and the checked
/// sites. Only reboots that no other event disturbs count.
fn check_reboots(oracle: &Oracle<'_>, findings: &mut Findings) {
    let (world, setup) = (oracle.world, &oracle.world.setup);
    for reboot in world
        .events
        .iter()
        .filter(|it| it.kind == EventKind::Reboot(Host::Nas) && it.length <= 3 * MINUTE)
    {
        let mut others = world.events.iter().filter(|other| *other != reboot);
        if setup.group.is_some()
            || others.any(|it| it.at < reboot.at + HOUR && reboot.at < it.end() + 2 * DAY)
        {
            continue;
        }
        let is_about_it = |it: &&Notification| {
            (reboot.at..reboot.at + HOUR).contains(&it.at) && it.summary.is_none()
        };
        let sent: Vec<&Notification> =
            oracle.transcript.of(Channel::Phone).filter(is_about_it).collect();
        let titles: Vec<_> = sent.iter().map(|it| (&it.title, it.is_loud)).collect();
        let is_calm = sent.iter().all(|it| !it.is_loud || it.at <= reboot.end() + 15);
        let is_prompt = sent.first().is_some_and(|first| first.at <= reboot.at + 35);
        for (rule, holds) in [
            ("6: a reboot sends at most four notifications", sent.len() <= 4),
            ("6: no notification of a reboot is loud once the host is back", is_calm),
            ("1: the first failed check of a reboot notifies at once", is_prompt),
        ] {
            findings.require(rule, holds, reboot.at, &titles);
        }
    }
}
