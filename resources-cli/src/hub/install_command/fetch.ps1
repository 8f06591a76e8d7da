# Fetches the installer through the hub's relay, checks that it is the hub's, and runs it. The install
# command gives $key and $headers.
function Get-Sum($text) {
  $hash = [Security.Cryptography.SHA256]::Create().ComputeHash([Text.Encoding]::UTF8.GetBytes($text))
  -join ($hash | ForEach-Object { $_.ToString('x2') })
}

$machine = "$(hostname)/amd64/windows"
$proof = Get-Sum "${key}:get:$machine"
$signature, $resources, $lines = $headers | curl.exe -fsS@INSECURE@ -H '@-' "@URL@?get=$proof/$machine"
if ($LASTEXITCODE) { throw 'resources: cannot fetch the installer; run the command again' }
$script = $lines -join "`n"
$sum = Get-Sum "$resources`n$script`n"
if ("$signature" -cne (Get-Sum "${key}:script:$proof$sum")) {
  throw 'resources: the installer does not match this install command: the command is old or incomplete, or a proxy changed the response'
}
Invoke-Expression $script
