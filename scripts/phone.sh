# shellcheck shell=bash disable=SC2154
# A phone for the tests of the packages, for scripts that source this after hub.sh.

# A phone is an ntfy server on the hub's loopback, which logs what it is sent.
phone_has() { grep -- "$1" "$machines/$hub/var/log/nginx/phone"; }
start_phone() {
  apt_install "$hub" nginx-light
  cat >"$machines/$hub/etc/nginx/conf.d/phone.conf" <<'END'
log_format phone escape=none '$http_authorization $http_click $request_body';
server {
    listen 127.0.0.1:8080;
    # nginx reads a body only to pass it on.
    location / { access_log /var/log/nginx/phone phone; proxy_pass http://127.0.0.1:8080/ok; }
    location /ok { return 200 '{}'; }
}
END
  quiet on "$hub" systemctl restart nginx
}
