//! Writes and parses the rules file of the simulated hub. Thresholds, hold times and
//! intervals keep their defaults.

use std::collections::BTreeMap;
use std::sync::Mutex;

use resources_observer::alerts::Rules;
use resources_observer::notifications::Channels;

use crate::story::{DAY, HOUR, Host, Job, MINUTE, Setup};
use crate::world::Settings;
use crate::zone::Zone;

/// Parses the rules for `setup` and `settings`. The channels are cached, because creating them
/// loads the system's certificates, which takes longer than simulating a day.
pub(crate) fn parse_rules(setup: &Setup, settings: &Settings) -> (Rules, Channels) {
    /// The cache key: the settings on which the routes depend.
    type Routes = (Option<u64>, u64, bool, Zone, Option<u64>);
    static CHANNELS: Mutex<BTreeMap<Routes, Channels>> = Mutex::new(BTreeMap::new());
    let (text, key) = (
        rules_file(setup, settings),
        (setup.group, setup.escalation, settings.lacks_route, setup.zone, setup.summary),
    );
    let parse = || Channels::parse("rules.toml", &text).expect("valid channels");
    let channels = CHANNELS.lock().expect("no panic").entry(key).or_insert_with(parse).clone();
    (Rules::parse("rules.toml", &text).expect("valid rules"), channels)
}

fn rules_file(setup: &Setup, settings: &Settings) -> String {
    let seconds =
        |key, value: Option<u64>| value.map(|it| format!("{key} = '{it}s'")).unwrap_or_default();
    let (reminder, group) = (seconds("repeat", setup.reminder), seconds("group", setup.group));
    let (escalation, grace) = (setup.escalation, Job::GRACE);
    let period = if settings.has_long_period { 7 * DAY } else { Job::Sync.period() };
    let pager_route =
        if settings.lacks_route { "" } else { "[[route]]\nto = ['pager']\nwhere = 'group!=Tests'" };
    let name = |host: Host| host.name(settings.renames[host as usize]);
    let clock = |time: u64| format!("'{:02}:{:02}'", time / HOUR, time % HOUR / MINUTE);
    let summary = setup.summary.map(|at| format!("summary = 'daily'\nsummary_at = {}", clock(at)));
    let (summary, zone) = (summary.unwrap_or_default(), setup.zone.name());
    let hosts = Host::ALL.map(|host| {
        let quiet = settings.quiet[host as usize];
        let [from, to] = quiet.unwrap_or_default().map(|it| clock(setup.zone.time_of_day(it)));
        let keys = [
            (quiet.is_some(), format!("quiet = [{{ from = {from}, to = {to} }}]")),
            (settings.is_often_off[host as usize], "expected_offline = true".to_owned()),
            (settings.is_paused[host as usize], "paused = true".to_owned()),
            (
                settings.has_high_threshold[host as usize],
                "cpu.raise = 99\ncpu.clear = 98".to_owned(),
            ),
            (settings.has_high_disk_threshold[host as usize], "disk.raise = 95".to_owned()),
            (settings.has_long_hold[host as usize], "cpu.hold = '7d'".to_owned()),
            (host == Host::Pi, format!("depends_on = {{ host = '{}' }}", name(Host::Gw))),
        ];
        let keys: Vec<String> =
            keys.into_iter().filter_map(|(is_set, key)| is_set.then_some(key)).collect();
        if keys.is_empty() {
            String::new()
        } else {
            format!("[host.{}]\n{}\n", name(host), keys.join("\n"))
        }
    });
    let hosts = hosts.concat();
    format!(
        "page_url = 'https://hub.example/'
         time_zone = '{zone}'
         heartbeat.url = 'https://heartbeat.example/hub'
         [default]
         {reminder}
         {hosts}
         [job.backup]
         token = 'token-of-backup'
         cron = '0 3 * * *'
         grace = '{grace}s'
         [job.sync]
         token = 'token-of-sync'
         every = '{period}s'
         grace = '{grace}s'

         [job.photos]
         token = 'token-of-photos'
         every = '24h'
         [reaction.phone]
         {summary}
         type = 'ntfy'
         url = 'https://ntfy.example/phone'
         [reaction.on-call]
         type = 'ntfy'
         url = 'https://ntfy.example/on-call'
         [reaction.pager]
         type = 'pagerduty'
         key = 'key-of-pager'

         [[route]]
         to = ['phone']
         {group}
         [[route]]
         to = ['on-call']
         after = '{escalation}s'
         {pager_route}"
    )
}
