//! Judges the version of the broker.

use resources_core::bus::BusConfig;
use resources_core::bus::inspect::{Inspector, Product};

use super::finding::Findings;

/// The first RabbitMQ version that checks permissions for every routing key to which a message is
/// copied.
const CHECKS_COPIES: [u32; 3] = [4, 0, 3];

/// Checks the version that the broker reports.
pub(super) async fn check(config: &BusConfig, findings: &mut Findings) {
    match Inspector::product(config).await {
        Ok(Some(product)) => judge(&product, findings),
        Ok(None) => {}
        Err(error) => findings.warning(
            "version",
            format!("the broker's version is unknown: {error}"),
            "run this again",
        ),
    }
}

fn judge(Product { name, version }: &Product, findings: &mut Findings) {
    if name == "RabbitMQ" && numbers(version).is_some_and(|numbers| numbers < CHECKS_COPIES) {
        findings.warning(
            "version",
            format!(
                "on {name} {version}, anyone who steals a tracker's credentials can put messages \
                 into any queue of the exchange"
            ),
            "update it to 4.0.3 or newer",
        );
    } else {
        findings.ok("version", format!("the broker is {name} {version}"));
    }
}

/// The first three numbers of a version such as `4.1.0-rc.2`.
fn numbers(version: &str) -> Option<[u32; 3]> {
    let mut numbers = version.split(|c: char| !c.is_ascii_digit()).map(|part| part.parse().ok());
    Some([numbers.next()??, numbers.next()??, numbers.next()??])
}

#[cfg(test)]
mod tests {
    use super::super::finding::Status;
    use super::*;

    #[test]
    fn a_rabbitmq_before_4_0_3_is_a_warning() {
        for (name, version, expected) in [
            ("RabbitMQ", "3.10.8", Status::Warning),
            ("RabbitMQ", "4.0.2+1", Status::Warning),
            ("RabbitMQ", "4.0.3", Status::Ok),
            ("RabbitMQ", "4.1.0-rc.2", Status::Ok),
            ("RabbitMQ", "10.0.0", Status::Ok),
            ("RabbitMQ", "unknown", Status::Ok),
            ("LavinMQ", "2.4.1", Status::Ok),
        ] {
            let mut findings = Findings::default();
            judge(&Product { name: name.to_owned(), version: version.to_owned() }, &mut findings);
            let finding = &findings.all()[0];
            assert_eq!(finding.status, expected, "{name} {version}");
            assert!(finding.text.contains(version), "{}", finding.text);
        }
    }
}
