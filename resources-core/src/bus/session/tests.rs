use std::collections::VecDeque;

use futures_util::stream;

use super::*;

/// A connector that plays back a list of outcomes, and then never connects again.
struct Plan(Mutex<VecDeque<Result<Vec<Event>, SessionError>>>);

impl Connector for Plan {
    type Connection = Mutex<Vec<Event>>;

    fn broker(&self) -> String {
        "a plan".to_owned()
    }

    async fn connect(
        &self,
        _: &'static str,
        _: &mut Option<SocketAddr>,
    ) -> Result<Self::Connection, SessionError> {
        let next = lock(&self.0).pop_front();
        match next {
            Some(next) => next.map(Mutex::new),
            None => pending().await,
        }
    }

    fn events(connection: &Self::Connection) -> impl Stream<Item = Event> + Send {
        let events = std::mem::take(&mut *lock(connection));
        // Emit one event a second, so that each state can be observed.
        stream::iter(events).then(async |event| {
            sleep(Duration::from_secs(1)).await;
            event
        })
    }

    async fn close(_: &Self::Connection) {}
}

struct Idle;

impl Worker<Plan> for Idle {
    fn purpose(&self) -> &'static str {
        "test"
    }

    async fn run(&mut self, _: &Mutex<Vec<Event>>, link: &LinkStatus) -> SessionError {
        link.up();
        pending().await
    }

    fn ended(&mut self) {}
}

fn start(
    plan: impl Into<VecDeque<Result<Vec<Event>, SessionError>>>,
) -> (Links<Plan>, watch::Receiver<Link>) {
    let links = Links::new(Plan(Mutex::new(plan.into())));
    let link = links.start(links.closing.child_token(), Idle);
    (links, link)
}

async fn until(link: &mut watch::Receiver<Link>, state: LinkState) {
    let found = link.wait_for(|link| link.state == state);
    timeout(Duration::from_secs(600), found).await.unwrap().unwrap();
}

fn refused() -> SessionError {
    SessionError::Refused("no right".to_owned())
}

#[tokio::test(start_paused = true)]
async fn a_refusal_ends_a_link_that_was_never_up() {
    let (links, mut link) = start([Err(SessionError::unreachable("away")), Err(refused())]);
    until(&mut link, LinkState::Down { reason: "away".to_owned() }).await;
    until(&mut link, LinkState::Refused { reason: "no right".to_owned() }).await;
    links.close().await;
    assert_eq!(link.borrow().state, LinkState::Closed);
}

#[tokio::test(start_paused = true)]
async fn a_refusal_is_retried_once_the_link_was_up() {
    let blocked = || Event::Blocked("memory".to_owned());
    let first = vec![blocked(), Event::Unblocked, Event::Refused("no right".to_owned())];
    let (links, mut link) = start([Ok(first), Err(refused()), Ok(vec![blocked()])]);
    until(&mut link, LinkState::Up).await;
    until(&mut link, LinkState::Blocked { reason: "memory".to_owned() }).await;
    until(&mut link, LinkState::Up).await;
    until(&mut link, LinkState::Down { reason: "no right".to_owned() }).await;
    until(&mut link, LinkState::Up).await;
    links.close().await;
}

/// The longest wait of 50 links that were up, and are then refused after these `errors`.
async fn longest_wait_after(errors: &[SessionError]) -> Duration {
    let mut longest = Duration::ZERO;
    for _ in 0..50 {
        let mut plan = vec![Ok(vec![Event::Unblocked])];
        plan.extend(errors.iter().cloned().map(Err));
        plan.extend([Err(SessionError::Refused("last".to_owned())), Ok(vec![Event::Unblocked])]);
        let (links, mut link) = start(plan);
        until(&mut link, LinkState::Down { reason: "last".to_owned() }).await;
        let refused_at = tokio::time::Instant::now();
        until(&mut link, LinkState::Up).await;
        longest = longest.max(refused_at.elapsed());
        links.close().await;
    }
    longest
}

#[tokio::test(start_paused = true)]
async fn only_refusals_in_a_row_make_a_link_wait_long() {
    let (outages, refusals) = (vec![SessionError::unreachable("away"); 6], vec![refused(); 6]);
    let (short, long) = (Duration::from_secs(2), Duration::from_secs(31));
    assert!(longest_wait_after(&outages).await < short);
    assert!(longest_wait_after(&[&refusals[..], &outages].concat()).await < short);
    assert!((short..long).contains(&longest_wait_after(&refusals).await));
}
