#!/usr/bin/env pwsh
<#
.SYNOPSIS
    The few commands that everything goes through, for those who live in PowerShell.
.PARAMETER Task
    Build:   compile everything and stage the module into out/ZabbixDR.
    Package: make what users install, in out/package.
    Test:    all tests but the extended suite, on three fresh labs. Needs root.
    Demo:    the lab, and a first backup on it.
    Clean:   everything that a build made.
.PARAMETER Quick
    With Test: only the fast unit tests of the engine.
.PARAMETER Unit
    With Test: only the tests that need no lab and no root.
.PARAMETER All
    With Test: the extended suite too. With labs it takes hours.
#>
[CmdletBinding()]
param(
    [Parameter(Position = 0)]
    [ValidateSet('Build', 'Package', 'Test', 'Demo', 'Clean')]
    [string] $Task = 'Build',

    [switch] $Quick,

    [switch] $Unit,

    [switch] $All
)

$ErrorActionPreference = 'Stop'
$PSNativeCommandUseErrorActionPreference = $true
if (($Quick -or $Unit -or $All) -and $Task -ne 'Test') { throw '-Quick, -Unit and -All belong to the task Test.' }
Push-Location $PSScriptRoot
try {
    switch ($Task) {
        Build {
            dotnet build ZabbixDR.sln
            dotnet build src/ZabbixDR -t:Stage --no-restore
        }
        Package { dotnet build src/ZabbixDR -t:Package }
        Test {
            $options = @(if ($Quick) { '--quick' }; if ($Unit) { '--unit' }; if ($All) { '--all' })
            dotnet run --project tests/ZabbixDR.Lab -- test @options
        }
        Demo { dotnet run --project tests/ZabbixDR.Lab -- demo }
        Clean { Get-Item out, TestResults, src/*/bin, src/*/obj, tests/*/bin, tests/*/obj -ErrorAction Ignore | Remove-Item -Recurse -Force }
    }
}
finally {
    Pop-Location
}
