# Sets what Test-DrReadiness asks of a cluster, and schedules the backups. Run it after Connect-DrDeployment.
$ErrorActionPreference = 'Stop'

# Keep the primary if only etcd is lost. Do not let a dead standby or repository delay a failover.
$null = Set-PatroniConfiguration -FailsafeMode -Parameter @{ wal_sender_timeout = '10s' } -Confirm:$false
$null = Enable-PgWalArchiving -Confirm:$false

# Install the jobs that the topology file asks for.
Install-DrSchedule -Confirm:$false
