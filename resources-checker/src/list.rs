//! Converts the results of the checks into the *list* that the tracker sends to the hub. A list is
//! a table with one row, or *item*, for each check. An item has a state, numeric values, and
//! *facts*, which are named texts such as the check's target.

use std::time::{Duration, UNIX_EPOCH};

use resources_model::checks::{self, Number};
use resources_model::contract::{Item, ItemState, List};

use crate::check::Check;
use crate::outcome::{Cause, Status};
use crate::schedule::CheckResult;

/// The maximum time between two writes of the list.
pub(crate) const PERIOD: Duration = Duration::from_secs(10);

/// The size limit of the list, which leaves a quarter of the tracker's message for the rest of the
/// sample.
const MAX_BYTES: usize = 192 * 1024;

/// The length in characters to which causes are cut if the list is too large.
const SHORT_TEXT: usize = 32;

/// The list without items.
pub(crate) fn outline() -> List {
    checks::outline(PERIOD.as_secs() * 1_000)
}

/// Builds the item for `check`. The times in `confirmed` are on the schedule's monotonic clock.
/// `start_ms` is the Unix time at which that clock showed zero, and so converts them to Unix time.
pub(crate) fn item(check: &Check, confirmed: Option<&CheckResult>, start_ms: u64) -> Item {
    let item = Item::new(&check.name).with_fact(checks::TARGET, &check.target);
    let mut item = match check.domain() {
        Some(domain) => item.with_fact(checks::DOMAIN_DAYS, &domain.renew_days.to_string()),
        None => item.with_fact(checks::EVERY_MS, &check.every.as_millis().to_string()),
    };
    for (fact, text) in [(checks::DISPLAY_NAME, &check.display_name), (checks::GROUP, &check.group)]
    {
        item.facts.extend(text.as_ref().map(|text| (fact.into(), text.as_str().into())));
    }
    if let Some(edited_ms) = check.edited_ms {
        item = item.with_fact(checks::EDITED_MS, &(start_ms + edited_ms).to_string());
    }
    if check.failures > 1 {
        // The hub decides by the length of an outage, so convert the required number of failures
        // into a hold time. An outage of N failures lasts N intervals. Subtracting half an interval
        // puts the hold time midway between N - 1 failures and N.
        let hold = check.every * u32::from(check.failures) - check.every / 2;
        item = item.with_fact(checks::HOLD_MS, &hold.as_millis().to_string());
    }
    let Some(confirmed @ CheckResult { outcome, since_ms, read_ms, .. }) = confirmed else {
        return item.with_state(ItemState::Unknown).with_text("no result yet");
    };
    let mut item = item.with_state(outcome.status.state());
    if let Some(cause) = outcome.status.cause() {
        item = match outcome.status.cause_code() {
            Some(code) => item.with_cause(code.as_str(), cause),
            None => item.with_text(cause),
        };
    }
    if let (Some(cause), Some(ms)) = (outcome.status.cause(), outcome.next_login_ms) {
        let time = humantime::format_rfc3339(UNIX_EPOCH + Duration::from_millis(ms)).to_string();
        item = item.with_text(&format!(
            "{cause}; refused logins are repeated rarely, next at {:.16} UTC, or after an edit or a test",
            time.replace('T', " ")
        ));
    }
    if let Status::Unknown(Cause { command: Some(command), .. }) = &outcome.status {
        item = item.with_investigation(command);
    }
    if confirmed.is_pending(check) {
        item = item
            .with_fact(checks::FAILURES, &format!("{} of {}", confirmed.failures, check.failures));
    }
    if let Some(days) = check.expiry(outcome, start_ms + read_ms).and_then(|it| it.renew_days) {
        item = item.with_fact(checks::RENEW_DAYS, &days.to_string());
    }
    if let Some(expires_ms) = outcome.expires_ms {
        item = item.with_fact(checks::EXPIRES_MS, &expires_ms.to_string());
    }
    (item.since_ms, item.read_ms) = (Some(start_ms + since_ms), Some(start_ms + read_ms));
    item.values = Number::ALL.map(|number| outcome.number(number, start_ms + read_ms)).into();
    while item.values.pop_if(|value| value.is_none()).is_some() {}
    item
}

/// Encodes `outline`, a list without items, and `items` as JSON. If that is too large, details are
/// dropped step by step, but never a check's state. Only one item is built at a time, as 1,000 would
/// take most of a MiB.
pub(crate) fn encode(
    outline: &List,
    items: &(impl Iterator<Item = Item> + Clone),
) -> serde_json::Result<Vec<u8>> {
    const ITEMS: &str = r#""items":["#;
    let cuts: [fn(&mut Item); 6] = [
        |item| {
            item.investigate = None;
            item.facts.remove(checks::EVERY_MS);
        },
        |item| {
            item.facts
                .retain(|fact, _| &**fact != checks::TARGET || item.state != Some(ItemState::Ok));
        },
        |item| {
            item.facts.retain(|fact, _| decides_alerts(fact) || item.state != Some(ItemState::Ok));
        },
        |item| item.facts.retain(|fact, _| decides_alerts(fact)),
        |item| item.text = item.text.take().map(|it| it.chars().take(SHORT_TEXT).collect()),
        |item| item.facts.retain(|fact, _| is_about_domain(fact)),
    ];
    let outline = serde_json::to_string(outline)?;
    let items_at = outline.find(ITEMS).expect("a list always has this field") + ITEMS.len();
    let (head, tail) = outline.as_bytes().split_at(items_at);
    let mut json = head.to_vec();
    for count in 0..=cuts.len() {
        json.truncate(head.len());
        for mut item in items.clone() {
            cuts[..count].iter().for_each(|cut| cut(&mut item));
            json.extend((json.len() > head.len()).then_some(b','));
            serde_json::to_writer(&mut json, &item)?;
        }
        json.extend(tail);
        if json.len() <= MAX_BYTES {
            break;
        }
    }
    Ok(json)
}

