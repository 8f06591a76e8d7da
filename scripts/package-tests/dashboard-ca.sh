#!/usr/bin/env bash
# The CA for browsers serves the relay and ping URLs, survives a move, and is replaced for a new address.
set -euo pipefail
. scripts/machines.sh
. scripts/hub.sh

page=https://$hub_name:8888

# The checks of the API trust what web-01 has downloaded.
trust_download() {
  cp "$machines/web-01/root/downloaded.pem" "$machines/$hub/root/"
  echo 'cacert = downloaded.pem' >"$machines/$hub/root/.curlrc"
}

boot hub 192.0.2.1
boot web-01 192.0.2.2
resolve $hub_name 192.0.2.1
install_hub "$PACKAGES"
quiet on hub resources setup --address $hub_name --admin anna --certificate hub --relay <<<"$password"
download_ca web-01 "$page" "$(printed_after 'SHA-256 ')"
trust_download
make_token
[ "$(on hub grep -rl 'PRIVATE KEY' /etc/resources/tls | sort | xargs)" = \
  "$(echo /etc/resources/tls/{authority-key,broker/key,page/key}.pem)" ] ||
  fail 'the hub has stored another key, such as that of the CA for browsers'

step 'the relay, and a ping URL'
paste_line web-01 add web-01 --via "$page"
wait_until_live web-01
echo "$job" >>"$machines/hub/etc/resources/rules.toml"
wait_for 60 pings web-01 "$page"

step 'moving the hub'
quiet on hub timeout 300 resources backup --move last.backup
mv "$machines/hub/root/last.backup" "$machines/"
destroy hub
hub=successor
boot $hub 192.0.2.4
install_hub "$PACKAGES"
mv "$machines/last.backup" "$machines/$hub/root/"
quiet on $hub resources restore last.backup
resolve $hub_name 192.0.2.4
trust_download
wait_for_all_samples web-01 1
wait_for 60 pings web-01 "$page"

step 'a new address'
quiet on $hub resources setup --address 192.0.2.4 </dev/null
printed 'must trust a new CA certificate' || fail 'the setup does not say that devices need a new certificate'
fingerprint=$(printed_after 'SHA-256 ')
! pings web-01 https://192.0.2.4:8888 2>/dev/null || fail 'the former CA vouches for the new address'
download_ca web-01 "$page" "$fingerprint"
quiet pings web-01 https://192.0.2.4:8888
trust_download
wait_for_all_samples web-01 1
