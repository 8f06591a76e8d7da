# The hub replaces this host's credentials only after the step `ready`, and keeps them only after `started`.

function Register-Tracker {
  $account = "NT SERVICE\$name"
  if (-not (Get-Tracker)) {
    New-Service $name -BinaryPathName $command -DisplayName 'Resources tracker' -StartupType Manual | Out-Null
  }
  Invoke-Tool sc.exe config $name obj= $account start= auto
  # A service would otherwise have the privilege to impersonate other users.
  Invoke-Tool sc.exe privs $name SeChangeNotifyPrivilege
  Invoke-Tool sc.exe failure $name reset= 3600 actions= restart/5000/restart/5000/restart/30000
  Invoke-Tool sc.exe failureflag $name 1
  Set-CounterAccess Add
  $data, $null = 'data', 'textfile' | ForEach-Object { [IO.Directory]::CreateDirectory((Join-Path $directory $_)).FullName }
  Invoke-Tool icacls.exe $directory /grant:r "${account}:(OI)(CI)RX"
  Invoke-Tool icacls.exe $data /grant:r "${account}:(OI)(CI)M"
}

function Get-Settings($hostName) {
  $settings = @{
    'tracker-broker-url' = (Get-Field broker_url).Replace('@PASSWORD@', (Get-Proof password))
    'hub-ca.pem' = Get-Field authority
    'hub.env' = "RESOURCES_HOST=$hostName`r`nRESOURCES_BROKER_CA_FILE=hub-ca.pem`r`n"
    'relay-headers' = $headers -join "`r`n"
  }
  if ($via -and $env:HTTPS_PROXY) {
    if ($env:HTTPS_PROXY -match '^(?!http://).*://') {
      throw 'resources: the tracker needs a proxy that speaks plain HTTP; write HTTPS_PROXY=http://proxy:3128'
    }
    $settings['proxy.env'] = "HTTPS_PROXY=$env:HTTPS_PROXY`r`nNO_PROXY=$env:NO_PROXY`r`n"
  } elseif (-not $via -or $hubUrl) {
    $settings['proxy.env'] = ''
  }
  $settings
}

function Wait-Live($hostName) {
  $errors = 0
  # The hub responds within 20 s, and gives up after 2 minutes.
  foreach ($attempt in 1..12) {
    $response = Send-Step started
    if ($response -is [bool]) { return }
    if ($response -eq 'wait') { continue }
    if (++$errors -ge 3) { break }
    Start-Sleep 1
  }
  throw "resources: the hub did not report $hostName as live; its dashboard or terminal says why"
}

function Invoke-Task {
  $hostName, $former = (Get-Field host), (Get-Tracker)
  if ($former -and $former.PathName -ne $command) {
    throw "resources: the service $name runs another program; remove it with: sc.exe delete $name"
  }
  $settings, $saved = (Get-Settings $hostName), @{}
  foreach ($file in $settings.Keys) { $saved[$file] = Read-File $file }
  # Windows downloads a root certificate only when its own TLS first needs it, and the tracker only reads them.
  if ($via) { try { $null = curl.exe --silent --head --max-time 10 $via } catch {} }
  $isNew, $hasAsked, $hasBegun, $isDone = (-not (Test-Path $directory)), $false, $false, $false
  try {
    [void][IO.Directory]::CreateDirectory($directory)
    # Only SYSTEM and Administrators, whose names depend on the language.
    Invoke-Tool icacls.exe $directory /inheritance:r /grant:r '*S-1-5-18:(OI)(CI)F' '*S-1-5-32-544:(OI)(CI)F'
    Remove-Item $before -ErrorAction SilentlyContinue
    Expand-Tracker | Out-Null
    Write-Uninstaller
    Register-Tracker
    if ($hubUrl) { $hasAsked = $true; Request-Consent }
    $hasBegun = $true
    foreach ($file in $settings.Keys) { Write-File $file $settings[$file] }
    Switch-Program $next $before
    Restart-Tracker
    Write-Host "resources: started the tracker of $hostName"
    if ($hubUrl) { Wait-Live $hostName; Write-Host "resources: $hostName is live" }
    $isDone = $true
  } finally {
    # Unlike `catch`, this also runs after Ctrl-C.
    if (-not $isDone) {
      if ($hasAsked) { $null = Send-Step failed }
      if ($hasBegun) { Show-Log }
      if ($isNew) {
        Remove-Tracker
      } elseif (-not $former) {
        # The administrator has made the directory, for tracker.env.
        Remove-TrackerService
        foreach ($file in $saved.Keys) { Write-File $file $saved[$file] }
      } elseif ($hasBegun) {
        foreach ($file in $saved.Keys) { Write-File $file $saved[$file] }
        if (Test-Path $before) { Switch-Program $before $next }
        Restart-Tracker
        Write-Host 'resources: the tracker runs with its previous credentials'
      }
    }
  }
}
