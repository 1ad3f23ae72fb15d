# Runs a scheduled job of ZabbixDR for the Task Scheduler, which keeps no output.
# Install-DrSchedule wrote this file, and replaces it.
param(
    [Parameter(Mandatory)] [string] $Script,
    [Parameter(Mandatory)] [string] $Job,
    [Parameter(Mandatory)] [string] $Log
)

$ErrorActionPreference = 'Stop'
$PSStyle.OutputRendering = 'PlainText'

# The job's last native command may have set $LASTEXITCODE, so only $? tells whether the job failed.
& { & $Script $Job; $script:succeeded = $? } *>&1 | Out-File -LiteralPath $Log -Width 1000
exit ($succeeded ? 0 : [Math]::Max(1, [int]$LASTEXITCODE))
