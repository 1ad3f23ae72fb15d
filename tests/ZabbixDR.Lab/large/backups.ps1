# Sets up the backups of a lab, keeps some sets, and makes one run. The database is still small, so that is quick.
$ErrorActionPreference = 'Stop'
$ConfirmPreference = 'None'
$null = Initialize-DrDeployment -WarningAction Ignore
foreach ($number in 1..[int] $env:KEPT_SETS) {
    $null = Invoke-PgBackRestBackup Full -KeepUntil (Get-Date).AddYears(1) -KeepReason "Month $number"
}

$null = Restore-PgPointInTime -Latest -WarningAction Ignore
