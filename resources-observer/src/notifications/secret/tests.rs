use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;

fn of_url(url: &str) -> Secrets {
    let mut secrets = Secrets::default();
    secrets.add_url(&url.parse().unwrap());
    secrets
}

#[test]
fn a_secret_is_masked_however_it_is_escaped_and_the_rest_stays() {
    let mut secrets = Secrets::default();
    secrets.add("Bearer T0k/en+ü1");
    for secret in [
        "T0K/EN+Ü1",
        "T0k\\/en\\u002b\\u00fc1",
        "T0k%2Fen%2B%C3%BC1",
        "T0k&#x2f;en&#43;ü1",
        "(T0k/\nen+ü1)",
    ] {
        let masked = secrets.masked(&format!("no Bearer token, key={secret}&a \"b\""));
        assert_eq!(masked, "no Bearer token, key=***&a \"b\"");
    }
}

#[test]
fn a_reason_that_shares_plain_words_with_the_url_is_shown() {
    for (url, response) in [
        ("/api/webhooks/123456789/Zm9vYmFy", "Webhooks in a forum need a thread"),
        ("/api/webhooks/1/Zm9vYmFy?thread_id=7&wait=true", "thread_id is unknown, wait is true"),
        ("/services/T0AAAA/B0BBBB/Zm9vYmFy", "no_services"),
        ("/api/v2/alerts", "POST /api/v2/alerts: too many alerts"),
        ("/tickets/queue/Zm9vYmFy?format=json", "the queue takes no tickets in this JSON format"),
    ] {
        assert_eq!(of_url(&format!("https://a.example{url}")).masked(response), response);
    }
}

#[test]
fn each_secret_of_a_url_is_masked() {
    let secrets =
        of_url("https://me:pa%40ssword@a.example/plainword/Mixed7/hunter/send?key=a-b-c-d&lone");
    let basic = "bWU6cGFAc3N3b3Jk";
    for secret in
        ["pa@ssword", basic, "Mixed7", "hunter", "a-b-c-d", "lone", "/plainword/Mixed7/hunter/send"]
    {
        assert_eq!(secrets.masked(&format!("no {secret} here")), "no *** here");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn no_text_around_a_secret_keeps_it_from_being_masked(
        secret in "[A-Z]{8}[/+=&ü]{0,2}[0-9]{4}",
        around in ["[%&#;\\\\ux0-9a-fİ😀 \n]{0,12}", "[%&#;\\\\ux0-9a-fİ😀 \n]{0,12}"],
    ) {
        let (mut secrets, [before, after]) = (Secrets::default(), around);
        secrets.add(&secret);
        prop_assert_eq!(secrets.masked(&before), &*before);
        for form in [secret.clone(), byte_serialize(secret.as_bytes()).collect()] {
            let masked = secrets.masked(&format!("{before}{form}{after}"));
            prop_assert!(!masked.contains(&secret[..8]), "{}", masked);
        }
    }
}
