//! Holds the regression tests. Each plays a story that a particular bug would make break a
//! guarantee. When the search prints a new story, paste it here.

use crate::search::run;
use crate::story::{Channel, DAY, HOUR, MINUTE};
use crate::transcript::Transcript;

#[track_caller]
pub(crate) fn assert_holds(story: &str) -> Transcript {
    let (transcript, findings) = run(&story.parse().expect("a story"));
    if let Some(violation) = findings.violations.first() {
        panic!("Expected: {violation}\n\nWhat people saw:\n{transcript}");
    }
    transcript
}

#[test]
fn a_read_only_disk_is_reported_and_notifications_continue() {
    assert_holds(
        "day 1 11:43:41 for 3722 s: the observer's disk is read-only
         day 1 11:44:32 for 1543 s: the CPU of pi is full",
    );
}

#[test]
fn the_dashboard_stays_current_while_the_disk_is_read_only() {
    assert_holds(
        "day 1 18:59:21 for 1585 s: check 1 fails
         day 1 19:02:36 for 2949 s: the observer's disk is read-only",
    );
}

#[test]
fn a_restart_on_a_full_disk_keeps_the_disk_alert() {
    assert_holds(
        "day 1 18:43:39 for 5351 s: the observer's disk is full
         day 1 18:44:39 for 1112 s: the observer is killed",
    );
}

#[test]
fn a_run_that_a_restart_hides_is_reported_as_unconfirmed() {
    assert_holds(
        "day 1 02:35:40 for 22 s: the services are stopped
         day 1 03:00:00 for 300 s: the job sync does not run",
    );
}

#[test]
fn a_restore_repeats_no_problem_that_came_and_went() {
    assert_holds(
        "day 1 09:03:51 for 1489 s: a backup is made, and then restored
         day 1 09:16:05 for 100 s: the disk of nas is at 100 %",
    );
}

#[test]
fn a_restore_keeps_an_escalation_and_its_end() {
    assert_holds(
        "escalation = 180
         day 1 13:25:51 for 843 s: nas drops off the network
         day 1 13:26:13 for 271 s: a backup is made, and then restored",
    );
}

#[test]
fn a_restore_hides_no_missed_run() {
    assert_holds(
        "day 1 02:54:45 for 831 s: a backup is made, and then restored
         day 1 03:00:00 for 300 s: the job backup does not run",
    );
}

#[test]
fn old_samples_after_a_restore_end_no_stall() {
    assert_holds(
        "day 1 01:41:14 for 4038 s: a backup is made, and then restored
         day 1 02:19:29 for 4761 s: the analyzer is killed",
    );
}

#[test]
fn a_restore_does_not_remove_a_host_again() {
    assert_holds(
        "day 1 05:48:58 for 3162 s: a backup is made, and then restored
         day 1 05:52:37 for 98 s: pi is removed
         day 1 06:10:52 for 3926 s: pi drops off the network",
    );
}

#[test]
fn a_restore_sends_no_beginning_after_its_end() {
    assert_holds(
        "group = 10
         day 1 18:54:31 for 4100 s: a backup is made, and then restored
         day 1 19:04:09 for 283 s: gw drops off the network
         day 1 19:05:15 for 96 s: the observer is killed",
    );
}

#[test]
fn short_outages_do_not_add_up_to_an_escalation() {
    assert_holds(
        "day 1 23:17:14 for 294 s: nas drops off the network
         day 1 23:30:10 for 294 s: nas drops off the network
         day 1 23:43:30 for 294 s: nas drops off the network
         day 1 23:57:01 for 294 s: nas drops off the network",
    );
}

#[test]
fn a_step_of_the_clock_escalates_nothing() {
    assert_holds(
        "escalation = 180
         day 1 06:43:58 for 135 s: the hub's clock is off by -120 s",
    );
}

#[test]
fn an_alert_continues_the_wait_of_one_that_it_replaces() {
    assert_holds(
        "day 1 14:14:41 for 23 s: the disk of hub is at 92 %
         day 1 14:18:33 for 23 s: the disk of hub is at 92 %
         day 1 14:22:45 for 23 s: the disk of hub is at 92 %
         day 1 14:26:45 for 1751 s: the disk of hub is at 92 %",
    );
}

#[test]
fn a_second_restart_has_a_wait_of_its_own() {
    assert_holds(
        "day 22 02:58:19 for 1651 s: the hub's clock is off by -5400 s
         day 22 03:15:51 for 282 s: gw reboots
         day 22 03:21:07 for 282 s: gw reboots",
    );
}

#[test]
fn a_restart_is_not_loud_and_its_end_sends_no_notification() {
    assert_holds("day 2 02:58:37 for 41 s: gw reboots");
}

#[test]
fn a_retry_is_not_loud_once_its_problem_is_over() {
    assert_holds(
        "escalation = 60
         day 1 11:00:07 for 229 s: the channel on-call fails
         day 1 11:01:04 for 51 s: container 1 fails",
    );
}

