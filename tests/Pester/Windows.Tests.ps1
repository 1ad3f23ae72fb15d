# The script that the Task Scheduler starts on Windows. It needs nothing of Windows.
Describe 'scheduled-task.ps1' {
    It 'keeps the output of a job that <Name>, and ends with <Code>' -ForEach @(
        @{ Name = 'succeeds'; Body = 'Write-Warning "slow $Job"; sh -c "exit 3"; "done"'; Code = 0; Said = '*slow x*done' }
        @{ Name = 'fails'; Body = 'try { throw "no $Job" } catch { "ERROR: $_"; exit 1 }'; Code = 1; Said = 'ERROR: no x' }
        @{ Name = 'has a bad verdict'; Body = '"ERROR: NotReady"; exit 10'; Code = 10; Said = 'ERROR: NotReady' }
    ) {
        $task = Join-Path $PSScriptRoot '../../src/ZabbixDR.Engine/Schedules/Windows/scheduled-task.ps1'
        $script, $log = (Join-Path $TestDrive 'the job.ps1'), (Join-Path $TestDrive 'the [job].log')
        Set-Content $script "param(`$Job) $Body"

        pwsh -NoProfile -NonInteractive -File $task $script x $log

        $LASTEXITCODE | Should -Be $Code
        "$(Get-Content -LiteralPath $log)" | Should -BeLike $Said
    }
}
