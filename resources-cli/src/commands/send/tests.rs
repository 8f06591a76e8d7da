use super::*;

#[test]
fn json_stays_as_it_is_and_other_text_becomes_a_string() {
    assert_eq!(as_json(r#"{"cpu_percentage": 80}"#), r#"{"cpu_percentage": 80}"#);
    assert_eq!(as_json("80"), "80");
    assert_eq!(as_json(r#"say "hi""#), r#""say \"hi\"""#);
    assert_eq!(as_json("{broken"), r#""{broken""#);
    assert_eq!(as_json(""), r#""""#);
}

#[test]
fn messages_of_known_kinds_are_checked() {
    let checked = |key: &str, text: &str| check(key, &as_json(text));
    for (key, text) in [
        ("web.measure", r#"{"cpu_percentage": 80}"#),
        ("web.analysis", r#"{"cpu_result": "HIGH"}"#),
        ("a.measure", r#"{"cpu_percentage":1,"earlier":[{"timestamp_ms":1,"cpu_percentage":1}]}"#),
        ("terminator_detected", "any text"),
        ("web.other", "{cpu_percentage: 80}"),
    ] {
        assert_eq!(checked(key, text), Ok(()), "{key} {text}");
    }
    for (key, text, words) in [
        ("web.measure", r#"{"cpu_percentage": "80"}"#, "cpu_percentage"),
        ("web.measure", r#"{"cpu_percentage": 1, "earlier": [{}]}"#, "earlier[0]"),
        ("web.measure", r#"{"cpu_percentage": 101}"#, "a percentage, 0–100"),
        ("web.measure", "{cpu_percentage: 80}", "need double quotes"),
        ("web.measure", "{'cpu_percentage': 80}", "need double quotes"),
        ("web.measure", r#"{"cpu_percentage": 80,}"#, "trailing comma"),
        ("web.measure", r#"{"figure": []}"#, r#"did you mean "figures""#),
        ("web.measure", r#"{"cpu_percentage": .5}"#, "write 0.5"),
        ("web.measure", "80", "not a JSON object"),
        ("web.measure", "@measure.json", "send web.measure - < measure.json"),
        ("web.alert", r#"{"host": "web"}"#, "missing field"),
        ("fire.alert", "in the kitchen", "--unchecked"),
    ] {
        let error = checked(key, text).unwrap_err();
        assert!(error.contains(words), "{text}: {error}");
    }
}

#[test]
fn input_loses_its_line_end_and_has_a_limit() {
    assert_eq!(from_input(&b"hello\r\n"[..]).unwrap(), r#""hello""#);
    assert_eq!(from_input("\u{feff}{}\r\n".as_bytes()).unwrap(), "{}");
    assert_eq!(from_input(&b"[1,\n2]\n"[..]).unwrap(), "[1,\n2]");
    let full = vec![b'1'; MAX_BODY_BYTES];
    assert_eq!(from_input(&full[..]).unwrap().len(), MAX_BODY_BYTES);
    for (body, wanted) in [
        (vec![b'1'; MAX_BODY_BYTES + 1], "262144"),
        ("ä".repeat(MAX_BODY_BYTES).into_bytes(), "262144"),
        (vec![0xff], "UTF-8"),
        (b"\xff\xfe{\0}\0".to_vec(), "it is UTF-16"),
    ] {
        let error = from_input(&body[..]).unwrap_err();
        assert!(matches!(error, Failure::Settings(_)));
        assert!(error.to_string().contains(wanted), "{error}");
    }
}
