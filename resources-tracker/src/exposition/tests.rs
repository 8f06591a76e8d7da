use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;

fn read(wanted: &[&str], text: &str) -> Result<SeriesSet, String> {
    let wanted: Vec<_> = wanted.iter().map(|text| SeriesPattern::new(text).unwrap()).collect();
    let mut parser = Parser::new(&wanted);
    text.lines().for_each(|line| parser.line(line));
    parser.finish()
}

/// The list of the text `now`, read 10 s after the text `before`.
fn list(wanted: &[&str], before: Option<&str>, now: &str) -> List {
    let before = before.map(|text| read(wanted, text).unwrap());
    let mut list = List::new("node", 1000);
    let before = before.as_ref().map(|reading| (reading, Duration::from_secs(10)));
    read(wanted, now).unwrap().fill(&mut list, before);
    list.validate().unwrap();
    list
}

fn items(wanted: &[&str], before: Option<&str>, now: &str) -> Vec<String> {
    let shown = |item: &Item| {
        let value = item.values[0].map_or("?".to_owned(), |value| value.to_string());
        format!("{} {value}{}", item.name, item.unit.as_deref().unwrap_or_default())
    };
    list(wanted, before, now).items.iter().map(shown).collect()
}

#[test]
fn a_series_is_named_with_its_sorted_labels() {
    let text = r#"# HELP a:b Anything, even {"this"}.
        a:b { z = "1,2}" , empty="", m="say \"x\" \\ \x2d", } 1.5e3 1790000000000

        c{} -2 # {trace="1"} 7"#;
    assert_eq!(items(&[], None, text), [r#"a:b;m=say "x" \ \x2d;z=1,2} 1500"#, "c -2"]);
}

#[test]
fn series_keep_names_of_their_own_when_those_are_cut_or_changed() {
    let long = "x".repeat(300);
    let text = format!(
        "a{{b=\"{long}1\"}} 1\na{{b=\"{long}2\"}} 1\na{{b=\"1;c=2\"}} 1\na{{b=\"1\",c=\"2\"}} 1\n\
         a{{b=\"1\\n\"}} 1\na{{b=\"1 \"}} 1"
    );
    assert_eq!(list(&[], None, &text).items.len(), 6);
}

#[test]
fn values_that_a_list_cannot_carry_are_unknown() {
    let text = "a NaN\nb +Inf\nc -Inf\nd 1.8446744073709552e+19";
    assert_eq!(items(&[], None, text), ["a ?", "b ?", "c ?", "d ?"]);
}

#[test]
fn a_counter_is_a_rate_from_its_second_reading_and_begins_again_when_it_falls() {
    let text = |value| format!("# TYPE sent_total counter\nsent_total {value}");
    assert_eq!(items(&[], None, &text(100)), ["sent_total ?/s"]);
    assert_eq!(items(&[], Some(&text(100)), &text(125)), ["sent_total 2.5/s"]);
    assert_eq!(items(&[], Some(&text(125)), &text(5)), ["sent_total ?/s"]);
}

#[test]
fn a_unit_is_stated_and_never_taken_from_a_name() {
    let text = "# TYPE a_bytes counter\n# UNIT a_bytes bytes\na_bytes_total 5\na_bytes_created 9\n\
                b_bytes 1\nc_total 2\n# EOF";
    assert_eq!(items(&[], Some(text), text), ["a_bytes_total 0B/s", "b_bytes 1", "c_total 2"]);
    assert_eq!(
        items(&["a_bytes", "b_*(B)", "c_total(counter)(KiB)"], Some(text), text),
        ["a_bytes_total 0B/s", "b_bytes 1B", "c_total 0KiB/s"]
    );
}

#[test]
fn a_distribution_has_rates_and_a_mean_and_buckets_only_by_name() {
    let text = |count, sum| {
        format!(
            "# TYPE h histogram\nh_bucket{{le=\"1\"}} {count}\nh_sum {sum}\nh_count {count}\n\
             # TYPE s summary\ns{{quantile=\"0.5\"}} 3\ns_sum 8\ns_count 2"
        )
    };
    let (before, now) = (text(10, 4), text(30, 9));
    let items = |wanted: &[&str]| items(wanted, Some(&before), &now);
    let histogram = ["h_count 2/s", "h_mean 0.25s", "h_sum 0.5s/s"];
    for wanted in ["h(s)", "h*(s)", "h_mean(s)"] {
        assert_eq!(items(&[wanted]), histogram, "{wanted}");
    }
    assert_eq!(items(&["h_bucket(s)"]), ["h_bucket;le=1 2/s"]);
    assert_eq!(items(&["s"]), ["s;quantile=0.5 3", "s_count 0/s", "s_mean ?", "s_sum 0/s"]);
}

#[test]
fn only_wanted_series_are_kept_and_a_pattern_without_any_is_noticed() {
    let text = "cpu{n=\"0\",mode=\"idle\"} 1\ncpu{n=\"0\",mode=\"user\"} 2\n\
                cpu{n=\"1\",mode=\"user\"} 3\nload1 4\nother 5";
    let wanted = ["cpu;mode!=idle;n={0,2}", "load*", "load1;mode=?*"];
    assert_eq!(items(&wanted, None, text), ["cpu;mode=user;n=0 2", "load1 4"]);
    assert_eq!(read(&wanted, text).unwrap().found, [true, true, false]);
}

#[test]
fn series_and_families_beyond_the_limits_take_no_memory() {
    let mut parser = Parser::new(&[]);
    for n in 0..2000 {
        parser.line(&format!("# TYPE a{n} counter"));
        parser.line(&format!("a{n} 1"));
    }
    assert!(parser.families.len() <= MAX_FAMILIES);
    let mut list = List::new("node", 1000);
    parser.finish().unwrap().fill(&mut list, None);
    assert_eq!((list.items.len(), list.omitted), (256, 2000 - 256));
}

#[test]
fn a_wrong_line_is_named_by_its_number_and_not_quoted() {
    for (line, words) in [
        ("<html>secret", "begin with a name"),
        ("secret-name 1", "begin with a name"),
        ("secret", "no number"),
        ("secret 1,5", "no number"),
        ("secret 1 ms", "timestamp"),
        ("secret{a=1} 1", "labels"),
        ("secret{a=\"1\" b=\"2\"} 1", "labels"),
        ("secret{a=\"1\",a=\"2\"} 1", "labels"),
        ("secret{a=\"1\\\"} 1", "labels"),
    ] {
        let text = format!("first 1\n{line}\nlast 1");
        let list = list(&[], None, &text);
        assert_eq!((list.items.len(), list.omitted), (2, 1), "{line}");
        let error = read(&[], &text).unwrap().error.unwrap();
        assert!(error.starts_with("line 2 ") && error.contains(words), "{line}: {error}");
        assert!(!error.contains("secret"), "{error}");
    }
}

#[test]
fn a_hundred_times_the_labels_or_the_length_of_a_name_loses_only_that_line() {
    let labels = |count| (0..count).fold(String::new(), |all, n| all + &format!("l{n}=\"1\","));
    assert_eq!(read(&[], &format!("a{{{}}} 1", labels(256))).unwrap().error, None);
    for (line, words) in [
        (format!("a{{{}}} 1", labels(25_600)), "more than 256"),
        (format!("# TYPE {} counter", "a".repeat(100 * MAX_FAMILY_BYTES)), "1,024 bytes"),
    ] {
        let reading = read(&[], &format!("{line}\nlast 1")).unwrap();
        assert!(reading.series.len() == 1 && reading.error.unwrap().contains(words), "{words}");
    }
}

#[test]
fn a_wrong_pattern_says_how_to_write_it() {
    for (text, words) in [
        ("cpu{mode=\"idle\"}", ";mode=idle"),
        ("cpu;mode=\"idle\"", ";mode=idle"),
        ("cpu;idle", ";mode=idle"),
        ("(B)", ";mode=idle"),
        ("cpu(B)(s)", "one unit"),
        ("cpu[", "unclosed"),
    ] {
        let error = SeriesPattern::new(text).unwrap_err();
        assert!(error.contains(text) && error.contains(words), "{error}");
    }
}

#[test]
fn the_first_of_a_repeated_series_counts() {
    assert_eq!(items(&[], None, "a 1\na 2\nb 3"), ["a 1", "b 3"]);
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn escaped_labels_read_back(
        labels in prop::collection::btree_map("[a-c_]{1,2}", r#"[a ü,=}#"\\\n]{1,6}"#, 0..4),
        value in -1e18..1e18,
    ) {
        let escaped = |text: &str| text.replace('\\', r"\\").replace('"', "\\\"").replace('\n', r"\n");
        let pairs = labels.iter().rev().map(|(name, text)| format!("{name}=\"{}\"", escaped(text)));
        let text = format!("a{{{}}} {value}", pairs.collect::<Vec<_>>().join(","));
        let labels = labels.iter().map(|(name, text)| (&**name, text.into())).collect();
        prop_assert_eq!(line::parse(&text), Ok(Line::Series(Series { name: "a", labels, value })));
    }

    #[test]
    fn any_lines_and_patterns_give_a_valid_list(
        pattern in r"[a*]{1,2}(_bucket|;b!?=.|\(.{0,16}\)|.){0,2}",
        lines in prop::collection::vec(
            r#"# (TYPE|UNIT) a (counter|summary|.{1,20})|a(_sum|_count|_mean|_total)?(\{b=".?"\})? (1|-7|1e300|NaN)|.{0,9}"#,
            0..12,
        ),
    ) {
        let wanted = Vec::from_iter(SeriesPattern::new(&pattern));
        let mut parser = Parser::new(&wanted);
        for line in &lines {
            parser.line(line);
        }
        let (reading, mut list) = (parser.finish().unwrap_or_default(), List::new("node", 1000));
        reading.fill(&mut list, Some((&reading, Duration::ZERO)));
        prop_assert_eq!(list.validate(), Ok(()));
    }
}
