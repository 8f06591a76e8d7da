//! Converts the response of healthchecks to `GET /api/v3/checks/`. Each of its checks becomes a
//! job.

use std::time::Duration;

use serde_json::Value;

use crate::draft::Draft;
use crate::report::Report;

/// Returns `None` if `text` is not such a response.
pub(crate) fn convert(text: &str) -> Option<Report> {
    let response: Value = serde_json::from_str(text).ok()?;
    let checks = response["checks"].as_array()?;
    let mut report = Report::new("healthchecks");
    for check in checks {
        let name = text_of(check, "name").or(text_of(check, "slug")).unwrap_or("job");
        // Name the job after the check's slug. A ping URL of the form `PING_KEY/SLUG` then still
        // finds the job, because the hub takes its last part as the job's name.
        report.add(text_of(check, "slug").unwrap_or(name), |draft| {
            let tag = text_of(check, "tags").and_then(|tags| tags.split_whitespace().next());
            fill(draft, check).map(|()| draft.display_as(name, tag))
        });
    }
    report.note(
        "all jobs",
        "in each client, replace the address before the UUID by the hub's, with /ping/; for a URL \
         with a ping key and a slug, set the job's `token` to that key. Integrations and past \
         pings are not imported; every job alerts, even if it had no integration",
    );
    Some(report)
}

fn text_of<'a>(check: &'a Value, key: &str) -> Option<&'a str> {
    check[key].as_str().filter(|text| !text.trim().is_empty())
}

fn fill(draft: &mut Draft, check: &Value) -> Result<(), String> {
    let in_url = || text_of(check, "ping_url")?.rsplit('/').next();
    let token = text_of(check, "uuid")
        .or_else(in_url)
        .ok_or("it has no UUID; request the list with an API key that is not read-only")?;
    draft.job(Some(token.into()))?;
    let seconds = |key: &str| check[key].as_u64().map(Duration::from_secs);
    if let Some(schedule) = text_of(check, "schedule") {
        if schedule.split_whitespace().count() != 5 {
            return Err("its schedule is not a cron expression; add the job by hand".into());
        }
        draft.set("cron", schedule.trim());
        draft.set("zone", text_of(check, "tz").unwrap_or("UTC"));
    } else {
        draft.set("every", seconds("timeout").ok_or("it has no timeout and no schedule")?);
    }
    draft.set("grace", seconds("grace").ok_or("it has no grace time")?);
    if check["methods"] == "POST" {
        draft.set("post_only", true);
    }
    draft.is_disabled = check["status"] == "paused";
    if draft.is_disabled && check["manual_resume"] != true {
        draft.note("it stays paused when a ping arrives; resume it by hand");
    }
    if check["filter_http_body"] == true {
        draft.note("keywords in a ping's body are ignored; report a failure with /fail");
    }
    if check["filter_subject"] == true || check["filter_body"] == true {
        draft.note("pings by email are not received; let its client call the job's URL");
    }
    draft.comments.extend(text_of(check, "desc").map(Into::into));
    Ok(())
}
