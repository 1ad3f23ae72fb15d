# The scheduled jobs of ZabbixDR that need the module. Install-DrSchedule wrote this file, and replaces it.
param([Parameter(Mandatory)] [string] $Job)

$run = ConvertFrom-Json '@run@'
$ErrorActionPreference = 'Stop'
$PSStyle.OutputRendering = 'PlainText'
try {
    Import-Module $run.Module
    $null = Connect-DrDeployment $run.Topology
    switch ($Job) {
        is-healthy { if (-not (Get-DrScenario).IsHealthy) { exit 1 } }
        etcd-snapshot { Save-EtcdSnapshot }
        configuration { Backup-DrConfiguration }
        restore-drill {
            Invoke-PgRestoreDrill
            Invoke-PgRestoreDrill -Latest -Skip Amcheck, Checksums -StartZabbix:([bool] (Get-DrTopology).Zabbix.StartInDrill)

            # The check recovery.kept-drill reports a kept backup that fails. One that cannot be drilled fails this job.
            try { Invoke-PgRestoreDrill -NextKeptSet }
            catch {
                if ($_.FullyQualifiedErrorId -notlike 'RestoreDrillFailed*') { throw }
                "WARNING: $_"
            }
        }
        readiness {
            $summary = Test-DrReadiness -Summary
            $bad = @($summary.Findings | Where-Object Status -in Fail, Error)
            foreach ($check in $bad) { "$($check.Id) $($check.Node): $($check.Finding)" }
            $told = @($summary | Send-DrMetric -AllReceivers -ErrorAction Continue 2>&1)
            $faults = @($told | Where-Object { $_ -is [Management.Automation.ErrorRecord] })
            $receivers = @($told | Where-Object { $_ -is [ZabbixDR.DrMetricDelivery] })
            "$($summary.Verdict). Told: $(if ($receivers) { $receivers.Receiver -join ', ' } else { 'nobody' })."
            try { Publish-DrReadiness -ErrorAction Continue } catch { $faults += $_ }

            $verdict = "$($summary.Verdict): $(($bad.Id | Select-Object -Unique) -join ', ')."
            if ($faults) { throw $summary.IsReady ? "$faults" : "$faults $verdict" }

            # The check schedule.readiness tells by this exit code that the job itself has worked.
            if (-not $summary.IsReady) {
                "ERROR: $verdict"
                exit 10
            }
        }
        default { throw "there is no job $Job" }
    }
}
catch {
    "ERROR: $_"
    exit 1
}
