//! Checks that some alert can have the host, resource and kind of a silence, so that a typo does
//! not create a silence without effect. It does no I/O.

use resources_core::service::settings_file::is_mount_point;
use resources_model::alert_subject::AlertOwner;
use resources_model::contract::{Alert, AlertKind, AlertResource, ResourceScope};
use resources_model::metric::MetricName;

/// The kinds of alerts about a host as a whole.
const HOST_KINDS: [AlertKind; 4] =
    [AlertKind::Silent, AlertKind::Stopped, AlertKind::Restarted, AlertKind::Clock];

/// Checks that the observer can raise an alert that such a silence covers.
///
/// # Errors
/// Says why the silence can never match, and what to write instead.
pub(super) fn check(
    host: &str,
    resource: Option<&str>,
    kind: Option<AlertKind>,
) -> Result<(), String> {
    let scope = match AlertOwner::of(host) {
        AlertOwner::Hub => Some(ResourceScope::Pipeline),
        AlertOwner::Checks => Some(ResourceScope::Checks),
        AlertOwner::Host => None,
    };
    let kinds = match (scope, resource) {
        (Some(ResourceScope::Checks), None) => &[AlertKind::Failed][..],
        (Some(_), None) => &[AlertKind::Pipeline, AlertKind::Failed],
        (Some(_), Some(resource)) => kinds_of(resource, scope).map_err(|forms| {
            format!(
                "no alert of {host} has the resource {resource:?}; write one of {forms}, or \
                 leave the resource out"
            )
        })?,
        (None, None) if kind == Some(AlertKind::Pipeline) => {
            return Err(format!(
                "{host} has no alerts of the kind pipeline; silence the host {}",
                Alert::PIPELINE
            ));
        }
        (None, None) => return Ok(()),
        (None, Some(resource)) => kinds_of(resource, None).map_err(|forms| {
            format!(
                "no alert has the resource {resource:?}; write one of {forms}, without patterns, \
                 or leave the resource out to silence the whole host"
            )
        })?,
    };
    let Some(kind) = kind.filter(|kind| !kinds.contains(kind)) else { return Ok(()) };
    let remedy = if HOST_KINDS.contains(&kind) && scope.is_none() {
        "that kind is about the whole host, so leave the resource out".to_owned()
    } else {
        let kinds: Vec<String> = kinds.iter().copied().map(kind_name).collect();
        format!("write {}, or leave the kind out", kinds.join(" or "))
    };
    Err(format!(
        "{} has no alerts of the kind {}; {remedy}",
        resource.unwrap_or(host),
        kind_name(kind)
    ))
}

/// Returns the kinds of alerts that `resource` can have. The error lists the valid forms of
/// resources. `scope` is set for the reserved host names under which alerts about the hub and about
/// checks are raised.
fn kinds_of(resource: &str, scope: Option<ResourceScope>) -> Result<&'static [AlertKind], String> {
    let forms = AlertResource::ALL.iter();
    let forms = forms.filter(|form| match form.scope {
        ResourceScope::Analysis | ResourceScope::Host => scope.is_none(),
        other => scope == Some(other),
    });
    let matches_resource = |form: &&AlertResource| {
        resource.strip_prefix(form.prefix).is_some_and(|name| name.is_empty() != form.has_name())
    };
    let others =
        if scope.is_some() { &[] } else { AlertResource::kinds_of_metric_or_item(resource) };
    // `named` has the kinds of the fixed form that `resource` matches, such as `service:NAME`, and
    // `others` the kinds that it can have as a metric or an item. A service's metric, such as
    // `service:nginx.service:memory`, matches both. Use whichever allows more kinds.
    let named = forms.clone().find(matches_resource).map(|form| form.kinds);
    let kinds = named.filter(|kinds| kinds.len() >= others.len()).unwrap_or(others);
    if !kinds.is_empty() && is_well_written(resource) {
        return Ok(kinds);
    }
    let others = scope.is_none().then(|| AlertResource::OTHERS.to_owned());
    Err(forms.map(AlertResource::example).chain(others).collect::<Vec<_>>().join(", "))
}

