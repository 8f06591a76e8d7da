# Runs the programs in containers. The image is built on this host, so no registry has to be reachable.

spool=/var/lib/resources/tracker
textfile=/var/lib/resources-textfile
next_image=resources-tracker-next

has_container() { docker container inspect "$1" >/dev/null 2>&1; }

# Builds $next_image, and tests its programs.
stage_image() {
  root=$(mktemp -d)
  chmod 755 "$root"
  mkdir -p "$root$bin"
  set -- resources-tracker ${hub_inspector:+resources-inspector} ${hub_checker:+resources-checker}
  for name; do
    program "$name" | write 755 "$root$bin/$name"
  done
  [ -z "$hub_libraries" ] || libraries | tar -x -C "$root"
  tar -c -C "$root" . | docker import --change "ENTRYPOINT [\"$bin/resources-tracker\"]" \
    --change 'ENV RESOURCES_SEND_EVERY=auto' - $next_image >/dev/null
  rm -rf "$root"
  for name; do
    [ -z "$(try_in_image "$name" --version)" ] || continue
    docker rmi $next_image >/dev/null
    fail "the hub's $name does not run here"
  done
}

# try_in_image NAME OPTION
try_in_image() {
  docker run --rm --network none --env RESOURCES_HOST="$host" --entrypoint "$bin/$1" $next_image "$2"
}

# A container keeps the image that it was made from.
use_image() { docker tag $next_image resources-tracker && docker rmi $next_image >/dev/null; }

# Prints this host's file of CA certificates, if it has one. The image has none of its own.
authorities() {
  for bundle in /etc/ssl/certs/ca-certificates.crt /etc/pki/tls/certs/ca-bundle.crt \
    /etc/ssl/ca-bundle.pem; do
    [ -e "$bundle" ] || continue
    readlink -f "$bundle"
    break
  done
}

# The options of a container that uses the relay.
relay_options() {
  grep -q '[?&]via=' "$folder/tracker-broker-url" || return 0
  [ ! -e "$folder/proxy.env" ] || echo "--env-file $folder/proxy.env"
  bundle=$(authorities)
  [ -z "$bundle" ] || echo "--env SSL_CERT_FILE=/host$bundle"
}

# run_tracker USER RESULTS: RESULTS is the directory of the checker's results.
run_tracker() {
  # Docker's AppArmor profile would block the tracker's access to D-Bus, which reports failed services.
  # shellcheck disable=SC2046 # Several options.
  docker run --detach --name resources-tracker --restart unless-stopped --user "$1" \
    --network host --uts host --pid host --volume /:/host:ro --volume "$folder:$folder:ro" \
    --volume "$spool:$spool" --volume "$textfile:$textfile:ro" --read-only --tmpfs /tmp \
    --cap-drop ALL --security-opt no-new-privileges --security-opt apparmor=unconfined \
    --env-file "$folder/tracker.env" \
    --env RESOURCES_HOST="$host" --env RESOURCES_HOST_ROOT=/host \
    --env RESOURCES_INSPECTOR_DIR="$inspector_lists" --env RESOURCES_CHECKER_DIR="/host$2" \
    --env RESOURCES_BROKER_URL_FILE="$folder/tracker-broker-url" \
    --env RESOURCES_BROKER_CA_FILE="$folder/hub-ca.pem" --env RESOURCES_SPOOL_DIR="$spool" \
    $(relay_options) resources-tracker >/dev/null
}

# run_checker USER
run_checker() {
  bundle=$(authorities)
  # Mount the whole directory, as a container does not see a single file that an editor has replaced.
  docker run --detach --name resources-checker --restart unless-stopped --user "$1" \
    --network host --volume "$folder:$folder:ro" --volume "$container_checker:$container_checker" \
    --read-only --cap-drop ALL --security-opt no-new-privileges --ulimit nofile=16384 \
    --env-file "$folder/checker.env" --env RESOURCES_CHECKER_DIR="$container_checker/results" \
    --env STATE_DIRECTORY="$container_checker/state" \
    ${bundle:+--volume "$bundle:/authorities.pem:ro" --env SSL_CERT_FILE=/authorities.pem} \
    --entrypoint "$bin/resources-checker" resources-tracker >/dev/null
}

# run_inspector GROUP: GROUP is the tracker's group. The inspector only queries Docker, as the image has no
# smartctl, zpool or nvidia-smi.
run_inspector() {
  # Without capabilities, the inspector could not create this in another user's directory.
  mkdir -p "$inspector_lists"
  if has_failure_logs; then
    set -- --group-add "$1" --env RESOURCES_FAILURE_LOGS=true --env RESOURCES_FAILURE_LOGS_GROUP="$1"
  else
    set --
  fi
  # As PID 1 the inspector would ignore SIGTERM. SELinux would block its access to Docker's socket.
  docker run --detach --name resources-inspector --restart unless-stopped --network none \
    --volume /var/run/docker.sock:/run/docker.sock:ro --volume "$textfile:$textfile" \
    --volume "$inspector_state:$inspector_state" --read-only --cap-drop ALL --stop-signal KILL \
    --security-opt no-new-privileges --security-opt label=disable \
    --env RESOURCES_INSPECTOR_STATE_DIR="$inspector_state" \
    --env RESOURCES_INSPECTOR_EXCLUDE=gpu,journal,smart,zpool "$@" \
    --entrypoint "$bin/resources-inspector" resources-tracker >/dev/null
}

# set_aside NAME: stops a container, and keeps it for `bring_back`.
set_aside() {
  docker rm --force "$1-before" >/dev/null 2>&1 || true
  docker rename "$1" "$1-before" && docker stop "$1-before" >/dev/null
}

bring_back() { docker rename "$1-before" "$1" && docker start "$1" >/dev/null; }
