# An installer never has targets.
checks=$folder/checks.toml
# The folder of a checker in a container. In /run it would lose its owner at each boot.
container_checker=/var/lib/resources/checker

# write_checks GROUP: an example, which has the right mode before anybody writes a secret into it.
write_checks() {
  [ ! -e "$checks" ] && [ ! -L "$checks" ] || return 0
  write 640 "$checks" <<'END' && chgrp "$1" "$checks"
@CHECKS@
END
}

remove_checker_container() {
  [ -d $container_checker ] || return 0
  docker rm --force resources-checker >/dev/null 2>&1 || true
}

# Without --checker, a checker of an earlier installer goes on.
set_up_checker() {
  if [ -n "$hub_checker" ]; then
    install_checker || return
    echo "resources: started the checker; write its checks into $checks"
  elif [ -e /usr/local/bin/resources-checker ] || [ -d $container_checker ]; then
    echo 'resources: the checker stays as it is; the command of `resources host upgrade` upgrades it'
  fi
}