fn is_well_written(resource: &str) -> bool {
    let name = MetricName::of_resource(resource);
    let Some(item) = name.item else { return true };
    match (name.kind, name.family().and_then(|family| family.item)) {
        (_, Some("mount_point")) => is_mount_point(item),
        // The name of a systemd unit always includes its type, as in `nginx.service`.
        ("service", _) => is_name(item) && resource.contains('.'),
        _ => is_name(item),
    }
}

fn is_name(name: &str) -> bool {
    !name.is_empty() && name.trim() == name && !name.contains(['*', '|'])
}

fn kind_name(kind: AlertKind) -> String {
    format!("{kind:?}").to_lowercase()
}

#[cfg(test)]
mod tests {
    use AlertKind::{Failed, Filling, Flapping, Level, Missing, Pipeline, Silent};

    use super::*;

    #[test]
    fn a_silence_for_a_possible_alert_is_accepted() {
        for (host, resource, kind) in [
            ("web", None, None),
            ("web", None, Some(Level)),
            ("web", Some("cpu"), Some(Flapping)),
            ("web", Some("disk:/var"), Some(Filling)),
            ("web", Some("disk:C:\\"), None),
            ("web", Some("temperature:Package id 0"), None),
            ("web", Some("service:getty@tty1.service"), Some(Failed)),
            ("web", Some("event:backup.done"), Some(Missing)),
            ("web", Some("host-name"), Some(Failed)),
            ("web", Some("cpu_steal"), Some(Level)),
            ("web", Some("disk_free:/var"), Some(Level)),
            ("web", Some("container:db"), Some(Failed)),
            ("web", Some("container:db:memory"), Some(Level)),
            ("web", Some("service:nginx.service:memory"), Some(Level)),
            ("web", Some("list:backup"), Some(Failed)),
            ("web", Some("check:shop:duration"), Some(Level)),
            (Alert::CHECKS, None, None),
            (Alert::PIPELINE, None, Some(Pipeline)),
            (Alert::PIPELINE, Some("notification:chat"), Some(Failed)),
        ] {
            assert_eq!(check(host, resource, kind), Ok(()));
        }
    }

    #[test]
    fn every_resource_of_the_contract_can_be_silenced() {
        for form in AlertResource::ALL {
            let host = match form.scope {
                ResourceScope::Pipeline => Alert::PIPELINE,
                ResourceScope::Checks => Alert::CHECKS,
                _ => "web",
            };
            for kind in form.kinds {
                assert_eq!(check(host, Some(&form.example()), Some(*kind)), Ok(()));
            }
        }
    }

    #[test]
    fn a_silence_that_can_never_match_is_rejected_with_a_remedy() {
        for resource in
            ["", "mem", "Memory", "cpu ", "disk", "/var", "disk:/var/", "disk:*", "service:nginx"]
                .into_iter()
                .chain(["cpu_iowait", "disk_free:var", "device:sda", "container:*", "my app:db"])
        {
            let error = check("web", Some(resource), None).unwrap_err();
            assert!(error.contains("write one of cpu, memory"), "{error}");
        }
        for (host, resource, kind, remedy) in [
            ("web", Some("cpu"), Some(Silent), "leave the resource out"),
            ("web", Some("cpu"), Some(Filling), "write level or flapping or unusual"),
            ("web", Some("container:db"), Some(Level), "write failed"),
            ("web", None, Some(Pipeline), "the host resources.pipeline"),
            ("web", Some("notification:chat"), None, "write one of"),
            (Alert::CHECKS, Some("cpu"), None, "check:NAME, certificate:NAME"),
            (Alert::CHECKS, Some("check:shop*"), None, "check:NAME"),
            (Alert::CHECKS, None, Some(Silent), "write failed"),
            (Alert::PIPELINE, Some("cpu"), None, "notification:NAME"),
            (Alert::PIPELINE, None, Some(Silent), "write pipeline or failed"),
        ] {
            let error = check(host, resource, kind).unwrap_err();
            assert!(error.contains(remedy), "{error}");
        }
    }
}
