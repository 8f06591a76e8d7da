//! Finds settings that are valid but probably wrong, such as channels and routes that can never
//! notify anybody.

use super::config::Config;
use super::job_tokens;
use super::route::Route;

/// Returns a warning for each route that no alert can reach.
pub(super) fn unreachable_routes(config: &Config) -> impl Iterator<Item = String> {
    let Config { channels, routes, .. } = config;
    // Skip the dashboard's routes, so that the warning numbers the routes as they appear in the
    // rules file. Those routes come first and cannot have `stop`, so they make no route
    // unreachable.
    let is_from_dashboard =
        |route: &&Route| route.to.iter().all(|to| channels[*to].is_from_dashboard);
    let routes = &routes[routes.iter().take_while(is_from_dashboard).count()..];
    let last = routes
        .iter()
        .position(|route| route.stop && route.after_ms == 0 && route.filter.takes_everything());
    let reached = last.map_or(routes.len(), |at| at + 1);
    (reached + 1..=routes.len()).map(move |number| {
        format!("[[route]] {number} is never reached, as route {reached} takes every alert and stops; move it up")
    })
}

/// A warning if the heartbeat URL has the token of one of this hub's own jobs.
pub(super) fn heartbeat_to_own_job(config: &Config) -> Option<String> {
    let segments = config.heartbeat.as_ref()?.endpoint.url.path_segments()?;
    let digests: Vec<_> = segments.map(job_tokens::digest_of).collect();
    let (name, _) = config.job_tokens.iter().find(|(_, job)| digests.contains(&job.token.0))?;
    Some(format!(
        "the heartbeat URL is the ping URL of this hub's own job {name}, but a hub cannot report \
         its own failure; use a job on another hub, or a heartbeat service"
    ))
}

/// Returns a warning for each unused channel, each unreachable route, each token that jobs
/// share, and a heartbeat to this hub itself.
pub(super) fn all(config: &Config) -> Vec<String> {
    let channels = &config.channels;
    let is_unused = |(index, _): &(usize, _)| !config.is_used(*index);
    let unused = channels.iter().enumerate().filter(is_unused).map(|(_, channel)| {
        let name = &channel.name;
        format!("[reaction.{name}] is never used; add a [[route]] with to = [\"{name}\"]")
    });
    let jobs = job_tokens::shared(&config.job_tokens).into_iter();
    let jobs = jobs.chain(heartbeat_to_own_job(config));
    unused.chain(unreachable_routes(config)).chain(jobs).collect()
}

#[cfg(test)]
mod tests {
    use crate::notifications::Channels;

    #[test]
    fn an_unused_channel_and_a_route_behind_a_stop_are_warnings() {
        let text = "reaction.a.type = 'log'\nreaction.b.type = 'log'\n\
                    route = [{ to = ['a'], stop = true }, { to = ['a'], where = 'kind=silent' }]";
        let channels = Channels::parse("r.toml", text).unwrap();
        let warnings = channels.warnings();
        assert_eq!(warnings.len(), 2);
        assert!(warnings[0].starts_with("[reaction.b] is never used"));
        assert!(channels.explain().contains("[[route]] 2 is never reached"));
    }

    #[test]
    fn a_token_that_two_jobs_share_is_a_warning() {
        let text =
            "job.a.token = 'same-token'\njob.b.token = 'same-token'\njob.c.token = 'other-token'";
        let warnings = Channels::parse("r.toml", text).unwrap().warnings();
        assert!(matches!(&*warnings, [only] if only.starts_with("the jobs a, b share a token")));
    }
}
