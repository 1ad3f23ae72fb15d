# Does what each job of the module does first, and prints what fails: a secret by its number, all else with a dash.
$run = ConvertFrom-Json '@run@'
$ErrorActionPreference = 'Stop'
$WarningPreference = 'SilentlyContinue'
$number = 0
foreach ($name in ConvertFrom-Json '@vault@') {
    try { $null = Get-Secret -Name $name }
    catch { "obstacle: $number a job cannot read vault:$name. $_" -replace '\s+', ' ' }
    $number++
}
try {
    Import-Module $run.Module
    $null = Connect-DrDeployment $run.Topology
    $refused = Get-DrNode | Where-Object State -eq Refused | Select-Object -First 1
    if ($refused) { throw $refused.Reason }
}
catch {
    "obstacle: - $_" -replace '\s+', ' '
}
exit 0
