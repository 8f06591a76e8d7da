//! The install command for Windows PowerShell 5.1.

use super::insecure;
use super::key::checksum;
use crate::hub::installer::Relay;
use crate::hub::installer::windows::quoted;

const FETCH: &str = include_str!("fetch.ps1");

/// The query that asks the relay for [`fetch_script`].
pub(super) const START: &str = "start=windows";

/// `url` ends with the key. A curl that is too old to check a pin on Windows refuses the first option.
pub(super) fn direct(url: &str, pin: &str) -> String {
    format!(
        "& {{ $resources, $s = curl.exe --no-progress-meter -k --noproxy '*' --pinnedpubkey '{pin}' \
         \"{url}/$(hostname)/amd64/windows\"; \
         if ($LASTEXITCODE) {{ throw 'resources: cannot fetch the script' }}; iex ($s -join \"`n\") }}"
    )
}

/// Headers go through curl's input, as PowerShell would drop the quotes in an argument. It may put a
/// byte-order mark before the first line, so that line is empty.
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
