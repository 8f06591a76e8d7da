# shellcheck shell=bash disable=SC2031,SC2034,SC2154
# A hub with Docker, its operator and her phone, for scripts that source this after machines.sh.

BROKER=rabbitmq
. scripts/hub.sh

# What Docker needs in a machine.
nspawn_options=(--capability=all '--system-call-filter=@keyring bpf')

clone=$machines/hub/home/anna/resources
phone_address=192.0.2.9
topic=http://$phone_address:8080/topic
notifications=$machines/notifications

# Boots the hub, and installs what the README asks for. Anna may use Docker, and is not root.
boot_hub() {
  local plugin
  boot hub 192.0.2.1
  resolve "$hub_name" 192.0.2.1
  apt_install hub docker.io git
  while read -r plugin; do
    install -D "$plugin" "$machines/hub/usr/local/lib/docker/cli-plugins/${plugin##*/}"
  done <<<"$DOCKER_PLUGINS"
  quiet on hub useradd --create-home --groups docker anna
  quiet on hub docker load <"$BASE_IMAGES"

  nsenter --net="$OUTER_NETWORK" --mount="$OUTER_MOUNTS" slirp4netns --mtu 65520 --disable-host-loopback \
    --netns-type path /proc/self/fd/3 uplink 3</run/netns/hub &>"$machines/uplink.log" &
  wait_for 30 ip -n hub link set uplink up
  ip -n hub address add 10.0.2.100/24 dev uplink
  ip -n hub route replace default via 10.0.2.2
  echo 'nameserver 10.0.2.3' >"$machines/hub/etc/resolv.conf"
}

# check_out COMMIT [PROGRAMS]: clones the repository, or updates the clone.
check_out() {
  local commit git=(git -c safe.directory='*' -c advice.detachedHead=false)
  commit=$("${git[@]}" rev-parse "$1")
  [ -e "$clone" ] || quiet "${git[@]}" clone --no-hardlinks . "$clone"
  quiet "${git[@]}" -C "$clone" checkout --force "$commit"
  [ -z "${2-}" ] || replace_stage programs "$2" programs
  [ -z "${TRACKERS-}" ] || replace_stage static-programs "$TRACKERS" trackers
  on hub chown -R anna: /home/anna/resources
}

# replace_stage STAGE DIRECTORY NAME: the stage gets the directory as /NAME, and compiles nothing.
replace_stage() {
  # A name that .dockerignore lets in.
  local prebuilt=resources-prebuilt/$1
  rm -rf "${clone:?}/$prebuilt"
  mkdir -p "$clone/$prebuilt/$3"
  find "$2/" -mindepth 1 -maxdepth 1 -name 'resources*' ! -name '*.d' -exec cp -r {} "$clone/$prebuilt/$3" \;
  install -D -m 644 {,"$clone/$prebuilt"}/etc/ssl/certs/ca-certificates.crt
  sed -i -E "s,^FROM .* AS $1\$,FROM scratch AS $1\nCOPY $prebuilt /\n&-unused," "$clone/Dockerfile"
}

# anna COMMAND: runs a line of shell in the clone.
anna() { on hub runuser -u anna -- bash -o pipefail -c "cd ~/resources && $1"; }

# refused COMMAND…: like `quiet`, for a command that must fail.
refused() { ! "$@" >"$output" 2>&1 || fail "this succeeds: $*"; }

# expect PATTERN: the output of the last quiet or refused command has it.
expect() { printed "$1" || fail "this output lacks: $1"$'\n'"$(tail -n 30 "$output")"; }

printed_code() { printed_after 'Create the first admin.* with the code '; }

# code_blocks FILE LANGUAGE: their lines, in a page of the clone.
code_blocks() { sed -n "/^\`\`\`$2\$/,/^\`\`\`\$/{//!p}" "$clone/$1"; }

# documented FILE START: the first command in a code block of the file that starts so, without its remark.
documented() {
  local commands
  commands=$(code_blocks "$1" console | sed -z 's/ \\\n */ /g' | sed -nE 's/^\$ //; T; s/ {2,}[(#].*//; p')
  awk -v start="$2" 'index($0, start) == 1 { print; found = 1; exit } END { exit !found }' <<<"$commands" ||
    fail "$1 has no command that starts with: $2"
}

# follow FILE START: Anna runs that command.
follow() {
  local command
  command=$(documented "$@")
  step "$command"
  quiet anna "$command"
}

# Gives the API's checks a token, after the first admin exists.
make_token() { token=$(anna 'docker compose exec -T resources-web resources user token tests' 2>/dev/null); }

# A network namespace with a browser, and with a server that takes notifications as ntfy does. It logs each
# on one line, also a group of several alerts.
start_phone() {
  make_machine phone $phone_address
  # shellcheck disable=SC2016
  ip netns exec phone node -e 'require("http").createServer((request, response) => {
      process.stdout.write(`\n${request.headers.click} ${request.headers.title}: `);
      request.on("data", (text) => process.stdout.write(`${text}`.replaceAll("\n", " ")));
      request.on("end", () => response.end("{}"));
    }).listen(8080)' >"$notifications" &
}

# on_phone COMMAND…
on_phone() {
  # shellcheck disable=SC2016
  PASSWORD=$password SCREENSHOTS=$journals \
    ip netns exec phone sh -ec 'mount --bind "$0" /etc/hosts; exec "$@"' "$machines/hosts" "$@"
}

# phone ACTION URL [ARGUMENT]: see static/e2e/phone.mjs.
phone() { on_phone node static/e2e/phone.mjs "$@"; }

# on_hubs_screen ACTION [ARGUMENT]: like `phone`, for a browser on the hub itself.
on_hubs_screen() {
  PASSWORD=$password SCREENSHOTS=$journals ip netns exec hub node static/e2e/phone.mjs "$1" "$page/" "${@:2}"
}

phone_has() { cat "$notifications" && grep -q -- "$1" "$notifications"; }

# links_to URL UNIT: the notification about a failed unit has a link that begins so.
links_to() {
  fail_unit hub "$2"
  wait_for 180 phone_has "^$1.* $2.service failed on hub"
}

# add_host MACHINE URL [TAB]: pastes the dashboard's install command there, and leaves it in $install_command.
add_host() {
  install_command=$(phone add-host "$2" "${3:-Linux}")
  quiet on "$1" bash -o pipefail -c "$install_command"
}
