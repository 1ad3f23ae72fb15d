#Requires -Modules ZabbixDR
<#
.SYNOPSIS
Finds the transaction that deleted something, and brings that back. Zabbix keeps running, and later changes stay.
.DESCRIPTION
It lists the transactions that match, and takes the last one, or that of -Xid. The restore shows its plan, and asks.
To undo everything since that transaction instead, pipe it to Restore-PgPointInTime -Exclusive.
.EXAMPLE
./deleted-data.ps1 -Name web01
A host, a template, an item or another object that was deleted in Zabbix within the last day.
.EXAMPLE
./deleted-data.ps1 -Table history_text -After 2h
A table that was dropped within the last two hours. For one that still exists, add -NewName.
#>
[CmdletBinding(SupportsShouldProcess, DefaultParameterSetName = 'Name')]
param(
    [Parameter(Mandatory, ParameterSetName = 'Name')] [string] $Name,
    [Parameter(Mandatory, ParameterSetName = 'Table')] [string] $Table,
    [Parameter(ParameterSetName = 'Table')] [string] $NewName,
    [string] $After = '1d',
    [uint] $Xid,
    [string] $Topology = './zabbixdr.yaml'
)

$ErrorActionPreference = 'Stop'
Connect-DrDeployment $Topology

# -ArchiveWal makes the last minute visible too. A dropped table may have no name any more, so every drop matches.
$search = @{ After = $After; ExcludeHousekeeping = $true; ArchiveWal = $true }
$found = if ($Name) { Find-PgRecoveryTarget @search -Name $Name }
elseif ($NewName) { Find-PgRecoveryTarget @search -Table $Table }
else { Find-PgRecoveryTarget @search | Where-Object IsDestructive }
$found

$mistake = $found | Where-Object { -not $Xid -or $_.Xid -eq $Xid } | Select-Object -Last 1
if (-not $mistake) { throw 'No transaction matches. Check the name, or give an earlier -After.' }

# The point just before the mistake. If no backup reaches it, the restore refuses and says why.
$before = $mistake | Test-PgRecoveryTarget -Exclusive
$before

if ($Table) {
    $rename = $NewName ? @{ NewName = $NewName } : @{}
    $before | Restore-PgTable $Table @rename
}
else {
    $mistake | Undo-ZabbixChange
}
