# Uses the module in the oldest PowerShell that its manifest names, against a lab that has a backup.
param([Parameter(Mandatory)] [string] $Manifest, [Parameter(Mandatory)] [string] $Topology)

$ErrorActionPreference = 'Stop'

function Confirm-That([string] $What, [scriptblock] $Test) {
    if (-not (& $Test)) { throw "Not true in PowerShell $($PSVersionTable.PSVersion): $What." }
    "ok: $What"
}

$module = Import-Module $Manifest -PassThru
Confirm-That "PowerShell $($PSVersionTable.PSVersion) on .NET $([Environment]::Version) is the declared minimum" {
    $PSVersionTable.PSVersion.ToString() -like "$($module.PowerShellVersion).*" -and [Environment]::Version.Major -eq 8
}
Confirm-That 'each cmdlet of the manifest has its parameters and its help' {
    $listed = (Import-PowerShellDataFile $Manifest).CmdletsToExport
    @($listed | Where-Object { (Get-Command $_).Parameters.Count -and (Get-Help $_).examples }).Count -eq $listed.Count
}
Confirm-That 'a topology is read, shown and exported' {
    $read = Get-DrTopology $Topology
    ($read | Out-String) -match 'Sites +: A, B' -and ($read.Nodes | ConvertTo-Csv) -match '"Postgres'
}
Confirm-That 'each type of each library loads' {
    $context = [Runtime.Loader.AssemblyLoadContext]::All | Where-Object Name -eq ZabbixDR
    Get-ChildItem (Join-Path $module.ModuleBase deps) -Filter *.dll |
        ForEach-Object { $context.LoadFromAssemblyPath($_.FullName).GetTypes().Count }
}

$null = Connect-DrDeployment $Topology
Confirm-That 'SSH reaches each node' { "$((Get-DrNode).State | Select-Object -Unique)" -eq 'Reachable' }
Confirm-That 'etcd answers' { @(Get-EtcdMember).Count -eq 3 }
Confirm-That 'Patroni answers' { (Get-PatroniCluster).Leader }
Confirm-That 'PostgreSQL answers' { @(Get-ZabbixHaNode).Count -eq 2 }
Confirm-That 'pgBackRest has a backup' { (Get-PgBackRestBackup -Last 1 | Out-String) -match '\d{8}-\d{6}F' }
