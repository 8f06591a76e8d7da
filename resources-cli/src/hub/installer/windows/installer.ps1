# Installs or upgrades the tracker of Resources on Windows. The first line has this host's credentials, or a
# part of them: keep it secret. PowerShell copies scripts into an event log that all users can read, so the
# install command passes that line as data, in $resources.
#
# The script is one block, so one that arrives in part changes nothing.
& {
$service = @'
@SERVICE@
'@
. ([scriptblock]::Create($service))

if ("$resources" -notlike '# program=*') { $resources = Get-Content -LiteralPath $PSCommandPath -TotalCount 1 }
$fields = @{}
foreach ($field in $resources.Split(' ') -like '*=*') {
  $label, $value = $field -split '=', 2
  $fields[$label] = [Convert]::FromBase64String($value)
}
function Get-Field($label) { if ($fields[$label]) { [Text.Encoding]::UTF8.GetString($fields[$label]) } }

# Through the relay, the install command has set $key and $headers. A printed installer has no $hubUrl.
$hubUrl, $nonce, $pin, $via = (Get-Field hub_url), (Get-Field nonce), (Get-Field pin), (Get-Field via)
if ($pin -or -not $hubUrl) { $key, $headers = (Get-Field key), ("$(Get-Field headers)" -split "`n") }
$headers = @($headers | Where-Object { $_ })
$about = ''
$program, $next, $before = '', '.next', '.before' | ForEach-Object { Join-Path $directory "$name$_.exe" }
$command = "`"$program`" --service"

function Read-File($file) {
  $path = Join-Path $directory $file
  if (Test-Path $path) { [IO.File]::ReadAllText($path) }
}

# Without a text, the file is removed.
function Write-File($file, $text) {
  $path = Join-Path $directory $file
  if ($text) { [IO.File]::WriteAllText($path, $text) } else { [IO.File]::Delete($path) }
}

function Invoke-Tool($tool) {
  $output = & $tool @args
  if ($LASTEXITCODE) { throw "resources: $tool $args failed: $output" }
}

# Prints nothing if the program fails.
function Invoke-Tracker($path) {
  $ErrorActionPreference = 'Continue'
  try { $output = & $path @args } catch { Write-Warning "$_"; return }
  if (-not $LASTEXITCODE) { $output }
}

function Get-Version($path) { "$(Invoke-Tracker $path --version)".Split(' ')[-1] }

# Only this host and the hub have the key. So no proxy can derive the password, or respond for the hub.
function Get-Proof($purpose) {
  $hash = [Security.Cryptography.SHA256]::Create().ComputeHash([Text.Encoding]::UTF8.GetBytes("${key}:${purpose}:$nonce"))
  -join ($hash | ForEach-Object { $_.ToString('x2') })
}

# Returns $true if the hub consents, and otherwise its reason, 'wait' or nothing.
function Send-Step($step) {
  $ErrorActionPreference = 'Continue'
  # Headers are secrets, so they need a trusted certificate. The empty line takes a byte-order mark.
  $options = @(if ($pin) { '-k', '--noproxy', '*', '--pinnedpubkey', $pin } elseif (-not $headers) { '-k' })
  $response = @('') + $headers | curl.exe -fsS --max-time 110 -H '@-' @options "${hubUrl}?step=$(Get-Proof $step)$about"
  if ("$response" -ceq (Get-Proof "after-$step")) { return $true }
  "$response" -replace '[^ -~]' -replace '(?<=^.{200}).+'
}

function Request-Consent {
  $response = Send-Step ready
  if ($response -is [bool]) { return }
  if (-not $response) { $response = 'the hub does not respond; get a new command there' }
  throw "resources: $response"
}

# Unpacks the hub's tracker beside the installed one, and returns its version.
function Expand-Tracker {
  $packed = [IO.Compression.GZipStream]::new([IO.MemoryStream]::new($fields.program), [IO.Compression.CompressionMode]::Decompress)
  $file = [IO.File]::Create($next)
  try { $packed.CopyTo($file) } finally { $file.Dispose() }
  $version = Get-Version $next
  if (-not $version) { throw "resources: the hub's tracker does not run here; nothing was changed" }
  $version
}

# A running program can be renamed, but not replaced.
function Switch-Program($new, $old) {
  if (Test-Path $program) { Move-Item -Force $program $old }
  Move-Item $new $program
}

function Restart-Tracker {
  Stop-Tracker
  Start-Service $name -WarningAction SilentlyContinue
}

function Show-Log {
  $log = Join-Path $directory 'data/tracker.log'
  if (Test-Path $log) { Get-Content $log -Tail 3 -Encoding UTF8 | Write-Host }
}

function Write-Uninstaller {
  Write-File uninstall.ps1 "$service`nAssert-Administrator`nRemove-Tracker`n'resources: removed the tracker'`n"
}

@TASK@

Assert-Administrator
try { Invoke-Task } finally { Remove-Item $next, $before -ErrorAction SilentlyContinue }
}
