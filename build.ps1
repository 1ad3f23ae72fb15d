#!/usr/bin/env pwsh
<#
.SYNOPSIS
    The few commands that everything goes through, for those who live in PowerShell.
.PARAMETER Task
    Build:   compile everything and stage the module into out/ZabbixDR.
    Package: make what users install, in out/package.
    Test:    the tests that need no root and no lab, and are not slow.
    Demo:    the lab, and a first backup on it.
    Clean:   everything that a build made.
.PARAMETER Lab
    With Test: the rest of what CI runs, on fresh labs. Needs root.
.PARAMETER All
    With Test: both, and the extended suite. Needs root, and takes hours.
#>
[CmdletBinding()]
param(
    [Parameter(Position = 0)]
    [ValidateSet('Build', 'Package', 'Test', 'Demo', 'Clean')]
    [string] $Task = 'Build',

    [switch] $Lab,

    [switch] $All
)

$ErrorActionPreference = 'Stop'
$PSNativeCommandUseErrorActionPreference = $true
if (($Lab -or $All) -and $Task -ne 'Test') { throw '-Lab and -All belong to the task Test.' }
Push-Location $PSScriptRoot
try {
    switch ($Task) {
        Build {
            dotnet build ZabbixDR.sln
            dotnet build src/ZabbixDR -t:Stage --no-restore
        }
        Package { dotnet build src/ZabbixDR -t:Package }
        Test {
            $options = @(if ($Lab) { '--lab' }; if ($All) { '--all' })
            dotnet run --project tests/ZabbixDR.Lab -- test @options
        }
        Demo { dotnet run --project tests/ZabbixDR.Lab -- demo }
        Clean { Get-Item out, TestResults, src/*/bin, src/*/obj, tests/*/bin, tests/*/obj -ErrorAction Ignore | Remove-Item -Recurse -Force }
    }
}
finally {
    Pop-Location
}
