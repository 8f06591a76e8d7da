# The tracker's service. An installer also saves this as the uninstaller.
$ErrorActionPreference = 'Stop'
$name = 'resources-tracker'
# Only administrators can create a directory here, unlike in ProgramData.
$directory = Join-Path $env:ProgramFiles $name

function Assert-Administrator {
  if (-not [Environment]::Is64BitProcess) { throw 'resources: the tracker needs a 64-bit Windows and PowerShell' }
  fltmc.exe | Out-Null
  if ($LASTEXITCODE) { throw 'resources: this needs an administrator; open PowerShell with "Run as administrator"' }
}

function Get-Tracker { Get-CimInstance Win32_Service -Filter "Name='$name'" }

# Waits for the process, which first stores its samples.
function Stop-Tracker {
  $id = (Get-Tracker).ProcessId
  if (-not $id) { return }
  sc.exe stop $name | Out-Null
  Wait-Process -Id $id -Timeout 30 -ErrorAction SilentlyContinue
  if ((Get-Tracker).ProcessId -eq $id) { taskkill.exe /f /t /pid $id | Out-Null }
}

# The group Performance Monitor Users may read the CPU counters. A domain controller has no local groups.
function Set-CounterAccess($verb) {
  try {
    & "$verb-LocalGroupMember" -SID S-1-5-32-558 -Member "NT SERVICE\$name" -ErrorAction Stop
  } catch {
    if ($verb -eq 'Add' -and $_.CategoryInfo.Reason -ne 'MemberExistsException') {
      Write-Warning "resources: if CPU usage is unknown, add NT SERVICE\$name to the group Performance Monitor Users"
    }
  }
}

function Remove-TrackerService {
  if (Get-Tracker) {
    Stop-Tracker
    Set-CounterAccess Remove
    sc.exe delete $name | Out-Null
  }
}

function Remove-Tracker {
  Remove-TrackerService
  [Environment]::CurrentDirectory = $env:ProgramFiles
  # Remove-Item would follow a junction that the service has put into its data.
  if (Test-Path $directory) { [IO.Directory]::Delete($directory, $true) }
}
