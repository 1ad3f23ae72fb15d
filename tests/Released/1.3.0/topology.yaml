# The deployment: sites, nodes, roles and paths. Connect-DrDeployment reads this file. Test-DrTopology compares it with the nodes.
# Relative paths refer to this file's folder. A secret is given by its location: env:NAME, file:PATH or vault:NAME.
version: 1
name: zabbix-cluster

# How to reach the nodes. Missing settings come from ~/.ssh/config, or are ssh's defaults.
access:
  user: zabbixdr
  identityFile: /var/lib/zabbixdr-lab/labs/fx/operator/id_ed25519
  knownHostsFile: /var/lib/zabbixdr-lab/labs/fx/operator/known_hosts
  becomeMethod: sudo

# Places that can fail as a whole.
# The sites are guessed from names such as pg-siteA, or else from the networks. Check them, and the site of each node.
sites:
  A: {}
  B: {}

# The hosts. For etcd and Patroni, the names are the names of the members.
nodes:
  pg-siteA:
    site: A
    address: 10.77.1.21
    roles: [postgres]
  pg-siteB:
    site: B
    address: 10.77.2.22
    roles: [postgres]
  etcd-1:
    site: A
    address: 10.77.1.11
    roles: [etcd]
  etcd-2:
    site: B
    address: 10.77.2.12
    roles: [etcd]
  etcd-3:
    site: B
    address: 10.77.2.13
    roles: [etcd]
  zbx-siteA:
    site: A
    address: 10.77.1.31
    roles: [zabbix-server]
  zbx-siteB:
    site: B
    address: 10.77.2.32
    roles: [zabbix-server]

# For all nodes with the role postgres. Missing paths are the defaults of the node's system.
postgres:
  version: 17
  dataDirectory: /var/lib/postgresql/17/main
  port: 5433
  socketDirectory: /var/run/postgresql
  database: zabbix
  user: postgres

patroni:
  scope: zabbix-cluster
  namespace: /service
  configFile: /etc/patroni/config.yml
  rest:
    port: 8008
    via: ssh

# Certificate files are on the management host. With via: ssh and without them, each member's own are used.
etcd:
  clientPort: 2379
  dataDirectory: /var/lib/etcd/default
  via: ssh
  user: root
  # The password of etcd's user root is not in this file. Set the environment variable ETCD_ROOT_PASSWORD, or use file:PATH or vault:NAME here.
  password: env:ETCD_ROOT_PASSWORD
  # Keep snapshots at both sites: list a node of each site under copies.
  snapshots:
    directory: etcd-snapshots
    nodeDirectory: /var/backups/zabbixdr-etcd

pgbackrest:
  stanza: zabbix-cluster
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
  etcd-snapshot: "02:00"
  configuration: "03:00"
  restore-drill: "Wed 04:00"
  readiness: "*:30"
