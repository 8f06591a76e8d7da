# shellcheck shell=bash disable=SC2154
# Uses a hub only through the routes of its page, for scripts that source this after hub.sh. They define:
#
#   browser CURL_ARGUMENT…   runs curl with a jar of cookies
#   phone_has PATTERN        whether the server at 127.0.0.1:8080 of the observer was sent that

phone_token=tk_secret_of_the_phone

# api METHOD PATH [JSON]
api() { browser -sS --fail-with-body --max-time 60 -X "$1" ${3:+--json "$3"} "$page/api/v1/$2"; }

# shows PATH FILTER: whether jq finds the FILTER true for the answer.
shows() {
  local answer
  answer=$(api GET "$1") && echo "${answer:0:2000}" && jq -e "$2" <<<"$answer"
}

# change PART PATH VALUE: the last two are JSON.
change() { quiet api POST "settings/$1/changes" "{\"edits\": [{\"path\": $2, \"value\": $3}]}"; }

test_phone() {
  quiet api POST settings/rules/trial '{"name": "phone"}'
  printed '"ok":true' || fail "the test of the notification failed: $(cat "$output")"
  quiet phone_has "$phone_token"
}

# run_from_page MACHINE [OFFER]: what a new admin does in the first minutes.
run_from_page() {
  local machine=$1 offer=${2:-'{}'} line
  step 'setting up a notification'
  quiet api POST session "{\"name\": \"anna\", \"password\": \"$password\"}"
  wait_for 60 shows settings '.editing == "on" and (.present | length) == 5'
  change rules '["reaction", "phone"]' \
    "{\"type\": \"ntfy\", \"url\": \"http://127.0.0.1:8080/alerts\", \"token\": \"$phone_token\"}"
  change rules '["route"]' '[{"to": ["phone"], "group": "0s"}]'
  test_phone

  step 'adding a machine'
  wait_for 60 shows machines .is_served
  quiet api POST machines/offers "$offer"
  wait_for 60 shows machines '.offer.stage == "ready"'
  line=$(api GET machines | jq -er .offer.lines.systemd)
  quiet on "$machine" bash -o pipefail -c "$line"
  wait_for 120 shows machines ".offer.stage == \"live\" and .offer.host == \"$machine\""

  step 'setting a limit'
  # Memory is always in use, so this raises an alert.
  change rules "[\"host\", \"$machine\", \"memory\"]" '{"raise": 0.2, "clear": 0.1, "hold": "1s"}'
  wait_for 60 phone_has "$machine"
  step 'the phone has the alert'

  change checks '["check", "phone"]' '{"url": "tcp://127.0.0.1:8080"}'
  change hosts "[\"host\", \"$machine\", \"labels\"]" '{"role": "web"}'
  change levels "[\"host\", \"$machine\", \"memory\"]" '{"medium": 0.1, "high": 0.2}'
  change status '["show"]' '[{"check": "phone", "name": "Telephone"}]'
  check_settings "$machine"
}

# check_settings MACHINE: what run_from_page set is in force, has its log, and can still be changed.
check_settings() {
  local now id
  now=$(date +%s%3N)
  wait_for 120 shows settings '.present | length == 5'
  wait_for 180 shows hosts "any(.hosts[]; .host == \"$1\" and .timestamp_ms > $now)"
  wait_for 90 shows "hosts/$1" '.labels.role == "web"'
  wait_for 60 shows "alerts?host=$1&resource=memory" '.alerts | length == 1'
  wait_for 60 shows checks 'any(.checks[]; .name == "phone")'
  wait_for 60 browser -fsS "$page/status/"
  printed Telephone || fail 'the status page lacks the check'
  wait_for 60 shows machines ".is_served and any(.logins[]; .host == \"$1\")"
  quiet shows machines/changes ".changes[0] | .host == \"$1\" and .by == \"anna\""
  quiet shows settings/rules '.page.reaction.phone.token.hidden'
  test_phone
  change rules '["default", "cpu"]' '{"raise": 99}'
  id=$(jq -e .id "$output")
  ((id > 3)) || fail 'the log of changes began again'
  quiet api POST "settings/rules/changes/$id/undo" '{}'
}