#[test]
fn the_title_names_the_worst_alert() {
    assert_holds(
        "group = 120
         day 1 19:00:00 for 300 s: the job sync fails
         day 1 19:05:47 for 4827 s: gw and pi drop off the network",
    );
}

#[test]
fn a_rename_keeps_an_alert_and_its_acknowledgement() {
    assert_holds(
        "day 1 19:18:30 for 898 s: the disk of pi is at 92 %
         day 1 19:20:30 for 0 s: somebody acknowledges all alerts
         day 1 19:21:41 for 8 s: pi is renamed",
    );
}

#[test]
fn a_rename_keeps_a_running_hold_time() {
    assert_holds(
        "day 1 15:59:30 for 904 s: the CPU of nas is full
         day 1 16:01:25 for 8 s: nas is renamed",
    );
}

#[test]
fn a_pause_is_reported_as_a_pause() {
    assert_holds(
        "day 1 07:13:37 for 630 s: gw drops off the network
         day 1 07:16:22 for 2779 s: gw is paused",
    );
}

#[test]
fn the_third_outage_of_a_day_gets_its_end() {
    assert_holds(
        "day 1 00:44:18 for 1224 s: nas crashes
         day 1 10:52:24 for 51 s: container 1 fails
         day 1 10:56:17 for 51 s: container 1 fails",
    );
}

#[test]
fn a_duration_excludes_the_clear_hold() {
    assert_holds("day 1 19:18:30 for 898 s: the disk of pi is at 92 %");
}

#[test]
fn a_backlog_has_the_times_of_its_samples() {
    assert_holds(
        "day 1 12:00:00 for 3900 s: the analyzer is killed
         day 1 12:01:00 for 600 s: the CPU of nas is full",
    );
}

#[test]
fn a_reboot_with_many_containers_and_checks_sends_four_notifications() {
    assert_holds(
        "containers = 30
         checks = 7
         day 1 02:28:12 for 143 s: nas reboots",
    );
}

#[test]
fn a_clock_that_is_set_back_repeats_no_restart() {
    assert_holds(
        "day 1 01:26:02 for 47 s: gw reboots
         day 1 02:08:30 for 149 s: the hub's clock is off by -5400 s",
    );
}

#[test]
fn a_clock_that_is_set_back_hides_no_dead_web_server() {
    assert_holds(
        "day 1 05:10:47 for 187 s: the hub's clock is off by +5400 s
         day 1 05:35:14 for 1335 s: the web server is killed",
    );
}

#[test]
fn a_clock_that_is_set_back_puts_no_end_before_its_beginning() {
    assert_holds(
        "day 1 04:06:32 for 2029 s: the hub's clock is off by +5400 s
         day 1 04:18:15 for 359 s: gw reboots
         day 1 04:25:07 for 205 s: gw drops off the network
         day 1 04:26:05 for 1694 s: the channel phone fails
         day 1 04:48:26 for 254 s: gw reboots",
    );
}

#[test]
fn a_lost_stream_keeps_no_episode_open_in_the_dashboard() {
    assert_holds(
        "day 1 06:17:49 for 23 s: the services are stopped
         day 1 06:25:55 for 23 s: check 1 fails
         day 1 06:27:13 for 4767 s: the web server is killed
         day 1 06:34:23 for 23 s: check 1 fails
         day 1 06:42:46 for 23 s: check 1 fails
         day 1 06:43:03 for 4459 s: the broker is down and loses its data",
    );
}

#[test]
fn a_clock_that_was_set_back_makes_no_state_look_outdated() {
    assert_holds(
        "day 27 03:00:17 for 216 s: container 0 fails
         day 27 03:04:43 for 579 s: the hub's clock is off by -5400 s
         day 27 03:09:12 for 1029 s: the services are stopped",
    );
}

#[test]
fn a_restore_keeps_the_end_that_a_silence_holds_back() {
    assert_holds(
        "day 1 11:17:02 for 1695 s: the broker is killed
         day 1 11:17:14 for 5253 s: a backup is made, and then restored
         day 1 11:25:02 for 2888 s: the disk of hub is at 100 %
         day 1 11:37:43 for 2592 s: the channel on-call fails
         day 1 11:57:31 for 3075 s: hub is silenced",
    );
}

#[test]
fn a_host_returns_after_a_pause_and_a_jump_of_the_clock() {
    assert_holds(
        "day 5 00:19:02 for 3423 s: pi drops off the network
         day 5 00:33:00 for 4107 s: the hub's clock is off by +5400 s
         day 5 00:33:56 for 297 s: pi is paused",
    );
}

#[test]
fn a_backup_with_a_long_backlog_repeats_nothing() {
    assert_holds(
        "day 1 21:19:40 for 3718 s: container 0 fails
         day 1 21:20:28 for 3863 s: the services are stopped
         day 1 22:24:52 for 14 s: a backup is made, and then restored",
    );
}

