# Runs the tests of this folder for the command test, and writes one JSON record for each of them.
param([Parameter(Mandatory)] [string] $Pester, [Parameter(Mandatory)] [string] $OutFile)

Import-Module $Pester
$configuration = New-PesterConfiguration
$configuration.Run.Path = $PSScriptRoot
$configuration.Run.PassThru = $true
$configuration.Output.Verbosity = 'Detailed'
$run = Invoke-Pester -Configuration $configuration

function Record($file, $name, $outcome, $result) {
    @{
        Class = Split-Path $file -Leaf
        Name = $name
        Outcome = $outcome
        Duration = $result.Duration.ToString('c')
        Detail = "$($result.ErrorRecord)" -replace '^is skipped, because '
    }
}

$records = @(
    foreach ($test in $run.Tests) {
        $outcome = if ($test.Result -in 'Passed', 'Skipped') { "$($test.Result)" } else { 'Failed' }
        Record $test.ScriptBlock.File $test.ExpandedPath $outcome $test
    }
    foreach ($block in $run.FailedBlocks) { Record $block.ScriptBlock.File $block.ExpandedPath Failed $block }
    foreach ($file in $run.FailedContainers) { Record $file.Item "$($file.Item)" Failed $file }
)
ConvertTo-Json $records | Set-Content $OutFile
