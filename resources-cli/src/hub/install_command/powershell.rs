//! Builds the install command for Windows PowerShell 5.1.

use super::insecure;
use super::key::checksum;
use crate::hub::installer::Relay;
use crate::hub::installer::windows::quoted;

const FETCH: &str = include_str!("fetch.ps1");

/// The query string that requests [`fetch_script`] through the relay.
pub(super) const START: &str = "start=windows";

/// The command for a direct connection to `url`, which ends with the install command's secret key.
///
/// Old versions of curl on Windows do not verify the pinned TLS key. They also fail on the option
/// `--no-progress-meter`, so that option ensures that the script is never fetched unverified.
pub(super) fn direct(url: &str, pin: &str) -> String {
    format!(
        "& {{ $resources, $s = curl.exe --no-progress-meter -k --noproxy '*' --pinnedpubkey '{pin}' \
         \"{url}/$(hostname)/amd64/windows\"; \
         if ($LASTEXITCODE) {{ throw 'resources: cannot fetch the script' }}; iex ($s -join \"`n\") }}"
    )
}

/// The command for a host that connects through the web server's relay. Headers are passed on
/// curl's standard input, because PowerShell would drop the quotes in an argument. The first input
/// line is empty, as PowerShell may prefix it with a byte-order mark.
pub(super) fn relayed(relay: &Relay, key: &str) -> String {
    let headers: String = relay.headers.iter().map(|line| format!(", {}", quoted(line))).collect();
    format!(
        "& {{ $key = '{key}'; $headers = ''{headers}; $f = New-TemporaryFile; \
         $headers | curl.exe -fsS{} -H '@-' -o $f.FullName '{}?{START}'; \
         $s = Get-Content -Raw $f; $sum = (Get-FileHash $f).Hash; $f.Delete(); \
         if ($sum -ne '{}') {{ throw 'resources: the hub no longer waits, or a proxy changed its \
         response' }}; iex $s }}",
        insecure(relay),
        relay.url(),
        checksum(&fetch_script(relay))
    )
}

pub(super) fn fetch_script(relay: &Relay) -> String {
    FETCH.replace("@INSECURE@", insecure(relay)).replace("@URL@", &relay.url())
}
