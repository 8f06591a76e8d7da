//! Tests random histories of three locations against a model that evaluates each second separately.

use fastrand::Rng;
use resources_model::checks::{Verdict, Vote, agree};

use super::*;

const LOCATIONS: [&str; 3] = ["p", "q", "r"];
const CHECKS: [&str; 2] = ["a", "b"];
const SECONDS: u64 = 400;

/// A sample that reached the hub.
#[derive(Debug, Clone)]
struct Sent {
    second: u64,
    booted_s: u64,
    /// The state of each check, and since when; `None` without a list.
    states: Option<[(&'static str, u64); 2]>,
}

fn life(random: &mut Rng) -> Vec<Sent> {
    let (mut all, mut second, mut booted_s) = (Vec::new(), random.u64(..20), 0);
    let mut states = [("ok", second); 2];
    while second < SECONDS {
        let mut has_list = random.u8(..3) == 0;
        for (state, since_s) in &mut states {
            if random.u8(..12) == 0 && second > *since_s + 3 {
                // A failure counts from before its retry.
                *state = random.choice(["ok", "ok", "failed", "failed", "unknown"]).unwrap();
                *since_s = second - if *state == "failed" { 3 } else { 0 };
                has_list = true;
            }
        }
        // Whole stretches are lost.
        if random.u8(..4) > 0 && (second / 45 + booted_s) % 5 != 3 {
            all.push(Sent { second, booted_s, states: has_list.then_some(states) });
        }
        second += random.u64(1..4);
        if random.u8(..60) == 0 {
            booted_s = second + random.u64(5..50);
            second = booted_s + random.u64(..9);
            states = [("unknown", second); 2];
        }
    }
    all
}

/// The vote in the second that begins at `second`.
fn vote(life: &[Sent], check: usize, second: u64) -> Vote {
    let lists = || life.iter().filter_map(|sent| Some((sent.second, sent.states?[check])));
    let vouching = lists().rfind(|(at_s, (_, since_s))| (*since_s..*at_s).contains(&second));
    let next = lists().find(|(at_s, _)| *at_s > second);
    let cached = lists().rfind(|(at_s, _)| *at_s <= second);
    let cached = cached.filter(|(at_s, _)| next.is_some_and(|(next_s, _)| next_s <= at_s + 36));
    match vouching.or(cached) {
        Some((_, ("ok", _))) => Vote::Up,
        Some((_, ("failed", _))) => Vote::Down,
        _ => Vote::Unknown,
    }
}

fn host_verdict(life: &[Sent], second: u64) -> Verdict {
    let pair = life.windows(2).find(|pair| (pair[0].second..pair[1].second).contains(&second));
    match pair {
        Some([last, next]) if next.second - last.second <= 5 => Verdict::Up,
        Some([last, next]) if next.booted_s > last.second && second < next.booted_s => {
            Verdict::Down
        }
        _ => Verdict::Unknown,
    }
}

fn up_and_down(verdict: impl Fn(u64) -> Verdict) -> (u64, u64) {
    let count = |wanted| (0..SECONDS).filter(|second| verdict(*second) == wanted).count() as u64;
    (count(Verdict::Up), count(Verdict::Down))
}

fn body(location: &str, sent: &Sent, can_be_cut_off: bool) -> Value {
    let mut body = sent.states.map_or_else(
        || sample(location, sent.second, None),
        |[a, b]| {
            let items = [("a", a.0, a.1), ("b", b.0, b.1), ("router", "ok", 0)];
            listing(location, sent.second, &items[..3 - usize::from(can_be_cut_off)])
        },
    );
    body["uptime_seconds"] = (sent.second - sent.booted_s).into();
    body
}

/// Writes the lives in batches of random size, with restarts of the server between some.
fn store(random: &mut Rng, lives: &[Vec<Sent>], is_shuffled: bool, can_be_cut_off: bool) -> Stored {
    let by_location = LOCATIONS.iter().zip(lives);
    let mut all: Vec<_> =
        by_location.flat_map(|(it, life)| life.iter().map(move |s| (*it, s))).collect();
    all.sort_by_key(|(_, sent)| sent.second);
    if is_shuffled {
        let repeated = random.choose_multiple(all.iter().copied(), 40);
        all.extend(repeated);
        random.shuffle(&mut all);
    }
    let mut stored = Stored::new(SECONDS);
    stored.write([listing("first", 0, &CHECKS.map(|check| (check, "ok", 0)))]);
    for batch in all.chunks(random.usize(10..80)) {
        stored.write(batch.iter().map(|(location, sent)| body(location, sent, can_be_cut_off)));
        if random.u8(..12) == 0 {
            stored = stored.restart();
        }
    }
    stored
}

#[test]
fn uptime_is_that_of_the_model_in_any_order_of_samples() {
    let mut down_s = [0, 0];
    for seed in 0..16 {
        let random = &mut Rng::with_seed(seed);
        let lives = LOCATIONS.map(|_| life(random));
        let stored = store(random, &lives, seed % 2 == 0, false);
        for (at, check) in CHECKS.into_iter().enumerate() {
            let (up, down, _) = stored.check(check);
            let verdict = |second| agree(lives.iter().map(|life| vote(life, at, second)), None);
            assert_eq!((up, down), up_and_down(verdict), "seed {seed}, check {check}");
            down_s[0] += down;
        }
        for (location, life) in LOCATIONS.into_iter().zip(&lives) {
            let (up, down, _) = stored.host(location, &[], None);
            let expected = up_and_down(|second| host_verdict(life, second));
            assert_eq!((up, down), expected, "seed {seed}, host {location}");
            down_s[1] += down;
        }
    }
    assert!(down_s.iter().all(|seconds| *seconds > 100), "too few outages: {down_s:?}");
}

#[test]
fn the_outages_of_locations_that_are_cut_off_do_not_depend_on_the_order_of_samples() {
    for seed in 0..6 {
        let random = &mut Rng::with_seed(seed);
        let lives = LOCATIONS.map(|_| life(random));
        let [in_order, shuffled] = [false, true].map(|is| store(random, &lives, is, true));
        assert!(in_order.count("check_span WHERE vote = 3") > 0, "seed {seed}");
        assert_eq!(CHECKS.map(|it| in_order.check(it)), CHECKS.map(|it| shuffled.check(it)));
    }
}
