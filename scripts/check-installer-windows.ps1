# Installs, checks and removes the tracker on a disposable Windows host. As administrator, with an installer
# from print-installers.sh.
param([Parameter(Mandatory)] $Installer)
$ErrorActionPreference = 'Stop'
$name = 'resources-tracker'
$directory = "$env:ProgramFiles\$name"
$log = "$directory\data\tracker.log"

function Assert-That($fact, $condition) {
  foreach ($second in 1..60) {
    if (& $condition) { return "ok: $fact" }
    Start-Sleep 1
  }
  Get-Content $log -ErrorAction Ignore
  throw "failed: $fact"
}

function Get-Sampler { Get-CimInstance Win32_Process -Filter "Name='$name.exe' AND CommandLine LIKE '%--in-service%'" }

& $Installer
Assert-That 'it runs under its own account' {
  $users = (Get-Process $name -IncludeUserName -ErrorAction Ignore).UserName | Sort-Object -Unique
  "$users" -eq "NT SERVICE\$name" -and (Get-Sampler)
}
foreach ($file in 'tracker-broker-url', 'data', "$name.exe") {
  Assert-That "other users have no access to $file" {
    $users = (Get-Acl "$directory\$file").Access.IdentityReference.Value | Sort-Object -Unique
    "$users" -eq "BUILTIN\Administrators NT AUTHORITY\SYSTEM NT SERVICE\$name"
  }
}
Assert-That 'it spools samples with CPU usage' {
  Get-ChildItem "$directory\data\*.segment" | Get-Content | Select-String '"cpu_percentage":\d'
}

$killed = (Get-Sampler).ProcessId
Stop-Process -Force $killed
Assert-That 'Windows restarts it' { Get-Sampler | Where-Object ProcessId -ne $killed }
Assert-That 'it keeps its samples' { Select-String 'samples of an earlier run' $log }

# A second run replaces the running tracker. This is how the install command runs the script.
& { $resources, $s = Get-Content $Installer; Invoke-Expression ($s -join "`n") }
Stop-Service $name
Assert-That 'it stops cleanly' {
  (Get-CimInstance Win32_Service -Filter "Name='$name'").ExitCode -eq 0 -and (Select-String 'stopping with the service' $log)
}

Start-Service $name
powershell -ExecutionPolicy Bypass -File "$directory\uninstall.ps1"
Assert-That 'it is removed' { -not ((Test-Path $directory) -or (Get-Service $name -ErrorAction Ignore) -or (Get-Sampler)) }
