<#
.SYNOPSIS
Tests with Pester 5 or 6 whether the deployment could be recovered now.

.DESCRIPTION
Each check of Test-DrReadiness is one test for each node. Its tags are Readiness, the id of the check, and the part of
the id before the dot. Fail and Error fail the test. Warn makes it inconclusive. An accepted finding is skipped.
If the checks cannot run, or none applies, one test fails with the reason.

Thresholds, accepted findings and the warnings that count as Fail come from the section readiness of the topology file.
So the gate is red exactly when Test-DrReadiness -Quiet returns $false.

.PARAMETER Topology
Path of the topology file. Default: $env:ZABBIXDR_TOPOLOGY, or else the deployment of Connect-DrDeployment.

.PARAMETER Id
Ids of the checks. Wildcards are permitted. Default: all checks.

.PARAMETER Exclude
Ids of checks to leave out. Wildcards are permitted.

.PARAMETER FailOnWarning
As for Test-DrReadiness: ids of the checks whose Warn counts as Fail. Default: those of the topology.

.EXAMPLE
$gate = Join-Path (Import-Module ZabbixDR -PassThru).ModuleBase Readiness.Tests.ps1
Invoke-Pester -CI -Container (New-PesterContainer -Path $gate -Data @{ Topology = './monitor.yaml' })
#>
param(
    [string] $Topology = $env:ZABBIXDR_TOPOLOGY,
    [string[]] $Id = '*',
    [string[]] $Exclude = @(),
    [string[]] $FailOnWarning
)

BeforeDiscovery {
    function Get-Tag([string[]] $CheckId) {
        'Readiness'
        $CheckId
        $CheckId -replace '\..*' | Select-Object -Unique
    }

    function Get-Outcome([object] $Check) {
        if ($Check.IsAccepted) { return 'Accepted' }
        if ($Check.Status -eq 'Error') { 'Fail' } else { "$($Check.Status)" }
    }

    function Get-Message([object] $Check) {
        if ($Check.Status -eq 'Skipped') { return $Check.Finding }
        $missed = $repeated.MissedNode($Check.Cause, $Check.CauseNode)
        $cause = $causes | Where-Object { $_.Node -eq $missed -and $_.Id -ne $Check.Id }
        if ($cause -and $Check.Status -eq 'Error' -and -not $Check.IsAccepted) {
            return "Error: there is no SSH login on $missed. See $($cause.Id)."
        }
        $lines = @("$($Check.Status): $($Check.Finding)")
        if ($Check.IsAccepted) {
            $day = $Check.AcceptedUntil.ToString('yyyy-MM-dd', [cultureinfo]::InvariantCulture)
            $lines = @("it is accepted until ${day}: $($Check.AcceptedReason)") + $lines
        }
        if ($Check.Expected -and $Check.Actual) { $lines += "Expected: $($Check.Expected). Actual: $($Check.Actual)." }
        if ($Check.Remediation) { $lines += "Remedy: $($Check.Remediation)" }
        $lines -join "`n"
    }

    # A check may have several results on one node, such as one for each repository. The worst one decides.
    function ConvertTo-Test([object[]] $Check) {
        $outcomes = @($Check | ForEach-Object { Get-Outcome $_ })
        $outcome = 'Fail', 'Warn', 'Accepted', 'Pass', 'Skipped' | Where-Object { $_ -in $outcomes } |
            Select-Object -First 1
        $where = if ($Check[0].Node) { " on $($Check[0].Node)" } else { '' }
        @{
            Title = "$($Check[0].Id)${where}: $($Check[0].Title)"
            Tag = Get-Tag $Check[0].Id
            Outcome = $outcome
            Message = @($Check | Where-Object Status -ne Pass | ForEach-Object { Get-Message $_ }) -join "`n"
        }
    }

    # The schema has the ids, also where the module cannot be loaded.
    $schema = Get-Content -LiteralPath (Join-Path $PSScriptRoot zabbixdr.schema.json) -Raw | ConvertFrom-Json
    $allIds = $schema.properties.readiness.properties.accepted.propertyNames.enum
    try {
        if (-not (Get-Module ZabbixDR)) { Import-Module (Join-Path $PSScriptRoot ZabbixDR.psd1) -ErrorAction Stop }
        $arguments = @{ Id = $Id; Exclude = $Exclude }
        if ($Topology) { $arguments.Topology = $Topology }
        if ($null -ne $FailOnWarning) { $arguments.FailOnWarning = $FailOnWarning }
        $summary = Test-DrReadiness @arguments -Summary -ErrorAction Stop
        $checks = $summary.Checks
        if (-not ($checks | Where-Object Status -ne Skipped)) {
            throw "Every check was skipped: $(@($checks | ForEach-Object { "$($_.Id): $($_.Finding)" }) -join '; ')"
        }

        # An unreachable node explains many failures, so it comes first. The rest has the order in which to fix it.
        $repeated = [ZabbixDR.Pipeline.Output.RepeatedFindings]::new()
        $causes = @($summary.Findings | Where-Object { $repeated.Note($_.Id, $_.Node, $_.Cause, $_.CauseNode) } |
            Group-Object Node | ForEach-Object { $_.Group[0] })
        $order = @($causes; $summary.Findings; $checks).ForEach{ "$($_.Id) $($_.Node)" }
        $tests = $checks | Group-Object { "$($_.Id) $($_.Node)" } | Sort-Object { $order.IndexOf($_.Name) } |
            ForEach-Object { ConvertTo-Test $_.Group }
    }
    catch {
        # Pester 5 writes an empty report after an error in discovery. With all tags, no tag filter hides this test.
        $tests = @{ Title = 'The checks can run'; Tag = Get-Tag $allIds; Outcome = 'Fail'; Message = "$_" }
    }
}

Describe 'Readiness' {
    foreach ($test in $tests) {
        It '<Title>' -Tag $test.Tag -ForEach $test {
            switch ($Outcome) {
                Pass { }
                Warn { Set-ItResult -Inconclusive -Because $Message }
                { $_ -in 'Accepted', 'Skipped' } { Set-ItResult -Skipped -Because $Message }
                default { throw $Message }
            }
        }
    }
}
