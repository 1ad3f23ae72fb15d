# Creates or deletes the hosts web01 to web03 through Zabbix's API, so that its audit log has the change.
param([ValidateSet('Create', 'Delete')] [string] $Action, [string] $Frontend)

function Invoke-Api([string] $Method, $Parameters, [hashtable] $Headers = @{}) {
    $body = ConvertTo-Json @{ jsonrpc = '2.0'; id = 1; method = $Method; params = $Parameters } -Depth 5
    $answer = Invoke-RestMethod "https://$Frontend/api_jsonrpc.php" -Method Post -Body $body -Headers $Headers `
        -ContentType application/json-rpc -SkipCertificateCheck -NoProxy
    if ($answer.error) { throw "${Method}: $($answer.error.data)" }
    $answer.result
}

$login = @{ Authorization = "Bearer $(Invoke-Api user.login @{ username = 'Admin'; password = 'zabbix' })" }
$names = 'web01', 'web02', 'web03'
$ids = @(Invoke-Api host.get @{ filter = @{ host = $names } } $login | ForEach-Object hostid)

switch ($Action) {
    Create {
        if ($ids) { Invoke-Api host.delete $ids $login }
        $template = Invoke-Api template.get @{ filter = @{ host = 'Linux by Zabbix agent active' } } $login
        $links = @(@{ templateid = $template.templateid })
        $hosts = $names | ForEach-Object { @{ host = $_; groups = @(@{ groupid = '2' }); templates = $links } }
        Invoke-Api host.create $hosts $login
    }
    Delete { Invoke-Api host.delete $ids $login }
}
