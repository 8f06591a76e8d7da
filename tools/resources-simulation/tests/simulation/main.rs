//! Plays stories of failures to a hub's real alerting code, and checks the guarantees of alerting.
//! The crate's README is a guide.

mod bus;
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

use std::env;

use search::{run, search};

/// Seeds whose stories have many pairs of overlapping events, and are short enough for `make test`.
const FIXED_SEEDS: [u64; 12] = [714, 1380, 1726, 264, 956, 2718, 2245, 2949, 1746, 2834, 1547, 384];

#[test]
fn the_guarantees_hold_for_the_fixed_seeds() {
    if let Some((seed, found)) = search(&FIXED_SEEDS, random::day) {
        panic!("Seed {seed}\n{found}");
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
    if let Some((seed, found)) = search(&seeds, random::weeks) {
        println!("Seed {seed}\n{found}");
        std::process::exit(1);
    }
    println!("The guarantees held for {:.1} hub-years.", runs as f64 * 28.0 / 365.0);
}
