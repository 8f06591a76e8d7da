use super::*;

fn render(source: &str, escaping: Escaping) -> Result<String, TemplateError> {
    let notification = Notification::example("chat", 0, None, true);
    Template::new(source.to_owned(), escaping, None)?.render(&notification)
}

#[test]
fn a_template_knows_why_an_alert_ended() {
    use crate::notifications::notification::Clock;

    let source = "{{ outcome }} {{ alerts[0].reason }}";
    let template = Template::new(source.to_owned(), Escaping::Plain, None).unwrap();
    let gone = Notification::of_ends(&[resources_model::contract::EndReason::Gone]);
    assert_eq!(template.render(&gone).unwrap(), "ended gone");
    let without_reason = Notification::example("chat", 0, None, false).cleared(None);
    let sent = without_reason.for_attempt(Clock::default());
    assert_eq!(template.render(&sent).unwrap(), "recovered recovered");
}

#[test]
fn json_in_a_form_is_encoded() {
    let encoded = render("payload={{ '9 % +'|tojson }}", Escaping::UrlEncoded);
    assert_eq!(encoded.unwrap(), "payload=%229+%25+%2B%22");
}

#[test]
fn a_secret_is_masked_and_found_however_it_is_escaped() {
    let notification = Notification::example("chat", 0, None, false);
    for secret in ["hunter!2024", "Zm9vYmFy+cXV4MTIz==", "a1:b2:c3:d4:e5", "ab<cd/ef"] {
        for escaping in [Escaping::Json, Escaping::Html, Escaping::UrlEncoded, Escaping::Plain] {
            let named = toml::from_str(&format!("key = {secret:?}")).unwrap();
            let template =
                Template::new("{{ secrets.key }}".into(), escaping, Some(named)).unwrap();
            let masked = template.render_masked(&notification).unwrap();
            assert_eq!(masked.trim_matches('"'), MASK);
            let sent = template.render(&notification).unwrap();
            assert!(template.secrets.are_in(&sent), "{sent}");
        }
    }
}

#[test]
fn values_are_escaped_for_the_form() {
    let json = r#"{"text": {{ "a \"quoted\" " ~ subject }}, "n": {{ group.count }}}"#;
    let expected = r#"{"text": "a \"quoted\" CPU on example-host is at 97% (+2 more)", "n": 3}"#;
    assert_eq!(render(json, Escaping::Json).unwrap(), expected);
    let html = "<b>{{ '<' ~ alerts[0].host }}</b>";
    assert_eq!(render(html, Escaping::Html).unwrap(), "<b>&lt;example-host</b>");
    let plain = "{% for alert in alerts %}{{ alert.host }} {{ alert.resource }},{% endfor %}";
    assert_eq!(render(plain, Escaping::Plain).unwrap(), "example-host cpu,other-host ,");
}

#[test]
fn a_form_escapes_each_value_and_nothing_else() {
    let escaping = "to=1&text={{ 'a&b=c +ü' }}&n={{ group.count }}{{ alerts[1].resource }}";
    assert_eq!(
        render(escaping, Escaping::UrlEncoded).unwrap(),
        "to=1&text=a%26b%3Dc+%2B%C3%BC&n=3"
    );
}

#[test]
fn times_are_written_in_the_zone_of_the_file() {
    let source = "{{ alerts[0].since_ms | datetimeformat }}, {{ 60000 | datetimeformat('%H:%M') }}";
    let template = Template::new(source.to_owned(), Escaping::Plain, None).unwrap();
    let mut notification = Notification::example("chat", 0, None, false);
    assert_eq!(template.render(&notification).unwrap(), "1970-01-01 00:00 UTC, 00:01");
    notification.clock.zone = Some("Asia/Tokyo".to_owned().try_into().unwrap());
    assert_eq!(template.render(&notification).unwrap(), "1970-01-01 09:00 JST, 09:01");
}

