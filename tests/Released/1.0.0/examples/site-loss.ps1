#Requires -Modules ZabbixDR
<#
.SYNOPSIS
Continues the service at the site that is left, and takes new backups there.
.DESCRIPTION
First cut the power or the network of the lost site's hosts, and keep it cut: -Fenced says that you did.
The failover shows its plan and asks. If it is interrupted, continue it with Resume-DrRun.
.EXAMPLE
./site-loss.ps1 -To B -Fenced A -WhatIf
#>
[CmdletBinding(SupportsShouldProcess)]
param(
    [Parameter(Mandatory)] [string] $To,
    [Parameter(Mandatory)] [string[]] $Fenced,
    [string] $Topology = './zabbixdr.yaml'
)

$ErrorActionPreference = 'Stop'
Connect-DrDeployment $Topology

# What has happened, and what a failover would lose.
Get-DrScenario

# After a no, and with -WhatIf, there is no run.
$run = Invoke-DrFailover -To $To -Fenced $Fenced
$run
if (-not $run) { return }

# The service runs again. Errors about the lost nodes must not stop the rest.
$ErrorActionPreference = 'Continue'
Get-DrNode | Where-Object Site -eq $To | Where-Object Roles -contains Postgres | Get-PatroniMember
Get-ZabbixHaNode

# One site now has the only copy. Snapshots from before the failover have the lost members of etcd.
Invoke-PgBackRestBackup Full | Test-PgRecoveryTarget
Save-EtcdSnapshot | Test-EtcdSnapshot

# What is left to do: it names the command that rebuilds the lost site.
Get-DrScenario
