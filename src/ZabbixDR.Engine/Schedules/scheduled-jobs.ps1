# The scheduled jobs of ZabbixDR that need the module. Install-DrSchedule wrote this file, and replaces it.
param([Parameter(Mandatory)] [string] $Job)

$run = ConvertFrom-Json '@run@'
$ErrorActionPreference = 'Stop'
$PSStyle.OutputRendering = 'PlainText'
try {
    Import-Module $run.Module
    $null = Connect-DrDeployment $run.Topology
    switch ($Job) {
        etcd-snapshot { Save-EtcdSnapshot }
        configuration { Backup-DrConfiguration }
        restore-drill { Invoke-PgRestoreDrill }
        readiness {
            Publish-DrReadiness -ErrorAction Continue
            $bad = @((Test-DrReadiness -Summary).Findings | Where-Object Status -in Fail, Error)
            foreach ($check in $bad) { "$($check.Id) $($check.Node): $($check.Finding)" }
            if ($bad) { throw "$($bad.Count) checks do not pass: $(($bad.Id | Select-Object -Unique) -join ', ')" }
        }
        default { throw "there is no job $Job" }
    }
}
catch {
    "ERROR: $_"
    exit 1
}