#[test]
fn secrets_are_written_by_name_and_known_as_secrets() {
    let read = |source: &str| {
        let named = toml::from_str("key = \"s3cret\\n\"").unwrap();
        let (source, mut secrets) = (Spanned::new(0..0, source.into()), Secrets::default());
        let template = Template::read_with_secrets(&source, Escaping::Plain, named, &mut secrets);
        let notification = Notification::example("chat", 0, None, false);
        template.map(|it| (it.render(&notification).unwrap(), secrets)).map_err(|it| it.reason)
    };
    let (text, secrets) = read("{{ secrets.key }} {{ env.CARGO_PKG_NAME }} token: hunter").unwrap();
    assert_eq!(text, "s3cret resources-observer token: hunter");
    assert!(["s3cret", "resources-observer", "hunter"].iter().all(|one| secrets.are_in(one)));
    assert!(!secrets.are_in("invalid token"));
    for (source, expected) in [
        ("{{ secrets.other }}", "set that key"),
        ("{{ env.NO_SUCH_VARIABLE }}", "is not set"),
        ("{{ env }}", "env.NAME"),
    ] {
        assert!(read(source).is_err_and(|error| error.contains(expected)), "{source}");
    }
    assert!(render("{{ env.PATH }}", Escaping::Plain).is_err(), "an e-mail would show it");
}

#[test]
fn a_template_ends_as_soon_as_it_makes_too_much_text() {
    let many = "{% for a in range(99999) %}{{ text * 1000 }}{% endfor %}";
    let texts: [&str; _] = [
        many,
        &format!("{{% for a in range(99999) %}}{}{{% endfor %}}", "x".repeat(100_000)),
        &format!("{{% set all %}}{many}{{% endset %}}"),
        &format!("{{% macro all() %}}{many}{{% endmacro %}}{{{{ all() | length }}}}"),
    ];
    let values = [
        "{{ [text * 1000] * 99999 }}",
        "{{ range(99999) | join(text * 1000) | length }}",
        "{{ ([text * 1000] * 99999) | join | length }}",
        "{{ (text * 1000) | replace('e', text * 1000) | length }}",
        "{{ text | indent(width=9999999999) | length }}",
    ];
    let texts = texts.into_iter().map(|source| (source, "more than 8 MiB"));
    for (source, expected) in texts.chain(values.map(|source| (source, "more than 4 MiB"))) {
        for escaping in [Escaping::Plain, Escaping::Json, Escaping::UrlEncoded] {
            let error = render(source, escaping).unwrap_err().to_string();
            assert!(error.contains(expected), "{error}");
        }
    }
    let usual =
        "{{ alerts | map(attribute='host') | join('\n') | replace('-', ' ') | indent(width=2) }}";
    assert_eq!(render(usual, Escaping::Plain).unwrap(), "example host\n  other host");
}

#[test]
fn a_retry_with_fewer_alerts_does_not_depend_on_the_wording_of_the_error() {
    let mut error = render("{% set a = '%999999999s' | format(1) %}", Escaping::Plain).unwrap_err();
    let original = std::mem::replace(&mut error.message, "another wording".to_owned());
    assert_eq!(SendError::from(error).retry, Retry::WithFewerAlerts);
    let only_same_wording = TemplateError::from(original);
    assert_eq!(SendError::from(only_same_wording).retry, Retry::Never);
}

#[test]
fn a_template_ends_before_its_variables_fill_the_memory() {
    let grown = |first: &str, next: &str| {
        format!(
            "{{% set n = namespace(a={first}) %}}{{% for _ in range(40) %}}\
             {{% set a = n.a %}}{{% set n.a = {next} %}}{{% endfor %}}"
        )
    };
    let assigned = |value: &str| format!("{{% set a = {value} %}}");
    let big = "'x' * 1000000";
    for source in [
        grown("text", "a ~ a"),
        grown("text", "a + a"),
        grown("text", "a * 2"),
        grown("text", "'%s%s' | format(a, a)"),
        grown("text", "[a, a] | join"),
        grown("text", "[a, a] | string"),
        grown(big, "{'a': a, 'b': a}"),
        grown(big, "dict(a=a, b=a)"),
        grown(&format!("[{big}]"), "a + a"),
        grown(&format!("({big},)"), "a + a"),
        grown(&format!("[{big}]"), "a | chain(a) | list"),
        assigned("'x' * 99999999 ~ 'x' * 99999999"),
        assigned("(1,) * 99999999"),
        assigned(&format!("({big}) | map('upper')")),
        assigned(&format!("({big}) | batch(1)")),
        assigned(&format!("[{big}] * 100")) + "{{ debug() | length }}",
        assigned("'%999999999s' | format(1)"),
        assigned(&format!("('%(a)s' * 9999) | format({{'a': {big}}})")),
        assigned("[1] | batch(999999999, 0)"),
        assigned("[1] | slice(999999999)"),
        assigned("[1] | tojson(indent=999999999)"),
        assigned("text | indent(*[999999999])"),
        assigned("range(9999) | map('indent', 999999, true)"),
        assigned(&format!("([none] * 9999) | map(attribute='a', default={big})")),
        format!("{{% set a %}}{{% for _ in range(99999) %}}{:9999}{{% endfor %}}{{% endset %}}", 1),
        "{% macro m(a) %}{{ m(a ~ a) }}{% endmacro %}{{ m(text) }}".to_owned(),
        format!("{{% macro m(a) %}}{{{{ m(a ~ 1) }}}}{{% endmacro %}}{{{{ m({big} * 3) }}}}"),
        format!("{{% block b %}}{}{{% endblock %}}", grown("text", "a ~ a")),
    ] {
        let error = render(&source, Escaping::Plain).unwrap_err();
        let error = SendError::from(error);
        assert_eq!(error.retry, Retry::WithFewerAlerts, "{source:.200}: {error}");
    }
}

