# The deployment: nodes, roles and paths. Connect-DrDeployment reads this file. Test-DrTopology compares it with the nodes.
# Relative paths refer to this file's folder. A secret is given by its location: env:NAME, file:PATH or vault:NAME.
version: 1
name: zabbix

# How to reach the nodes. Missing settings come from ~/.ssh/config, or are ssh's defaults.
access:
  user: zabbixdr
  identityFile: /var/lib/zabbixdr-lab/labs/fs/operator/id_ed25519
  knownHostsFile: /var/lib/zabbixdr-lab/labs/fs/operator/known_hosts
  becomeMethod: sudo

# The hosts.
nodes:
  zabbix:
    address: 10.77.1.21
    roles: [postgres, zabbix-server]

# For all nodes with the role postgres. Missing paths are the defaults of the node's system.
postgres:
  version: 17
  unit: postgresql@17-main.service
  dataDirectory: /var/lib/postgresql/17/main
  port: 5432
  socketDirectory: /var/run/postgresql
  database: zabbix
  user: postgres

pgbackrest:
  stanza: zabbix
  # If this directory is an NFS mount, use type: nfs with server, export and mount.
  repository:
    type: posix
    path: /mnt/backup/pgbackrest
  retention:
    full: 2
    diff: 3
  # The repository's passphrase is not in this file. Set the environment variable BACKUP_ENCRYPTION_KEY, or use file:PATH or vault:NAME here.
  cipherPass: env:BACKUP_ENCRYPTION_KEY

# Archives of the nodes' configuration files, on the management host.
# Archives contain private keys. They are encrypted if key is set.
configuration:
  directory: zabbix-config
  keepDays: 30

# For Install-DrSchedule, as in systemd.time(7) and in the time zone of each host; never: no such job.
schedule:
  full-backup: "Sun 01:00"
  diff-backup: "Mon..Sat 01:00"
  verify: "Sun 07:00"
  configuration: "03:00"
  restore-drill: "Wed 04:00"
  readiness: "*:30"
