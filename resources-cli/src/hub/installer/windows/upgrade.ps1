# Replaces the tracker, and puts it back unless the new one keeps running and the hub gets its sample. It
# changes no credentials, settings or spool.

function Wait-Upgraded {
  $id, $clock, $isLive = (Get-Tracker).ProcessId, [Diagnostics.Stopwatch]::StartNew(), $false
  do {
    Start-Sleep 1
    if (-not $id -or (Get-Tracker).ProcessId -ne $id) { throw 'resources: the new tracker does not keep running' }
    $isLive = $isLive -or (Send-Step started) -is [bool]
    if (-not $isLive -and $clock.Elapsed.TotalSeconds -gt 120) { throw 'resources: the hub got no sample from the new tracker' }
  } until ($isLive -and $clock.Elapsed.TotalSeconds -ge 5)
}

function Invoke-Task {
  if ((Get-Tracker).PathName -ne $command -or "$(Read-File hub.env)" -notmatch '(?m)^RESOURCES_HOST=(\S+)') {
    throw 'resources: no install command has put a tracker on this host; add the host, or replace its program by hand'
  }
  $hostName = $Matches[1]
  $ours, $theirs = "$(Read-File hub-ca.pem)", (Get-Field authority) -replace '(?s)END CERT.*'
  if ($ours -cne $theirs) { throw "resources: $hostName belongs to another hub; get the upgrade command there" }
  Remove-Item $before -ErrorAction SilentlyContinue
  $version, $installed = (Expand-Tracker), (Get-Version $program)
  if (-not (Invoke-Tracker $next --once --host $hostName)) {
    throw 'resources: the new tracker cannot sample this host; nothing was changed'
  }
  if ($installed -and [version]($version -replace '-.*') -lt [version]($installed -replace '-.*')) {
    throw "resources: this tracker has $installed, and the hub only $version; upgrade the hub first"
  }
  $nonce = "$hostName/$version/$([guid]::NewGuid())"
  $about = "/$nonce"
  Request-Consent
  $isDone = $false
  try {
    Switch-Program $next $before
    Restart-Tracker
    Wait-Upgraded
    $isDone = $true
  } finally {
    # Unlike `catch`, this also runs after Ctrl-C.
    if (-not $isDone -and (Test-Path $before)) {
      Show-Log
      Switch-Program $before $next
      Restart-Tracker
      Write-Host "resources: rolled back to $installed"
    }
  }
  Write-Uninstaller
  Write-Host "resources: upgraded $hostName from $installed to $version"
}
