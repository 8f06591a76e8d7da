use std::time::Duration;

use resources_model::checks::Verdict;

use super::*;
use crate::model::tests::{NOW, file, observed};

fn all_up() -> Arc<Rendered> {
    Rendered::new(
        &mut Published::default(),
        &file(""),
        &[observed(Verdict::Up), observed(Verdict::Up)],
        ResultFlow::Arriving,
        NOW,
    )
    .into()
}

async fn request(
    rendered: &Arc<Rendered>,
    document: &Document,
    headers: &[(&'static str, &str)],
) -> Response {
    let headers =
        headers.iter().map(|(name, value)| (name.parse().unwrap(), value.parse().unwrap()));
    Arc::clone(rendered).respond(document, &headers.collect()).await.unwrap()
}

async fn body(response: Response) -> Bytes {
    axum::body::to_bytes(response.into_body(), usize::MAX).await.unwrap()
}

#[tokio::test(start_paused = true)]
async fn an_old_rendering_shows_nothing_as_up() {
    let rendered = all_up();
    for (wait, is_fresh) in [(STATUS_OUTDATED_AFTER / 2, true), (STATUS_OUTDATED_AFTER / 2, false)]
    {
        tokio::time::advance(wait).await;
        for (document, fresh, outdated) in [
            (Document::Page(Period::Day), "state up", "No current information"),
            (Document::Json, r#""state":"up""#, r#""has_news":false"#),
            (Document::Badge, ">up<", "no news"),
            (Document::StateBadge("shop".into()), ">up<", "no news"),
            (Document::UptimeBadge("shop".into(), Period::Day), "99.99%", "no news"),
        ] {
            let body = body(request(&rendered, &document, &[]).await).await;
            let text = String::from_utf8_lossy(&body);
            assert_eq!(
                (text.contains(fresh), text.contains(outdated)),
                (is_fresh, !is_fresh),
                "{text}"
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_known_tag_gets_no_body_until_the_content_changes() {
    let rendered = all_up();
    let tag =
        request(&rendered, &Document::Json, &[]).await.headers()[ETAG].to_str().unwrap().to_owned();
    let again = async || request(&rendered, &Document::Json, &[("if-none-match", &tag)]).await;
    assert_eq!(again().await.status(), 304);
    assert!(body(again().await).await.is_empty());
    tokio::time::advance(STATUS_OUTDATED_AFTER + Duration::from_secs(1)).await;
    assert_eq!(again().await.status(), 200);
}

#[tokio::test]
async fn requests_share_the_compressed_bytes() {
    let (rendered, page) = (all_up(), Document::Page(Period::Day));
    let get = async |codings| {
        body(request(&rendered, &page, &[("accept-encoding", codings)]).await).await
    };
    let (plain, gzip) = (get("gzip;q=0, br").await, get("br, GZip; q=0.5").await);
    assert_eq!(gzip.as_ptr(), get("gzip").await.as_ptr());
    let mut unpacked = Vec::new();
    GzDecoder::new(&*gzip).read_to_end(&mut unpacked).unwrap();
    assert_eq!(unpacked, plain);
}

#[tokio::test(start_paused = true)]
async fn a_report_needs_history_and_a_recent_rendering() {
    let unread = [observed(Verdict::Up), Observed { is_unread: true, ..observed(Verdict::Up) }];
    let unread =
        Rendered::new(&mut Published::default(), &file(""), &unread, ResultFlow::Arriving, NOW);
    let documents = [
        Document::Report(None),
        Document::Months("mail".into()),
        Document::Months("shop".into()),
        Document::Json,
    ];
    let lacking = |rendered: &Rendered| documents.each_ref().map(|it| rendered.lacks_history(it));
    let read = all_up();
    assert_eq!([lacking(&read), lacking(&unread)], [[false; 4], [true, true, false, false]]);
    tokio::time::advance(STATUS_OUTDATED_AFTER).await;
    assert_eq!(lacking(&read), [true, true, true, false]);
}