#[test]
fn a_restore_resolves_an_incident_whose_route_is_gone() {
    assert_holds(
        "day 1 03:14:59 for 212 s: container 0 fails
         day 1 03:15:17 for 1039 s: a backup is made, and then restored
         day 1 03:18:42 for 1487 s: the observer is killed
         day 1 03:30:31 for 1491 s: the pager has no route",
    );
}

#[test]
fn the_alert_of_a_check_follows_it_into_and_out_of_a_group() {
    for moved in ["day 1 02:50:00 for 1800 s", "day 1 03:10:00 for 7200 s"] {
        assert_holds(&format!(
            "day 1 03:00:00 for 3600 s: check 0 fails
             {moved}: check 0 is in a group without the pager"
        ));
    }
}

#[test]
fn one_long_incident_does_not_hide_the_next() {
    assert_holds(
        "day 1 02:00:00 for 1200 s: the CPU of nas is full
         day 2 02:00:00 for 1200 s: the CPU of nas is full
         day 3 02:00:00 for 1200 s: the CPU of nas is full
         day 4 02:00:00 for 1200 s: the CPU of nas is full
         day 4 08:00:00 for 43200 s: the CPU of nas is full
         day 5 02:00:00 for 1200 s: the CPU of nas is full
         day 6 02:00:00 for 1200 s: the CPU of nas is full
         day 6 08:00:00 for 36000 s: the CPU of nas is full",
    );
}

#[test]
fn two_restarts_while_the_broker_is_down_keep_a_running_hold_time() {
    let story = "day 1 12:00:00 for 1800 s: the CPU of nas is full
                 day 1 12:04:00 for 600 s: the broker is killed
                 day 1 12:04:10 for 10 s: the observer is killed
                 day 1 12:10:00 for 10 s: the observer is killed";
    let transcript = assert_holds(story);
    // The oracle would accept a hold time that starts again after the outage. In fact only one
    // minute of it is left, so check the time here.
    let (raised_at, _) = transcript
        .published
        .iter()
        .find(|(_, alert)| alert.resource.as_deref() == Some("cpu"))
        .expect("an alert about the CPU");
    assert!(raised_at % DAY < 12 * HOUR + 16 * MINUTE, "{transcript}");
}

#[test]
fn a_single_episode_of_a_flapping_container_is_reported_without_a_count() {
    let story = "day 1 10:59:17 for 8 s: container 0 fails
                 day 1 11:00:52 for 8 s: container 0 fails
                 day 1 11:01:16 for 3461 s: the web server is killed
                 day 1 11:04:57 for 8 s: container 0 fails
                 day 1 11:13:41 for 8 s: container 0 fails
                 day 1 11:15:10 for 8 s: container 0 fails";
    let transcript = assert_holds(story).to_string();
    assert!(transcript.contains("stable again") && !transcript.contains("1 times"), "{transcript}");
}

#[test]
fn a_restore_keeps_the_one_alert_about_a_failing_channel() {
    assert_holds(
        "day 1 16:50:36 for 3928 s: the channel pager fails
         day 1 16:53:14 for 44 s: pi reboots
         day 1 17:00:31 for 479 s: the pager has no route
         day 1 17:05:43 for 321 s: a backup is made, and then restored",
    );
}

#[test]
fn a_restore_does_not_repeat_the_restart_of_a_host_that_sent_one_sample() {
    assert_holds(
        "day 1 14:18:19 for 242 s: nas reboots
         day 1 14:21:24 for 293 s: a backup is made, and then restored
         day 1 14:22:29 for 2671 s: nas drops off the network",
    );
}

#[test]
fn a_restore_keeps_the_end_of_an_escalation_that_was_sent_without_a_broker() {
    assert_holds(
        "escalation = 180
         day 1 10:18:52 for 309 s: the broker is killed
         day 1 10:20:16 for 1307 s: a backup is made, and then restored
         day 1 10:24:02 for 1274 s: the channel on-call fails",
    );
}

#[test]
fn a_restart_just_after_the_clock_was_corrected_ends_the_clock_alerts() {
    assert_holds(
        "day 1 06:53:37 for 205 s: the hub's clock is off by -120 s
         day 1 06:54:08 for 211 s: gw crashes
         day 1 06:54:55 for 157 s: the CPU of gw is full
         day 1 06:57:06 for 4 s: the services are stopped",
    );
}

#[test]
fn a_restore_adds_no_end_to_the_late_escalation_of_a_restart() {
    assert_holds(
        "escalation = 180
         day 1 18:06:37 for 196 s: gw crashes
         day 1 18:06:52 for 5269 s: a backup is made, and then restored
         day 1 18:07:39 for 1206 s: the channel on-call fails",
    );
}

