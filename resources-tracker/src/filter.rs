//! Selects names by globs to include and globs to exclude.

use globset::GlobBuilder;
use regex_lite::{Regex, RegexBuilder};

/// Admits a name that matches one of the included globs (all names when there are none) and
/// none of the excluded ones.
///
/// `*` and `?` stop at a slash, `**` does not: `/mnt/*` matches `/mnt/a`, `/mnt/**` also
/// `/mnt/a/b`.
#[derive(Debug, Clone, Default)]
pub struct NameFilter {
    include: Option<Regex>,
    exclude: Option<Regex>,
}

impl NameFilter {
    /// A filter of these globs. Skips empty ones, as an empty setting is no glob.
    ///
    /// # Errors
    /// Names the glob that does not parse.
    pub fn new(include: &[String], exclude: &[String]) -> Result<Self, globset::Error> {
        Ok(Self { include: any_of(include)?, exclude: any_of(exclude)? })
    }

    /// Whether `name` passes the filter.
    #[must_use]
    pub fn admits(&self, name: &str) -> bool {
        // The expression of a glob is one of bytes.
        let name: String = name.bytes().map(char::from).collect();
        let matches = |globs: &Regex| globs.is_match(&name);
        self.include.as_ref().is_none_or(matches) && !self.exclude.as_ref().is_some_and(matches)
    }
}

/// An expression for all of the globs; `None` without any. Not globset's own matcher, whose engine
/// would take 1 MiB of every tracker's memory.
fn any_of(texts: &[String]) -> Result<Option<Regex>, globset::Error> {
    let mut expressions = Vec::new();
    for text in texts.iter().filter(|text| !text.is_empty()) {
        let glob = GlobBuilder::new(text).literal_separator(true).build()?;
        expressions.push(glob.regex().trim_start_matches("(?-u)^").to_owned());
    }
    if expressions.is_empty() {
        return Ok(None);
    }
    let mut builder = RegexBuilder::new(&format!("^(?:{})", expressions.join("|")));
    builder.dot_matches_new_line(true).size_limit(usize::MAX).nest_limit(u32::MAX);
    Ok(Some(builder.build().expect("a glob that parses has a valid expression")))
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
    fn globs_mean_what_they_do_in_other_programs() {
        let globs = [
            "*",
            "**",
            "/mnt/**/b",
            "eth?",
            "eth[!0-3]",
            "{br,veth}-*",
            "/m.t/(a)",
            "/daten/bü*",
            "/??",
            r"a\*",
            "[]-]",
            "a&~#",
        ];
        let names = [
            "",
            "eth0",
            "eth7",
            "br-1",
            "/mnt/a/b",
            "/mnt/b",
            "/m.t/(a)",
            "/mnt/a",
            "/daten/büro",
            "/ü",
            "a*",
            "-",
            "a&~#",
            "/a\nb",
        ];
        for text in globs {
            let glob =
                GlobBuilder::new(text).literal_separator(true).build().unwrap().compile_matcher();
            for name in names {
                assert_eq!(filter(&[text], &[]).admits(name), glob.is_match(name), "{text} {name}");
            }
        }
    }

    #[test]
    fn the_error_names_an_invalid_glob() {
        let error = NameFilter::new(&["[a".to_owned()], &[]).unwrap_err();
        assert!(error.to_string().contains("[a"), "{error}");
    }
}
