//! Plays stories of failures to a hub's real alerting code, and checks the guarantees of alerting.
//! The crate's README is a guide.

mod bus;
mod coverage;
mod hub;
mod oracle;
mod random;
mod rules;
mod search;
mod stories;
mod story;
mod tracker;
mod transcript;
mod world;
mod zone;

use std::env;
use std::time::{Duration, Instant};

use search::{run, search};

/// Seeds whose stories together make most rules of the oracle binding, and are short enough for
/// `make test`.
const FIXED_SEEDS: [u64; 12] = [4, 5, 11, 13, 14, 21, 24, 30, 45, 58, 80, 112];

/// The search of `make test-slow` ends with this seed, so that it never plays an untried story.
const SEARCHED_SEEDS: usize = 120;

#[test]
fn the_guarantees_hold_for_the_fixed_seeds() {
    if let Err((seed, found)) = search(&FIXED_SEEDS, random::day) {
        panic!("Seed {seed}\n{found}");
    }
}

#[test]
fn the_guarantees_hold_for_former_counterexamples() {
    for text in include_str!("counterexamples.txt").split("\n\n") {
        stories::assert_holds(text);
    }
}

#[test]
fn the_same_seed_gives_the_same_transcript() {
    let [(first, _), (second, _)] = [(); 2].map(|()| run(&random::day(FIXED_SEEDS[0])));
    assert!(first.notifications.len() > 10, "too little happens:\n{first}");
    assert!(first.details() == second.details(), "{first}\ndiffers from\n{second}");
}

#[test]
fn a_printed_story_is_parsed_back_unchanged() {
    for story in (0..50).map(random::weeks) {
        assert_eq!(story.to_string().parse(), Ok(story));
    }
}

/// `make test-slow` runs this. Every machine plays the same stories, but a faster one plays more.
#[test]
fn a_minute_of_search_finds_no_violation() {
    let end = Instant::now() + Duration::from_secs(60);
    for first in (1..).step_by(4).take_while(|_| Instant::now() < end).take(SEARCHED_SEEDS / 4) {
        if let Err((seed, found)) = search(&Vec::from_iter(first..first + 4), random::day) {
            panic!("Seed {seed}\n{found}");
        }
    }
}

/// `make simulation` runs this.
#[test]
#[ignore = "it searches for minutes"]
fn search_for_violations() {
    let number = |name: &str| -> u64 {
        let text = env::var(name).unwrap_or_default();
        text.parse().unwrap_or_else(|_| panic!("{name} is {text:?}; set it to a whole number"))
    };
    let (first, runs) = (number("SIMULATION_SEED"), number("SIMULATION_RUNS"));
    println!("Playing {runs} stories of four weeks, from seed {first}.");
    let seeds: Vec<u64> = (0..runs).map(|run| first.wrapping_add(run)).collect();
    let coverage = search(&seeds, random::weeks).unwrap_or_else(|(seed, found)| {
        println!("Seed {seed}\n{found}");
        std::process::exit(1)
    });
    println!("{coverage}\nThe guarantees held for {:.1} hub-years.", runs as f64 * 28.0 / 365.0);
    // Fewer stories vary too much for these shares to mean anything.
    if runs >= 100 {
        // No oracle can require a delivery from a hub without power.
        let delivered = coverage.percentage(oracle::DELIVERED, &[oracle::NO_POWER]);
        println!("While the hub had power, delivery was binding for {delivered} %.");
        assert!(delivered >= 90, "too many problems are excused");
        assert!(coverage.percentage(oracle::TRUE_TIME, &[]) >= 60, "too many times are excused");
    }
}
