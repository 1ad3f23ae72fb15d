# Takes the first backups of a deployment, and tests if it could be recovered from them.
# Run it in the folder of zabbixdr.yaml.
$ErrorActionPreference = 'Stop'

# Choose the deployment. No node is contacted yet.
Connect-DrDeployment ./zabbixdr.yaml

# Which nodes answer? How is the cluster?
Get-DrNode
Get-PatroniCluster

# Take a full backup of the database, on whatever node is the primary. Then list all backups.
Invoke-PgBackRestBackup -Type Full
Get-PgBackRestBackup

# Can the newest one be recovered? A drill beside the service proves it, and leaves nothing behind.
Invoke-PgRestoreDrill -Immediate

# Save a snapshot of etcd from a healthy member, and check the file.
Save-EtcdSnapshot | Test-EtcdSnapshot

# Back up the configuration files of all nodes into one archive. It contains private keys: keep it safe.
Backup-DrConfiguration

# Which Zabbix server is active?
Get-ZabbixHaNode

# Could it be recovered now? The verdict, and what to fix first.
$readiness = Test-DrReadiness -Summary
$readiness

# The same as a page to hand over, with the sites, the recovery windows and the objectives.
($readiness | Export-DrReport ./report.html -Force).FullName
