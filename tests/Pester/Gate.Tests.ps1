# The shipped Readiness.Tests.ps1, run by the Pester that runs this file, on one local node.
BeforeAll {
    $gate = Resolve-Path (Join-Path $PSScriptRoot '../../out/ZabbixDR/Readiness.Tests.ps1')
    $topology = Join-Path $TestDrive zabbixdr.yaml
    Set-Content $topology @'
version: 1
name: here
access: { user: nobody, identityFile: none, becomeMethod: none }
sites: { A: {} }
nodes: { here-1: { site: A, address: local, roles: [scratch] } }
configuration: { directory: archives, allowUnencrypted: true }
readiness:
  minFreePercent: 100
  accepted:
    node.room: { status: fail, reason: "<disks> & $(more) are ordered", until: 9999-12-31 }
'@

    # One process for all cases: each returns its result, and the test cases of both reports.
    $cases = @{
        Mixed = @{ Data = @{ Topology = $topology; Id = 'node.*', 'configuration.*', 'backup.age', '*.readiness' } }
        Green = @{ Data = @{ Topology = $topology; Id = 'node.*', '*.readiness', 'backup.age'; Exclude = '*.age' } }
        Strict = @{ Data = @{ Topology = $topology; Id = 'schedule.readiness'; FailOnWarning = '*' } }
        NoJob = @{ Data = @{ Topology = $topology; Id = 'schedule.configuration' } }
        Lenient = @{ Data = @{ Topology = $topology; Id = 'schedule.configuration'; FailOnWarning = @() } }
        Tagged = @{ Data = @{ Topology = $topology; Id = 'node.*', 'configuration.*' }; Tag = 'node' }
        NoFile = @{ Data = @{ Topology = "$topology.missing" }; Tag = 'backup.age' }
        NotConnected = @{ Data = @{ Topology = '' } }
        Typo = @{ Data = @{ Topology = $topology; Id = 'bakup.*' } }
        AllSkipped = @{ Data = @{ Topology = $topology; Id = 'backup.*' } }
    }
    $runs = pwsh -NoProfile -NonInteractive -Args (Get-Module Pester).ModuleBase, "$gate", $cases -Command {
        param([string] $pester, [string] $gate, [hashtable] $cases)
        Import-Module (Join-Path $pester Pester.psd1)
        $runs = @{}
        foreach ($name in $cases.Keys) {
            $run = Invoke-Pester -Configuration @{
                Run = @{ Container = New-PesterContainer -Path $gate -Data $cases[$name].Data; PassThru = $true }
                Filter = @{ Tag = @($cases[$name].Tag | Where-Object { $_ }) }
                Output = @{ Verbosity = 'None' }
            }
            $runs[$name] = @{
                Result = "$($run.Result)"
                Tests = @($run.Tests | Where-Object Executed | ForEach-Object { "$($_.Result) $($_.ExpandedName)" })
                JUnit = $run | ConvertTo-JUnitReport -AsString
                NUnit = $run | ConvertTo-NUnitReport -AsString
            }
        }
        $runs
    }
}

Describe 'The readiness gate' {
    It 'has one test for each check and node, with the findings first' {
        $runs.Mixed.Result | Should -Be Failed
        $runs.Mixed.Tests | Should -Be @(
            'Failed configuration.age: The newest configuration archive is recent and complete'
            'Inconclusive schedule.readiness on here-1: The scheduled job Readiness runs and succeeds'
            'Skipped backup.age: The newest backup is recent'
            'Skipped configuration.current: The newest configuration archive has the current files of the services'
            "Skipped configuration.omissions: The newest configuration archive leaves out none of the hosts' own files"
            'Skipped configuration.protection: Configuration archives are encrypted and protected against changes'
            'Skipped node.room on here-1: The file systems of the node have free space'
            'Passed node.clock on here-1: The node''s clock is correct'
        )
    }

    It 'writes the finding and the remedy into <_>' -ForEach JUnit, NUnit {
        $runs.Mixed[$_] | Should -Match '(?s)Fail: there is no archive.*Remedy: Run Backup-DrConfiguration'
    }

    It 'gives the reason of an acceptance as it was written' {
        ([xml] $runs.Mixed.JUnit).SelectNodes('//skipped').message -join "`n" |
            Should -BeLike '*accepted until 9999-12-31: <disks> & $(more) are ordered*'
    }

    It 'passes with a warning and an accepted finding, unless the warning is to fail' {
        $runs.Green.Result | Should -Be Passed
        $runs.Strict.Result | Should -Be Failed
    }

    It 'is red without a backup job, as the verdict is' {
        $runs.NoJob.Result | Should -Be Failed
        $runs.Lenient.Result | Should -Be Passed
    }

    It 'selects by tag' {
        $runs.Tagged.Result | Should -Be Passed
        $runs.Tagged.Tests | Should -HaveCount 2
    }

    It 'is red and not empty in the case <Case>' -ForEach @(
        @{ Case = 'NoFile'; Reason = 'zabbixdr.yaml.missing' }
        @{ Case = 'NotConnected'; Reason = 'not connected' }
        @{ Case = 'Typo'; Reason = 'no check with this id' }
        @{ Case = 'AllSkipped'; Reason = 'Every check was skipped' }
    ) {
        $runs[$Case].Result | Should -Be Failed
        $runs[$Case].Tests | Should -Be 'Failed The checks can run'
        $runs[$Case].JUnit | Should -Match $Reason
        $runs[$Case].NUnit | Should -Match $Reason
    }
}

Describe 'The summary' {
    It 'shows the verdict and what to fix within 80 columns' {
        Import-Module (Join-Path (Split-Path $gate) ZabbixDR.psd1)
        $summary = Test-DrReadiness node.*, configuration.age, schedule.readiness -Summary -Topology $topology
        $lines = ($summary | Out-String -Stream -Width 200) -replace "`e\[[\d;]*m"

        $lines | Should -Contain 'Verdict : NOT READY'
        $lines | Should -Contain 'Results : 1 Fail, 1 Warn, 1 accepted, 1 Pass'
        $lines | Should -Contain ' 1. Fail  configuration.age'
        $lines | Should -Contain '    → Run Backup-DrConfiguration.'
        $lines | Should -Contain '    node.room on here-1, until 9999-12-31: <disks> & $(more) are ordered'
        $lines | Where-Object Length -ge 80 | Should -BeNullOrEmpty
    }
}