#[test]
fn a_backup_from_a_start_without_a_broker_raises_no_later_alert_again() {
    let story = "day 1 10:00:00 for 600 s: the broker is killed
                 day 1 10:00:10 for 10 s: the observer is killed
                 day 1 10:05:00 for 7200 s: a backup is made, and then restored
                 day 1 10:30:00 for 900 s: the CPU of nas is full
                 day 1 12:04:50 for 300 s: the broker is killed
                 day 1 12:07:00 for 10 s: the observer is killed";
    // A restore without a broker may repeat notifications, so not all guarantees hold.
    let (transcript, _) = run(&story.parse().expect("a story"));
    let cpu_alerts =
        transcript.published.iter().filter(|(_, it)| it.resource.as_deref() == Some("cpu"));
    assert_eq!(cpu_alerts.count(), 2, "one beginning and one end:\n{transcript}");
}

#[test]
fn a_restore_repeats_no_alert_that_was_delivered_before_it_was_published() {
    assert_holds(
        "day 14 23:15:17 for 3168 s: the observer is killed
         day 14 23:15:21 for 83 s: container 0 fails
         day 14 23:16:15 for 8 s: gw is renamed
         day 14 23:22:01 for 8 s: gw is renamed
         day 14 23:23:06 for 5043 s: check 1 fails
         day 14 23:59:20 for 693 s: a backup is made, and then restored",
    );
}

#[test]
fn the_boot_of_the_hub_is_reported_although_the_stream_is_shorter() {
    assert_holds(
        "day 1 18:55:30 for 771 s: container 1 fails
         day 1 19:09:49 for 4787 s: the hub loses power",
    );
}

#[test]
fn a_host_has_been_offline_since_the_power_cut() {
    let transcript = assert_holds(
        "day 1 12:00:00 for 20 s: the observer is killed
         day 1 12:00:20 for 10800 s: the hub loses power
         day 1 12:00:20 for 12000 s: gw crashes",
    );
    assert!(transcript.to_string().contains("It was offline for 3 h 20 min."), "{transcript}");
}

#[test]
fn the_samples_of_a_hub_that_boots_with_an_earlier_clock_show_that_the_broker_works() {
    assert_holds(
        "day 1 14:23:44 for 1017 s: the hub's clock is off by +5400 s
         day 1 14:25:49 for 3724 s: the hub loses power
         day 1 14:25:49 for 4768 s: gw crashes
         day 1 14:25:49 for 5698 s: pi crashes
         day 1 14:25:49 for 6081 s: nas crashes",
    );
}

#[test]
fn a_hub_that_boots_with_a_wrong_clock_blames_itself_and_keeps_a_silence() {
    assert_holds(
        "day 1 11:55:00 for 3600 s: nas is silenced
         day 1 11:56:00 for 4000 s: the disk of nas is at 92 %
         day 1 12:00:00 for 600 s: the hub loses power
         day 1 12:09:59 for 600 s: the hub's clock is off by -5400 s",
    );
}

#[test]
fn a_silence_keeps_its_length_when_the_clock_is_corrected() {
    assert_holds(
        "day 1 12:00:00 for 600 s: the hub's clock is off by -5400 s
         day 1 12:04:00 for 1800 s: gw is silenced
         day 1 12:05:00 for 2400 s: the disk of gw is at 92 %",
    );
}

#[test]
fn a_desktop_that_is_often_off_does_not_keep_restarting() {
    assert_holds(
        "day 1 21:00:00 for 36000 s: pi reboots
         day 1 22:00:00 for 172800 s: pi is marked as often switched off
         day 2 21:00:00 for 36000 s: pi reboots",
    );
}

#[test]
fn a_check_and_a_job_have_time_after_maintenance() {
    let transcript = assert_holds(
        "day 1 10:50:00 for 2400 s: checks and jobs have nightly maintenance
         day 1 10:51:00 for 2339 s: check 0 fails
         day 1 11:00:00 for 300 s: the job sync does not run",
    );
    assert!(transcript.notifications.is_empty(), "{transcript}");
}

#[test]
fn a_restore_keeps_maintenance_that_ends_while_the_hub_is_down() {
    for seconds in [2390, 2402] {
        let transcript = assert_holds(&format!(
            "day 1 18:50:00 for 2400 s: checks and jobs have planned maintenance
             day 1 18:50:00 for {seconds} s: a backup is made, and then restored
             day 1 19:00:00 for 300 s: the job sync does not run"
        ));
        assert!(transcript.notifications.is_empty(), "{transcript}");
    }
}

#[test]
fn a_restore_onto_an_empty_broker_keeps_an_acknowledgement_and_repeats_no_restart() {
    assert_holds(
        "day 1 12:00:00 for 3600 s: the disk of nas is at 92 %
         day 1 12:04:00 for 0 s: somebody acknowledges all alerts
         day 1 12:10:00 for 900 s: a backup is made, and then restored
         day 1 12:10:05 for 20 s: gw reboots
         day 1 12:24:59 for 30 s: the broker is down and loses its data",
    );
}

#[test]
fn a_host_without_its_former_containers_is_not_loud() {
    let transcript =
        assert_holds("day 1 12:00:00 for 50 s: nas is reinstalled without its containers");
    assert!(
        transcript.to_string().contains("no data has arrived since the tracker started"),
        "{transcript}"
    );
}

