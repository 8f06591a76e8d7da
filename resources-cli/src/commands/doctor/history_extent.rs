//! Judges what history lacks: samples and values that it left out, room, and a migration.

use resources_model::quantity::size;
use resources_web::protocol::{HistoryExtent, LeftOut, LeftOutReason};

use super::finding::Findings;

const CHECK: &str = "history";

/// One finding names at most this many hosts.
const NAMED: usize = 5;

pub(super) fn judge(extent: &HistoryExtent, findings: &mut Findings) {
    if let Some(percentage) = extent.migrated_percentage {
        let text = format!("is being migrated to a new format in the background: {percentage} %");
        findings.ok(CHECK, text);
    }
    if extent.is_above_limit {
        let limit = extent.max_bytes.map(|bytes| format!(" of {}", size(bytes)));
        findings.warning(
            CHECK,
            format!(
                "exceeds its size limit{}, and the data is too new to delete",
                limit.unwrap_or_default()
            ),
            "raise --history-max-size, or store fewer hosts or metrics",
        );
    }
    for (reason, cause, remedy) in [
        (LeftOutReason::TooManyHosts, "too many hosts are sending", "raise --max-hosts"),
        (
            LeftOutReason::ImpossibleTime,
            "their time is more than a day ahead, or older than the retention",
            "correct the clock of the host or of the server",
        ),
        (
            LeftOutReason::TooManyValues,
            "a sample or a list has too many values, or a name is too long",
            "send fewer items or columns, or shorter names",
        ),
    ] {
        let all: Vec<_> = extent.left_out.iter().filter(|one| one.reason == reason).collect();
        if all.is_empty() {
            continue;
        }
        let named = all.iter().take(NAMED).map(|one| described(one)).collect::<Vec<_>>().join(", ");
        let more = if all.len() > NAMED { " and more of other hosts" } else { "" };
        findings.warning(CHECK, format!("left out {named}{more}: {cause}"), remedy);
    }
}

fn described(LeftOut { host, resource, count, .. }: &LeftOut) -> String {
    match (resource, count) {
        (Some(resource), 0 | 1) => format!("{resource} of {host}"),
        (Some(resource), _) => format!("{resource} and {} more of {host}", count - 1),
        (None, 1) => format!("1 sample of {host}"),
        (None, _) => format!("{count} samples of {host}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines(extent: &HistoryExtent) -> String {
        let mut findings = Findings::default();
        judge(extent, &mut findings);
        findings.lines()
    }

    fn left_out(host: &str, reason: LeftOutReason, resource: Option<&str>, count: u32) -> LeftOut {
        let resource = resource.map(Into::into);
        LeftOut { host: host.into(), reason, resource, count, timestamp_ms: 1 }
    }

    #[test]
    fn a_whole_history_within_its_limit_is_no_finding() {
        assert_eq!(lines(&HistoryExtent { max_bytes: Some(1), ..HistoryExtent::default() }), "");
    }

    #[test]
    fn a_migration_is_ok_and_a_history_above_its_limit_is_a_warning() {
        let extent = HistoryExtent {
            migrated_percentage: Some(40),
            is_above_limit: true,
            max_bytes: Some(20_000_000),
            ..HistoryExtent::default()
        };
        assert_eq!(
            lines(&extent),
            "ok       history      is being migrated to a new format in the background: 40 %\n\
             warning  history      exceeds its size limit of 19.1 MiB, and the data is too new to delete; \
             raise --history-max-size, or store fewer hosts or metrics\n"
        );
    }

    #[test]
    fn each_cause_of_leaving_out_is_one_warning_with_its_hosts() {
        let crowd =
            (1..=6).map(|i| left_out(&format!("h{i}"), LeftOutReason::TooManyHosts, None, i));
        let others = [
            left_out("db", LeftOutReason::TooManyValues, Some("figure:x"), 3),
            left_out("old", LeftOutReason::ImpossibleTime, None, 2),
        ];
        let left_out = crowd.chain(others).collect();
        let text = lines(&HistoryExtent { left_out, ..HistoryExtent::default() });
        let [hosts, time, values] = text.lines().collect::<Vec<_>>()[..] else { panic!("{text}") };
        assert!(hosts.starts_with("warning  history      left out 1 sample of h1, 2 "), "{hosts}");
        assert!(hosts.contains("h5 and more of other hosts: "), "{hosts}");
        assert!(hosts.ends_with("; raise --max-hosts"), "{hosts}");
        assert!(time.contains("2 samples of old: their time"), "{time}");
        assert!(values.contains("figure:x and 2 more of db: a sample"), "{values}");
    }
}