fn decides_alerts(fact: &str) -> bool {
    [checks::FAILURES, checks::HOLD_MS, checks::EDITED_MS, checks::RENEW_DAYS, Item::CAUSE_CODE]
        .contains(&fact)
        || is_about_domain(fact)
}

fn is_about_domain(fact: &str) -> bool {
    [checks::DOMAIN_DAYS, checks::EXPIRES_MS].contains(&fact)
}

#[cfg(test)]
mod tests {
    use resources_model::checks::CauseCode;

    use super::*;
    use crate::outcome::{CauseKind, Certificate, Outcome};

    const START_MS: u64 = 1_790_000_000_000;

    fn confirmed(status: Status) -> CheckResult {
        let mut outcome = Outcome::from(status);
        let time = Some(Duration::from_micros(123_456));
        (outcome.duration, outcome.phases.connect, outcome.phases.tls) = (time, time, time);
        outcome.certificate =
            Some(Certificate { from_ms: START_MS - 259_200_000, until_ms: START_MS + 86_400_000 });
        CheckResult { outcome, since_ms: 5, reach_since_ms: 5, read_ms: 9, failures: 1 }
    }

    #[test]
    fn a_failed_item_has_its_cause_times_and_certificate() {
        let check = Check::from_url("https://shop.test/secret?key=1").unwrap();
        let item = item(&check, Some(&confirmed(Status::Failed("status 503".into()))), START_MS);
        assert_eq!(
            (item.state, item.text.as_deref()),
            (Some(ItemState::Failed), Some("status 503"))
        );
        assert_eq!((item.since_ms, item.read_ms), (Some(START_MS + 5), Some(START_MS + 9)));
        assert_eq!(&*item.facts[checks::TARGET], "https://shop.test");
        let numbers = [Number::Duration, Number::Lookup, Number::CertificateLeft];
        assert_eq!(numbers.map(|it| it.of(&outline(), &item)), [Some(123.5), None, Some(25.0)]);
    }

    #[test]
    fn an_item_has_the_command_of_its_cause_as_a_field_and_in_its_text() {
        let check = Check::from_url("ping://router.test").unwrap();
        let status = Status::Unknown(Cause::from("run").with_command("sysctl -p"));
        let item = item(&check, Some(&confirmed(status)), START_MS);
        assert_eq!(item.investigate.as_deref(), Some("sysctl -p"));
        assert_eq!(item.text.as_deref(), Some("run: sysctl -p"));
    }

    #[test]
    fn an_item_says_when_a_refused_password_is_sent_again() {
        let check = Check::from_url("mysql://u:p@db.test").unwrap();
        let cause = "the check cannot sign in: the user is unknown, or has neither \
                     caching_sha2_password nor mysql_native_password";
        let mut result = confirmed(Status::Unknown(cause.into()));
        result.outcome.next_login_ms = Some(START_MS);
        let text = item(&check, Some(&result), START_MS).text.unwrap();
        assert!(text.ends_with("at 2026-09-21 14:13 UTC, or after an edit or a test"), "{text}");
    }

    #[test]
    fn an_item_has_the_code_of_its_cause_whatever_the_text_says() {
        let check = Check::from_url("tcp://db.test:1").unwrap();
        let cause = |kind| Cause::new(kind, "another wording");
        for (status, expected) in [
            (Status::Failed(cause(CauseKind::Refused)), Some(CauseCode::Refused)),
            (Status::Unknown(cause(CauseKind::Disconnected)), Some(CauseCode::Disconnected)),
            (Status::Degraded(cause(CauseKind::Slow)), Some(CauseCode::Slow)),
            (Status::Failed(cause(CauseKind::Other)), None),
        ] {
            let item = item(&check, Some(&confirmed(status)), START_MS);
            assert_eq!(CauseCode::of(&item), expected);
        }
    }

    #[test]
    fn an_item_has_the_thresholds_that_apply_to_it() {
        use resources_service::reload::Format as _;

        let facts = |keys: &str| {
            let text = format!("[check.a]\nurl = 'https://h'\n{keys}");
            let check = &crate::ChecksFile.parse("checks.toml", &text).unwrap()[0];
            let item = item(check, Some(&confirmed(Status::Failed("x".into()))), START_MS);
            [checks::FAILURES, checks::HOLD_MS, checks::RENEW_DAYS]
                .map(|it| item.facts.get(it).cloned())
        };
        let set = facts("every = '1m'\nfailures = 2\ncertificate_days = 3");
        assert_eq!(set, [Some("1 of 2".into()), Some("90000".into()), Some("3".into())]);
        assert_eq!(facts("certificate_days = 4"), [None, None, None], "its lifetime is four days");
    }

    #[test]
    fn a_thousand_long_failures_fit_into_a_measure() {
        let mut check = Check::from_url(&format!("https://{0}.{0}.test", "a".repeat(60))).unwrap();
        let result = confirmed(Status::Failed("long ".repeat(40).into()));
        let mut items = Vec::new();
        for i in 0..List::MAX_CHECKS {
            check.name = format!("{i:064}").into();
            items.push(item(&check, Some(&result), START_MS));
        }
        let json = encode(&outline(), &items.into_iter()).unwrap();
        assert!(
            json.len() < resources_model::contract::MAX_BODY_BYTES - 16 * 1024,
            "{}",
            json.len()
        );
        let list: List = serde_json::from_slice(&json).unwrap();
        assert_eq!((list.validate(), list.items.len()), (Ok(()), List::MAX_CHECKS));
    }
}