#[test]
fn a_nightly_update_does_not_delay_a_real_outage() {
    assert_holds(
        "day 1 04:00:00 for 50 s: check 1 fails
         day 2 04:00:00 for 50 s: check 1 fails
         day 3 04:00:00 for 50 s: check 1 fails
         day 3 15:00:00 for 1200 s: check 1 fails",
    );
}

#[test]
fn a_daily_job_survives_the_end_of_daylight_saving_time() {
    let transcript = assert_holds(
        "zone = Europe/Berlin
         day 23 12:00:00 for 0 s: somebody acknowledges all alerts
         day 24 15:00:00 for 0 s: somebody acknowledges all alerts",
    );
    assert!(transcript.notifications.is_empty(), "{transcript}");
}

#[test]
fn the_end_of_a_check_is_its_own_and_not_that_of_a_backlog() {
    assert_holds(
        "day 1 12:00:00 for 600 s: check 0 fails
         day 1 12:05:00 for 1800 s: the observer is killed",
    );
}

#[test]
fn a_host_that_failed_while_the_observer_was_down_is_back_at_its_own_time() {
    assert_holds(
        "day 1 11:34:38 for 169 s: the observer is killed
         day 1 11:36:16 for 1542 s: nas drops off the network
         day 1 12:00:41 for 227 s: the observer is killed",
    );
}

#[test]
fn a_host_that_was_last_seen_by_a_wrong_clock_is_back_at_the_right_time() {
    assert_holds(
        "day 1 02:55:34 for 43 s: the hub's clock is off by -120 s
         day 1 02:55:43 for 1017 s: the broker is down and loses its data
         day 1 03:00:45 for 1200 s: nas is reinstalled without its containers",
    );
}

#[test]
fn a_host_that_rebooted_unseen_is_still_watched() {
    assert_holds(
        "day 1 19:00:21 for 180 s: the observer is killed
         day 1 19:01:16 for 81 s: gw reboots
         day 1 19:01:31 for 28 s: the broker is down and loses its data
         day 1 19:04:41 for 1226 s: gw sleeps",
    );
}

#[test]
fn a_flapping_metric_began_with_a_peak_and_not_with_the_end_of_one() {
    assert_holds(
        "day 1 21:29:05 for 737 s: the CPU of nas is full
         day 1 21:43:31 for 58 s: the CPU of nas is full
         day 1 21:45:13 for 58 s: the CPU of nas is full
         day 1 21:46:42 for 58 s: the CPU of nas is full",
    );
}

#[test]
fn a_host_that_is_renamed_and_fails_unseen_was_last_seen_at_its_own_time() {
    assert_holds(
        "day 1 14:32:33 for 1375 s: the observer is killed
         day 1 14:42:58 for 8 s: pi is renamed
         day 1 14:48:32 for 2453 s: pi sleeps",
    );
}

#[test]
fn a_reminder_does_not_move_a_return_that_waits_for_the_analyzer() {
    assert_holds(
        "reminder = 600
         day 1 21:49:39 for 936 s: pi drops off the network
         day 1 21:53:39 for 3781 s: the analyzer is killed",
    );
}

#[test]
fn a_restore_does_not_move_a_return_that_waits_for_the_observer() {
    assert_holds(
        "day 1 23:08:56 for 1519 s: a backup is made, and then restored
         day 1 23:13:18 for 2180 s: gw reboots
         day 1 23:25:51 for 2114 s: the observer is killed",
    );
}

#[test]
fn a_delay_that_was_measured_on_a_backlog_dates_no_sample() {
    assert_holds(
        "day 1 04:48:57 for 215 s: a backup is made, and then restored
         day 1 04:52:43 for 1991 s: the analyzer is killed
         day 1 04:53:40 for 2865 s: nas reboots",
    );
}

#[test]
fn a_hub_that_boots_into_the_past_evaluates_its_own_host_again() {
    assert_holds(
        "day 1 02:53:07 for 2880 s: the CPU of hub is full
         day 1 03:00:06 for 2858 s: the hub loses power
         day 1 03:06:22 for 3526 s: the hub's clock is off by -5400 s",
    );
}

#[test]
fn a_host_whose_offline_alert_was_adopted_is_back_with_its_first_sample() {
    assert_holds(
        "day 1 11:00:03 for 1452 s: nas crashes
         day 1 11:00:57 for 842 s: a backup is made, and then restored
         day 1 11:12:47 for 1783 s: the observer is killed",
    );
}

#[test]
fn a_restore_does_not_make_a_short_outage_a_long_one() {
    assert_holds(
        "day 1 03:16:47 for 1423 s: a backup is made, and then restored
         day 1 03:21:58 for 282 s: pi crashes
         day 1 03:30:11 for 282 s: pi crashes
         day 1 03:36:14 for 282 s: pi crashes",
    );
}

