//! Filters the names of disks, interfaces and collectors by include and exclude globs.

use resources_model::glob::{Glob, GlobError};

/// Admits a name that matches one of the included globs (all names when there are none) and
/// none of the excluded ones.
///
/// `*` and `?` stop at a slash, `**` does not: `/mnt/*` matches `/mnt/a`, `/mnt/**` also
/// `/mnt/a/b`.
#[derive(Debug, Clone, Default)]
pub struct NameFilter {
    include: Vec<Glob>,
    exclude: Vec<Glob>,
}

impl NameFilter {
    /// Creates a filter from these globs. Empty strings are skipped, as they come from empty
    /// settings.
    ///
    /// # Errors
    /// Names the glob that does not parse.
    pub fn new(include: &[String], exclude: &[String]) -> Result<Self, GlobError> {
        Ok(Self { include: globs(include)?, exclude: globs(exclude)? })
    }

    /// Whether `name` passes the filter.
    pub fn admits(&self, name: &str) -> bool {
        let matches = |globs: &[Glob]| globs.iter().any(|glob| glob.matches(name));
        (self.include.is_empty() || matches(&self.include)) && !matches(&self.exclude)
    }

    /// Whether one of the included globs matches `name`.
    #[cfg(target_os = "linux")]
    pub(crate) fn includes(&self, name: &str) -> bool {
        self.include.iter().any(|glob| glob.matches(name))
    }
}

fn globs(texts: &[String]) -> Result<Vec<Glob>, GlobError> {
    texts.iter().filter(|text| !text.is_empty()).map(|text| Glob::of_paths(text)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn filter(include: &[&str], exclude: &[&str]) -> NameFilter {
        let owned = |texts: &[&str]| texts.iter().map(ToString::to_string).collect::<Vec<_>>();
        NameFilter::new(&owned(include), &owned(exclude)).unwrap()
    }

    #[test]
    fn without_globs_every_name_passes() {
        assert!(filter(&[], &[]).admits("eth0"));
        assert!(filter(&[""], &[""]).admits("eth0"), "an empty setting is no glob");
    }

    #[test]
    fn excluding_a_name_beats_including_it() {
        let filter = filter(&["eth*"], &["eth1"]);
        assert!(filter.admits("eth0"));
        assert!(!filter.admits("eth1"));
        assert!(!filter.admits("wlan0"));
    }

    #[test]
    fn a_star_stops_at_a_slash_and_two_do_not() {
        assert!(filter(&["/mnt/*"], &[]).admits("/mnt/a"));
        assert!(!filter(&["/mnt/*"], &[]).admits("/mnt/a/b"));
        assert!(filter(&["/mnt/**"], &[]).admits("/mnt/a/b"));
    }

    #[test]
    fn the_error_names_an_invalid_glob() {
        let error = NameFilter::new(&["[a".to_owned()], &[]).unwrap_err();
        assert!(error.to_string().contains("[a"), "{error}");
    }
}
