use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use resources_model::jobs::{MAX_OUTPUT_BYTES, Output};

use super::*;

fn read(url: &str, body: &[u8]) -> Result<Ping, u16> {
    let jobs = example_jobs(&[("a", "secret-of-a"), ("b", "shared-key"), ("c", "shared-key")]);
    let (path, query) = url.split_once('?').unwrap_or((url, ""));
    let request = PingRequest::read(path, query, &jobs).map_err(|error| {
        assert!(!error.message().contains("secret-of-a"));
        error.status().as_u16()
    })?;
    let mut end = BodyEnd::default();
    body.chunks(3_000).for_each(|chunk| end.push(chunk));
    Ok(request.with_body(end, b""))
}

#[test]
fn the_urls_of_both_protocols_give_the_right_signal() {
    use Signal::{Failure, Log, Start, Success};
    for (url, expected) in [
        ("/ping/secret-of-a", Ok(("a", Success))),
        ("/ping/secret-of-a/?create=1", Ok(("a", Success))),
        ("/ping/secret-of-a/0", Ok(("a", Success))),
        ("/ping/secret-of-a/start", Ok(("a", Start))),
        ("/ping/secret-of-a//fail", Ok(("a", Failure(None)))),
        ("/ping/secret-of-a/255", Ok(("a", Failure(Some(255))))),
        ("/ping/secret-of-a/log", Ok(("a", Log))),
        ("/ping/secret-of-a/a/start", Ok(("a", Start))),
        ("/ping/secret-of-a/256", Err(400)),
        ("/ping/secret-of-a/failed", Err(404)),
        ("/ping/secret-of-a/b", Err(404)),
        ("/ping/shared-key/c/3", Ok(("c", Failure(Some(3))))),
        ("/ping/shared-key/a", Err(404)),
        ("/ping/shared-key", Err(409)),
        ("/ping/shared-key/0", Err(409)),
        ("/ping/other", Err(404)),
        ("/ping/secret-of-a?status=down&msg=fail", Ok(("a", Failure(None)))),
        ("/ping/secret-of-a/0?status=failed", Ok(("a", Failure(None)))),
        ("/ping/secret-of-a?success=0", Ok(("a", Failure(None)))),
        ("/ping/secret-of-a?success=1", Ok(("a", Success))),
        ("/ping/secret-of-a?success=false", Ok(("a", Failure(None)))),
        ("/ping/secret-of-a/3?status=up", Ok(("a", Failure(Some(3))))),
        ("/ping/secret-of-a?status=OK&success=true", Ok(("a", Success))),
        ("/ping/secret-of-a?status=up&msg=start", Ok(("a", Start))),
        ("/api/push/secret-of-a", Ok(("a", Success))),
        ("/api/push/secret-of-a?status=up&msg=OK&ping=", Ok(("a", Success))),
        ("/api/push/secret-of-a?status=up&msg=start", Ok(("a", Start))),
        ("/api/push/secret-of-a?status=down&msg=start", Ok(("a", Failure(None)))),
        ("/api/push/secret-of-a?status=UP", Ok(("a", Failure(None)))),
    ] {
        let found = read(url, b"").map(|ping| (ping.job, ping.signal));
        assert_eq!(found, expected.map(|(job, signal)| (job.into(), signal)), "{url}");
    }
    let ping = read("/api/push/secret-of-a?msg=disk+full&ping=12.5&rid=A", b"").unwrap();
    assert_eq!((ping.duration_ms, ping.run_id), (Some(12), Some("a".into())));
    assert_eq!(&*ping.output.unwrap().0, "disk full");
    let latin1 = read("/api/push/secret-of-a?msg=Gr%F6%DFe+%2B%C3%A9", b"").unwrap();
    assert_eq!(&*latin1.output.unwrap().0, "Größe +é");
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::with_cases(64) })]

    #[test]
    fn the_output_is_the_plain_end_of_the_body_without_any_of_the_token(
        before in prop::collection::vec(any::<u8>(), 0..200),
        after in MAX_OUTPUT_BYTES - 30..MAX_OUTPUT_BYTES,
        query in "[a-z=&%+.0-9]{0,30}",
    ) {
        // The first line keeps the arbitrary bytes from being taken for UTF-16.
        let body = [&b"log:\n"[..], &before, b"\nsecret-of-a\x07", &vec![b'x'; after], b"\r\nend\n"].concat();
        let Output(text) = read(&format!("/ping/secret-of-a?{query}"), &body).unwrap().output.unwrap();
        prop_assert!(text.len() <= MAX_OUTPUT_BYTES && text.ends_with("x\nend"));
        prop_assert!(!text.contains("-a ") && !text.contains(|c: char| c.is_control() && c != '\n'));
    }
}