#[test]
fn a_template_may_collect_a_thousand_alerts_in_a_variable() {
    let source = "{% set n = namespace(all='') %}{% for alert in alerts %}\
        {% set n.all = n.all ~ alert.host ~ ' ' * 200 ~ loop.index ~ '/' ~ alerts | length %}\
        {% endfor %}{{ n.all }}";
    let mut notification = Notification::example("chat", 0, None, false);
    notification.alerts = vec![notification.alerts[0].clone(); 1_000];
    let template = Template::new(source.to_owned(), Escaping::Plain, None).unwrap();
    let text = template.render(&notification).unwrap();
    assert!(text.len() > 200_000 && text.ends_with(" 1000/1000"));
}

#[test]
fn the_variables_that_a_macro_reads_do_not_count_as_lists() {
    let names = (0..100).map(|number| format!("v{number}")).collect::<Vec<_>>().join(", ");
    let source = format!(
        "{{% set {names} = range(100) %}}{{% for _ in range(1500) %}}\
         {{% macro m() %}}{{{{ [{names}] }}}}{{% endmacro %}}{{% endfor %}}done"
    );
    assert_eq!(render(&source, Escaping::Plain).unwrap(), "done");
}

#[test]
fn joined_strings_are_escaped_as_a_whole() {
    let parts = "{% set a %}one{% endset %}{% macro b() %}two{% endmacro %}";
    for (expression, expected) in [
        ("'<' ~ a", r#""<one""#),
        ("'<' + b()", r#""<two""#),
        ("a ~ b()", r#""onetwo""#),
        ("a * 2", r#""oneone""#),
        ("('is ' ~ b()) | tojson", r#""is two""#),
    ] {
        let text = render(&format!("{parts}{{{{ {expression} }}}}"), Escaping::Json).unwrap();
        assert_eq!(text, expected, "{expression}");
    }
}

#[test]
fn the_limits_change_no_text() {
    for source in [
        "{{ 7 - 2 * 3 }} {{ -2 * 2 ** 3 * 1.5 }} {{ 'a' ~ 1 ~ none ~ [].x }} {{ '* ' * 2 }} 1 * 2",
        "{{ [1] + [2] * 2 }} {{ (1, 2) + (3,) }} {{ 'abc'[1:] }} {{ 1 < 2 < 3 }} {{ 1 in [1] }}",
        "{% macro m(a, b=2) %}<{{ a }}{{ b }}{{ caller() if caller }}>{% endmacro %}\
         {{ m(1) }}{{ m(*[3], **{'b': 4}) }}{% call m('<', b=6) %}&{% endcall %}",
        "{% for a in [[1, [2]], 3] recursive %}{{ loop.cycle('a', 'b') }}\
         {{ '(' ~ loop(a) ~ ')' if a is sequence else a }}{% else %}-{% endfor %}",
        "{% for a, b in {'x': 1, 'y': 1 + 1} | items if b is ge 1 %}{{ loop.changed(a) }}\
         {{ loop.nextitem }}{% endfor %}",
        "{% set a | upper %}<b>{% endset %}{{ a }}{% filter indent(2, first=true) %}a{% endfilter %}",
        "{% block b %}{{ '%5.1f %% %s' | format(1, '<') }}{% endblock %}{{ self.b() }}\n",
        "{{ 'a,b' | split(',') | reverse | map('upper') | batch(3, 0) | list | tojson(2) }}",
    ] {
        for escaping in [Escaping::Plain, Escaping::Html] {
            let mut unlimited = Environment::new();
            unlimited.set_auto_escape_callback(move |_| escaping.escape());
            let expected = unlimited.render_str(source, context! {}).unwrap();
            let (environment, escape) = (limits::environment(), escaping.escape());
            let prepared = limits::without_constant_products(source);
            let text = limits::render(&environment, &prepared, escape, context! {});
            assert_eq!(text.unwrap(), expected, "{source}");
        }
    }
}

#[test]
fn a_template_that_cannot_work_is_refused() {
    let block = |n: u8| {
        let next = format!("{{{{ self.b{}() }}}}", n + 1);
        format!("{{% block b{n} %}}{next}{next}{{% endblock %}}")
    };
    let doubling_blocks = (0..40).map(block).collect::<String>() + "{% block b40 %}{% endblock %}";
    for (source, escaping, expected) in [
        ("a\n{% if %}", Escaping::Plain, "in its line 2"),
        ("{{ txet }}", Escaping::Plain, "names txet, but there is only alerts, group"),
        ("{\"text\": \"{{ text }}\"}", Escaping::Json, "valid JSON"),
        ("\n{{ text | no_such }}\n{{ 1 }}", Escaping::Plain, "line 2: filter no_such"),
        ("{% set n = namespace() %}{% set n.a = [n] %}{{ n }}", Escaping::Plain, "in itself"),
        (
            "{% set n = namespace() %}{% for _ in range(99999) %}{% set n.a = [n.a] %}{% endfor %}",
            Escaping::Plain,
            "nested too deeply",
        ),
        (
            "{% for a in range(9999) %}{% for b in range(9999) %}{% endfor %}{% endfor %}",
            Escaping::Plain,
            "runs for too long",
        ),
        (
            "{% for a in range(99) %}{% set b = range(99999) | list %}{% endfor %}",
            Escaping::Plain,
            "over 64 MiB",
        ),
        (
            "{% set n = namespace() %}{% set last = namespace(n=n) %}{% for _ in range(70) %}\
             {% set inner, outer = namespace(), last.n %}{% set outer.n = inner %}\
             {% set last.n = inner %}{% endfor %}{{ n }}",
            Escaping::Plain,
            "nested too deeply",
        ),
        ("{{ 'x' * 1100000 }}", Escaping::Plain, "more than 1 MiB of text"),
        (&doubling_blocks, Escaping::Plain, "runs for too long"),
    ] {
        let error = render(source, escaping).unwrap_err().to_string();
        assert!(error.contains(expected), "{source}: {error}");
    }
}

#[test]
fn a_template_as_deep_as_its_limit_is_compiled_and_a_longer_one_is_refused() {
    // Each case is a beginning, a part that nests one level deeper with its tokens, and an end.
    for (begin, part, tokens, end) in [
        ("{{ ", "not ", 1, "test }}"),
        ("{{ test", " or test", 2, " }}"),
        ("{{ title", "|trim", 2, " }}"),
        ("{{ group", ".a", 2, " }}"),
        ("{% if test %}", "{% elif test %}", 4, "{% endif %}"),
    ] {
        let nested = |all: usize| format!("{begin}{}{end}", part.repeat(all / tokens));
        let loaded = Template::new(nested(limits::MAX_TOKENS - 20), Escaping::Plain, None);
        assert!(loaded.is_ok(), "{part}");
        let long = nested(100 * limits::MAX_TOKENS);
        let error = render(&long, Escaping::Plain).unwrap_err().to_string();
        assert!(error.contains("limit of 4000 tokens"), "{error}");
    }
    let brackets = format!("{{{{ {}1{} }}}}", "(".repeat(1_900), ")".repeat(1_900));
    assert!(render(&brackets, Escaping::Plain).unwrap_err().to_string().contains("recursion"));
}