#[test]
fn a_job_keeps_its_reminders_after_the_clock_is_set_back() {
    assert_holds(
        "reminder = 600
         day 1 03:00:00 for 300 s: the job backup fails
         day 1 15:03:21 for 4405 s: the hub's clock is off by +5400 s",
    );
}

#[test]
fn an_incident_that_outlives_its_alert_is_resolved_later() {
    assert_holds(
        "day 1 23:46:12 for 787 s: gw reboots
         day 2 00:00:25 for 1109 s: gw is marked as often switched off
         day 2 00:02:20 for 787 s: gw reboots
         day 2 00:16:14 for 787 s: gw reboots",
    );
}

#[test]
fn an_acknowledgement_that_the_broker_lost_unread_takes_effect_later() {
    assert_holds(
        "reminder = 600
         day 1 13:23:40 for 2400 s: the disk of nas is at 92 %
         day 1 13:31:40 for 180 s: the observer is killed
         day 1 13:31:55 for 0 s: somebody acknowledges all alerts
         day 1 13:33:00 for 21 s: the broker is down and loses its data",
    );
}

#[test]
fn a_host_that_is_removed_and_added_in_a_backlog_keeps_its_times() {
    assert_holds(
        "day 1 18:55:48 for 1197 s: the observer is killed
         day 1 18:56:46 for 248 s: pi is removed
         day 1 19:13:29 for 1066 s: pi crashes",
    );
}

#[test]
fn pausing_an_offline_host_restarts_its_hold_times() {
    assert_holds(
        "day 1 15:48:31 for 4457 s: the disk of gw is at 100 %
         day 1 16:17:51 for 933 s: gw and pi drop off the network
         day 1 16:19:29 for 15 s: gw is paused",
    );
}

#[test]
fn an_alert_escalates_once_its_acknowledgement_is_taken_back() {
    for fault in [
        "",
        "day 1 12:19:00 for 120 s: the observer is killed",
        "day 1 12:15:00 for 400 s: a backup is made, and then restored",
        "day 1 12:21:00 for 20 s: the services are stopped",
    ] {
        let story = format!(
            "escalation = 600
             day 1 12:00:00 for 3600 s: the CPU of nas is full
             day 1 12:10:00 for 600 s: somebody acknowledges all alerts
             {fault}"
        );
        let transcript = assert_holds(story.trim());
        let (withdrawn_at, id) = &transcript.withdrawals[0];
        let escalations = transcript.notifications.iter().filter(|notification| {
            notification
                .alerts
                .iter()
                .any(|it| it.alert.id == *id && it.unacknowledged_ms.is_some())
        });
        let waits: Vec<_> = escalations.map(|it| it.at - withdrawn_at).collect();
        assert!(matches!(*waits, [600..800]), "{fault}: {waits:?}\n{transcript}");
        let shown = transcript.dashboard(withdrawn_at + 10 * MINUTE);
        assert!(shown.iter().any(|it| it.id == *id && it.acknowledged.is_none()), "{fault}");
    }
}

#[test]
fn the_alert_of_a_domain_outlasts_a_restore_a_rename_and_a_silence() {
    assert_holds(
        "day 1 09:00:00 for 30000 s: the domain needs renewal
         day 1 10:00:00 for 900 s: a backup is made, and then restored
         day 1 12:00:00 for 0 s: hub is renamed
         day 1 14:00:00 for 900 s: checks and jobs are silenced",
    );
}

#[test]
fn a_domain_that_becomes_due_while_the_services_are_stopped_is_reported_afterwards() {
    assert_holds(
        "day 10 03:51:51 for 582 s: the services are stopped
         day 10 03:53:27 for 1292 s: the domain needs renewal",
    );
}

#[test]
fn a_long_reboot_moves_the_start_of_a_flapping_problem() {
    assert_holds(
        "day 6 04:49:08 for 152 s: the disk of pi is at 92 %
         day 6 04:52:41 for 152 s: the disk of pi is at 92 %
         day 6 04:56:21 for 152 s: the disk of pi is at 92 %
         day 6 04:56:34 for 1523 s: pi reboots",
    );
}

#[test]
fn an_outage_of_the_broker_moves_the_start_of_a_flapping_problem() {
    assert_holds(
        "day 6 04:49:08 for 152 s: the disk of pi is at 92 %
         day 6 04:52:41 for 152 s: the disk of pi is at 92 %
         day 6 04:56:21 for 152 s: the disk of pi is at 92 %
         day 6 04:56:34 for 1523 s: the broker is killed",
    );
}

#[test]
fn a_domain_that_becomes_due_between_two_stops_is_reported_after_the_second() {
    assert_holds(
        "day 10 03:51:51 for 582 s: the services are stopped
         day 10 03:53:27 for 3600 s: the domain needs renewal
         day 10 04:01:35 for 1000 s: the observer is killed",
    );
}

