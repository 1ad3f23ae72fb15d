# The deployment: sites, nodes, roles and paths. Connect-DrDeployment reads this file. Test-DrTopology compares it with the nodes.
# Relative paths refer to this file's folder. A secret is given by its place: env:NAME, file:PATH or vault:NAME.
version: 1
name: zabbix-cluster

# How to reach the nodes. Missing settings come from ~/.ssh/config, or are ssh's defaults.
access:
  user: zabbixdr
  identityFile: id_ed25519
  knownHostsFile: known_hosts
  becomeMethod: sudo

# Places that can fail as a whole.
# Guessed: the hosts of one network are one site. Correct this, and the sites of the nodes.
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
  port: 5432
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

# The files are copies on this machine.
etcd:
  clientPort: 2379
  via: direct
  # On 10.77.1.21 it is /etc/patroni/pki/ca.crt: copy it here, or issue one for this machine.
  caFile: etcd/ca.crt
  # On 10.77.1.21 it is /etc/patroni/pki/client.crt: copy it here, or issue one for this machine.
  certFile: etcd/client.crt
  # On 10.77.1.21 it is /etc/patroni/pki/client.key: copy it here, or issue one for this machine.
  keyFile: etcd/client.key
  user: root
  # The password is not in this file. Set the environment variable ETCD_ROOT_PASSWORD, or use file:PATH or vault:NAME here.
  password: env:ETCD_ROOT_PASSWORD
  # Create this folder before the first snapshot. Copy its content to both sites.
  snapshots:
    directory: etcd-snapshots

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

# Archives of the nodes' configuration files, on this machine.
# Archives contain private keys: set key to encrypt them.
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
