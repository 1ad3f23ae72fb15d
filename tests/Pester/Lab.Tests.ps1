# On the real cluster, inside its network: dotnet run --project tests/ZabbixDR.Lab -- test --lab
BeforeDiscovery {
    $topology = $env:ZABBIXDR_LAB_TOPOLOGY
}

if (-not $topology) {
    Describe 'The lab' {
        It 'all of Lab.Tests.ps1' { Set-ItResult -Skipped -Because 'there is no lab: ZABBIXDR_LAB_TOPOLOGY is not set' }
    }
    return
}

Describe 'The lab' -ForEach @{ Topology = $topology } {
    BeforeAll {
        Import-Module (Join-Path $PSScriptRoot '../../out/ZabbixDR/ZabbixDR.psd1')
        $null = Connect-DrDeployment $Topology -WarningAction SilentlyContinue
    }

    AfterAll {
        Disconnect-DrDeployment
    }

    It 'lets the operator into every node' {
        $nodes = Get-DrNode
        $nodes.Count | Should -Be (Get-DrTopology).Nodes.Count
        $nodes | Should -BeOfType ([ZabbixDR.DrNode])
        $nodes | Where-Object State -ne Reachable | Should -BeNullOrEmpty
    }

    It 'closes the connections of <Kind>, and keeps the returned deployment usable' -ForEach @(
        @{ Kind = 'parallel blocks'; Run = '1..4 | ForEach-Object -ThrottleLimit 2 -Parallel $work' }
        @{ Kind = 'thread jobs'; Run = '1..2 | ForEach-Object { Start-ThreadJob $work } | Receive-Job -Wait' }
    ) {
        $script = Join-Path $TestDrive 'parallel.ps1'
        Set-Content $script @"
`$module, `$topology = `$args
Import-Module `$module
`$work = {
    Import-Module `$using:module
    Connect-DrDeployment `$using:topology -WarningAction Ignore
    `$null = Get-DrNode pg-siteA
}
function Count { @(ss --no-header --tcp --processes state established | Select-String "pid=`$PID,").Count }
`$deployments = $Run
foreach (`$wait in 1..100) { if ((Count) -eq 0) { break }; Start-Sleep -Milliseconds 100 }
Count
"`$((Get-DrNode pg-siteA -Topology `$deployments[0] -WarningAction Ignore).State)"
"@
        $module = Resolve-Path (Join-Path $PSScriptRoot '../../out/ZabbixDR/ZabbixDR.psd1')
        pwsh -NoProfile -NonInteractive -File $script $module $Topology | Should -Be '0', 'Reachable'
    }

    It 'completes the names of nodes' {
        $line = 'Get-DrNode pg-'
        $completions = (TabExpansion2 $line $line.Length).CompletionMatches
        $completions.CompletionText | Should -Be (Get-DrTopology).Nodes.Where({ $_.Name -like 'pg-*' }).Name
    }

    It 'prints a table with the columns that a person needs' {
        (Get-DrNode | Out-String) -replace "`e\[[\d;]*m" | Should -Match 'Name\s+Site\s+Roles\s+Address\s+State\s+Detail'
    }

    It 'runs the first example as a script, with tables that fit <Columns> columns' -ForEach @{ Columns = 80 }, @{ Columns = 120 } {
        $example = Resolve-Path (Join-Path $PSScriptRoot '../../docs/examples/first-backup.ps1')
        $module = Resolve-Path (Join-Path $PSScriptRoot '../../out/ZabbixDR/ZabbixDR.psd1')
        $pwsh = "pwsh -NoProfile -Command `"Import-Module $module; \`$ProgressPreference = \`$WarningPreference = 'SilentlyContinue'; & $example`""

        # script gives it a terminal, as wide as stty says. Without the input, pwsh would ask that terminal where its cursor is.
        Push-Location (Split-Path $Topology)
        $log = script --quiet --return --command "stty cols $Columns; $pwsh </dev/null" /dev/null
        Pop-Location

        $LASTEXITCODE | Should -Be 0 -Because ($log -join "`n")
        $log = $log -replace "`e\[[\d;?]*[a-zA-Z]"
        $log | Where-Object Length -gt $Columns | Should -BeNullOrEmpty
        $log -match '…' | Should -BeNullOrEmpty -Because 'nothing is cut'
        foreach ($header in 'Name +Site +Roles', 'Member +Site +Role', 'Label +Type +Stopped', 'Name +Status +Address', 'Verdict +:') {
            $log -match "^ *$header" | Should -Not -BeNullOrEmpty
        }
    }
}