#[test]
fn an_edit_of_a_threshold_ends_its_alert_and_the_new_threshold_notifies() {
    assert_holds(
        "day 1 10:00:00 for 3000 s: the disk of nas is at 92 %
         day 1 10:10:00 for 3000 s: the disk threshold of nas is raised
         day 1 10:30:00 for 600 s: the disk of nas is at 100 %",
    );
}

#[test]
fn an_edit_of_a_hold_ends_its_alert_until_it_is_undone() {
    assert_holds(
        "day 1 10:00:00 for 3000 s: the CPU of nas is full
         day 1 10:10:00 for 900 s: the CPU hold of nas is longer",
    );
}

#[test]
fn an_edit_of_a_period_is_named_and_its_undo_finds_the_job_overdue() {
    assert_holds(
        "day 1 11:00:00 for 300 s: the job sync does not run
         day 1 11:40:00 for 900 s: the job sync has a longer period",
    );
}

#[test]
fn an_edit_that_pauses_a_check_is_named() {
    assert_holds(
        "day 1 10:00:00 for 3000 s: check 0 fails
         day 1 10:10:00 for 900 s: check 0 is paused",
    );
}

#[test]
fn a_problem_within_quiet_hours_raises_no_alert_from_a_backlog() {
    let transcript = assert_holds(
        "day 1 10:00:00 for 1800 s: nas has quiet hours
         day 1 10:02:00 for 1800 s: the observer is killed
         day 1 10:05:00 for 900 s: the CPU of nas is full",
    );
    assert!(transcript.published.is_empty(), "{transcript}");
}

#[test]
fn a_known_problem_notifies_only_when_it_lasts_longer_than_before() {
    let transcript = assert_holds(
        "day 1 02:00:00 for 1800 s: the CPU of nas is full
         day 4 02:00:00 for 1800 s: the CPU of nas is full
         day 7 02:00:00 for 1800 s: the CPU of nas is full
         day 10 02:00:00 for 1800 s: the CPU of nas is full
         day 10 02:10:00 for 120 s: the observer is killed
         day 13 02:00:00 for 1800 s: the CPU of nas is full
         day 13 02:10:00 for 120 s: the broker is down and loses its data
         day 16 02:00:00 for 9000 s: the CPU of nas is full",
    );
    let loud = transcript.of(Channel::Phone).filter(|it| it.is_loud && it.title.contains("CPU"));
    let first = loud.clone().next().map_or(0, |it| it.at / DAY);
    assert_eq!(Vec::from_iter(loud.map(|it| it.at / DAY - first)), [0, 3, 6, 15], "{transcript}");
}

#[test]
fn a_problem_that_became_known_during_a_silence_notifies_once_afterwards() {
    let transcript = assert_holds(
        "day 1 01:00:00 for 691200 s: nas is silenced
         day 1 02:00:00 for 1800 s: the CPU of nas is full
         day 4 02:00:00 for 1800 s: the CPU of nas is full
         day 7 02:00:00 for 1800 s: the CPU of nas is full
         day 9 12:00:00 for 120 s: the observer is killed
         day 10 02:00:00 for 1800 s: the CPU of nas is full
         day 13 02:00:00 for 1800 s: the CPU of nas is full",
    );
    let loud = transcript.of(Channel::Phone).filter(|it| it.is_loud && it.title.contains("CPU"));
    assert_eq!(loud.count(), 1, "{transcript}");
}

#[test]
fn a_gap_during_quiet_hours_moves_a_start_by_no_more_than_its_length() {
    assert_holds(
        "day 1 02:53:44 for 2400 s: the disk of nas is at 92 %
         day 1 02:54:00 for 2340 s: nas has quiet hours
         day 1 03:02:10 for 1579 s: nas is reinstalled without its containers",
    );
}

#[test]
fn a_reminder_after_a_restore_does_not_delay_the_end_of_an_absence() {
    assert_holds(
        "reminder = 600
         day 1 21:44:48 for 1244 s: a backup is made, and then restored
         day 1 21:44:49 for 3436 s: gw sleeps
         day 1 21:49:05 for 4623 s: the analyzer is killed",
    );
}

#[test]
fn an_end_that_a_channel_refuses_is_sent_once_the_channel_works() {
    assert_holds(
        "day 1 10:00:00 for 900 s: check 0 fails
         day 1 10:10:00 for 1800 s: the channel phone refuses
         day 1 10:30:00 for 120 s: the observer is killed",
    );
}

#[test]
fn a_refused_end_outlasts_an_episode_that_notifies_nobody() {
    assert_holds(
        "escalation = 60
         day 1 06:56:22 for 1459 s: check 0 fails
         day 2 05:12:55 for 285 s: check 0 fails
         day 2 05:21:21 for 285 s: check 0 fails
         day 2 05:25:06 for 839 s: the channel on-call refuses
         day 2 05:27:12 for 138 s: check 0 fails",
    );
}

