# Brings back the table widget_field, which was dropped just now. Run it after Connect-DrDeployment.
$ErrorActionPreference = 'Stop'

# Which transaction dropped something? -ArchiveWal includes the last seconds.
$mistake = @(Find-PgRecoveryTarget -After 1m -ExcludeHousekeeping -ArchiveWal | Where-Object IsDestructive)[-1]
$mistake

# Recover a copy to just before it, and take the table from there. Zabbix keeps running.
$mistake | Restore-PgTable widget_field -Exclusive -Confirm:$false
