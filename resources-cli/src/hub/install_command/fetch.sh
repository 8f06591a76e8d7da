# Fetches the installer through the hub's relay, checks that it is the hub's, and prints it for a shell
# of root. It runs before sudo, which would drop the proxy. The line gives $key and $name.
set -u

refuse() {
  echo "resources: $*" >&2
  echo 'exit 1'
  exit 0
}

command -v sha256sum >/dev/null || sha256sum() { shasum -a 256; }

derive() {
  printf %s "$key:$1:$2" | sha256sum | cut -c 1-64
}

# pass NAME VALUE: sets a variable for the installer, whatever characters it has.
pass() {
  printf '%s=$(echo %s | base64 -d)\n' "$1" "$(printf %s "$2" | base64 | tr -d '\n')"
}

file=$(mktemp) || refuse 'cannot make a temporary file'
trap 'rm -f "$file"' EXIT
machine=$name/$(uname -m)-$(getconf LONG_BIT 2>/dev/null)${runner:+/$runner}
proof=$(derive get "$machine")
# An old curl cannot read headers from its input.
printf %b "${headers:-}" | curl -fsS@INSECURE@ ${headers:+-H @-} -o "$file" "@URL@?get=$proof/$machine" ||
  refuse 'cannot fetch the installer; run the command again'
sum=$(tail -n +2 "$file" | sha256sum | cut -c 1-64)
[ "$(head -n 1 "$file")" = "$(derive script "$proof$sum")" ] ||
  refuse 'the installer does not match this install command: the command is old or incomplete, or a proxy changed the response'

pass key "$key"
pass headers "${headers:-}"
pass https_proxy "${https_proxy:-${HTTPS_PROXY:-}}"
pass no_proxy "${no_proxy:-${NO_PROXY:-}}"
echo 'unset HTTPS_PROXY NO_PROXY; export https_proxy no_proxy'
tail -n +2 "$file"
exit 0