#[test]
fn a_refused_episode_of_a_recurring_outage_is_sent_once_the_channel_works() {
    assert_holds(
        "day 1 10:00:00 for 285 s: check 0 fails
         day 1 10:10:00 for 285 s: check 0 fails
         day 1 10:20:00 for 285 s: check 0 fails
         day 1 10:28:00 for 900 s: the channel phone refuses
         day 1 10:30:00 for 3400 s: check 0 fails",
    );
}

#[test]
fn a_changing_note_does_not_delay_the_route_of_a_new_group() {
    // The steps of the CPU keep samples frequent, so that the note uses up the alert's updates.
    let steps = (0..16)
        .map(|it| format!("day 1 10:{:02}:00 for 10 s: the CPU of pi is full\n", 2 * it + 1));
    let story = steps.collect::<String>() + "day 1 10:00:00 for 2400 s: check 0 fails\n";
    for length in [1_800, 1_820, 1_840] {
        assert_holds(&format!(
            "{story}day 1 09:59:00 for {length} s: check 0 is in a group without the pager"
        ));
    }
}

#[test]
fn the_route_of_a_new_group_does_not_wait_for_a_routine_write() {
    assert_holds(
        "day 6 16:08:23 for 1655 s: pi drops off the network
         day 7 01:47:54 for 2400 s: check 0 fails
         day 7 01:47:57 for 445 s: the analyzer is killed
         day 7 01:48:07 for 1455 s: check 1 fails
         day 7 01:48:24 for 794 s: check 0 is in a group without the pager",
    );
}

#[test]
fn samples_from_a_clock_that_was_ahead_do_not_make_a_shortened_stream_look_lost() {
    assert_holds(
        "day 6 20:42:03 for 418 s: the broker is down and loses its data
         day 6 20:48:52 for 439 s: the hub's clock is off by +5400 s
         day 6 20:53:26 for 778 s: the domain needs renewal
         day 6 21:07:59 for 3684 s: the hub loses power",
    );
}

#[test]
fn a_failure_during_a_pause_is_not_reported_from_an_outdated_file() {
    let transcript = assert_holds(
        "day 1 13:03:13 for 1454 s: the observer's disk is read-only
         day 1 13:04:20 for 1704 s: nas is paused
         day 1 13:05:17 for 58 s: container 0 fails
         day 1 13:18:14 for 3736 s: the observer is killed",
    );
    assert!(!transcript.to_string().contains("Container"), "{transcript}");
}

#[test]
fn peaks_during_a_longer_hold_count_as_flapping_once_that_is_undone() {
    let transcript = assert_holds(
        "day 1 10:50:43 for 1098 s: the CPU hold of gw is longer
         day 1 10:55:05 for 17 s: the CPU of gw is full
         day 1 10:58:27 for 17 s: the CPU of gw is full
         day 1 10:59:47 for 17 s: the CPU of gw is full
         day 1 11:04:48 for 432 s: the CPU of gw is full",
    );
    assert!(transcript.to_string().contains("CPU on gw"), "{transcript}");
}

#[test]
fn a_restore_sends_no_all_clear_for_an_outage_that_a_channel_has_refused() {
    let transcript = assert_holds(
        "day 1 20:57:00 for 251 s: check 1 fails
         day 1 20:58:24 for 1733 s: the channel phone refuses
         day 1 21:09:24 for 251 s: check 1 fails
         day 1 21:20:12 for 1214 s: a backup is made, and then restored
         day 1 21:22:26 for 251 s: check 1 fails
         day 1 21:34:33 for 500 s: check 1 fails",
    );
    let late = transcript.of(Channel::Phone).filter(|it| it.body.contains("down for 4 min"));
    assert_eq!(late.count(), 0, "{transcript}");
}

#[test]
fn a_container_that_flaps_after_a_long_outage_is_stable_after_ten_minutes() {
    let transcript = assert_holds(
        "day 1 15:06:43 for 1597 s: container 0 fails
         day 2 04:26:07 for 3332 s: container 0 fails
         day 2 19:02:15 for 60 s: nas reboots
         day 2 19:07:09 for 60 s: nas reboots
         day 2 19:09:24 for 1410 s: container 0 fails
         day 2 19:13:19 for 3773 s: the broker is down and loses its data",
    );
    assert!(transcript.to_string().contains("app0 on nas is stable again"), "{transcript}");
}

#[test]
fn a_silence_that_ends_as_the_clock_is_set_back_stays_ended() {
    assert_holds(
        "day 2 17:05:01 for 180 s: hub is silenced
         day 2 17:08:01 for 2094 s: the hub's clock is off by -5400 s",
    );
}

#[test]
fn a_late_all_clear_is_corrected_although_the_new_outage_notifies_nobody_else() {
    assert_holds(
        "escalation = 60
         day 1 10:52:12 for 521 s: container 1 fails
         day 1 11:09:41 for 521 s: container 1 fails
         day 1 11:26:39 for 521 s: container 1 fails
         day 1 11:31:35 for 1095 s: the channel on-call fails
         day 1 11:43:53 for 521 s: container 1 fails",
    );
}
