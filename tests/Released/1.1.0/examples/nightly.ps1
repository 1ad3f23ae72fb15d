#Requires -Modules ZabbixDR
<#
.SYNOPSIS
Takes the backups of a night, verifies each of them, and reports whether the deployment could be recovered.
.DESCRIPTION
For a scheduler of your own, in place of Install-DrSchedule. Set the jobs of the topology's section schedule to never.
The exit code is 0 if the deployment is ready, 10 if it is not, and 1 if a step has failed.
.EXAMPLE
pwsh -NonInteractive -File nightly.ps1 /etc/zabbixdr/zabbixdr.yaml /srv/share/readiness.html
#>
[CmdletBinding()]
param([string] $Topology = './zabbixdr.yaml', [string] $Report = './readiness.html')

$ErrorActionPreference = 'Stop'
$PSStyle.OutputRendering = 'PlainText'    # no colour codes in the log
Connect-DrDeployment $Topology

# A test returns its result, and leaves the decision to the script.
filter Stop-IfBad {
    $_
    if ($_.Status -notin 'Pass', 'Warn', 'Valid', 'Complete') { throw "A new backup is not usable: $($_.Status)." }
}

# The database: a full backup once a week. The drill restores the new set beside the service.
$hasRecentFull = Get-PgBackRestBackup -Type Full -Latest | Where-Object Age -lt (New-TimeSpan -Days 6 -Hours 12)
$backups = Invoke-PgBackRestBackup ($hasRecentFull ? 'Diff' : 'Full')
$backups
$backups | Test-PgBackRestRepository | Stop-IfBad
$backups | Select-Object -First 1 | Invoke-PgRestoreDrill -Immediate

# etcd, and the configuration files of all nodes.
Save-EtcdSnapshot | Test-EtcdSnapshot | Stop-IfBad
Backup-DrConfiguration | Test-DrConfigurationBackup | Stop-IfBad

# How far back a recovery can go, and the verdict.
Get-PgRecoveryWindow
$readiness = Test-DrReadiness -Summary
$readiness
($readiness | Export-DrReport $Report -Force).FullName
exit ($readiness.IsReady ? 0 : 10)
