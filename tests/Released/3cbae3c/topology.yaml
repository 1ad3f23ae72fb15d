# What exists: sites, nodes, roles and paths. Connect-DrDeployment reads it, Test-DrTopology compares it with reality.
# Relative paths are relative to this file's folder. Secrets are named by where they are: env:NAME, file:PATH or vault:NAME.
version: 1
name: zabbix-cluster

# How nodes are reached. What is left out is as ~/.ssh/config says, else as ssh does by default.
access:
  user: zabbixdr
  identityFile: id_ed25519
  knownHostsFile: known_hosts
  becomeMethod: sudo

# The places that can be lost as a whole.
# Guessed: the hosts of one network stand at one place. Correct it, and the nodes' sites with it.
sites:
  A: {}
  B: {}

# The hosts; for etcd and Patroni the names are the members' names.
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

# The same on every node with role postgres. Paths that are left out are as the node's system has them.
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

# The files are this machine's own copies.
etcd:
  clientPort: 2379
  via: direct
  # On 10.77.1.21 it is /etc/patroni/pki/ca.crt: copy it here, or issue one of this machine's own.
  caFile: etcd/ca.crt
  # On 10.77.1.21 it is /etc/patroni/pki/client.crt: copy it here, or issue one of this machine's own.
  certFile: etcd/client.crt
  # On 10.77.1.21 it is /etc/patroni/pki/client.key: copy it here, or issue one of this machine's own.
  keyFile: etcd/client.key
  user: root
  # The password is not in this file: set the environment variable ETCD_ROOT_PASSWORD, or write file:PATH or vault:NAME instead.
  password: env:ETCD_ROOT_PASSWORD
  # Make this folder before the first snapshot, and copy what is in it to both sites.
  snapshots:
    directory: etcd-snapshots
    keepDays: 7

pgbackrest:
  stanza: zabbix-cluster
  configFile: /etc/pgbackrest/pgbackrest.conf
  # Where this directory is an NFS mount, write type: nfs with server, export and mount.
  repository:
    type: posix
    path: /mnt/backup/pgbackrest
  retention:
    full: 2
    diff: 3
  # The repository's passphrase is not in this file: set the environment variable BACKUP_ENCRYPTION_KEY, or write file:PATH or vault:NAME instead.
  cipherPass: env:BACKUP_ENCRYPTION_KEY

# Archives of the nodes' configuration files, on this machine.
# Make this folder before the first archive.
configuration:
  directory: zabbix-config
  keepDays: 30

# How much may be lost (rpo), and how long it may take (rto).
# The source document's; put your own in their place.
objectives:
  server-failure:
    rpo: 0
    rto: 65s
  database-failover-sync:
    rpo: 0
    rto: 30s
  database-failover-async:
    rpo: 5s
    rto: 30s
  site-loss:
    rpo: 5s
    rto: 3m
  site-loss-without-quorum:
    rpo: 5s
    rto: 15m
  database-corruption:
    rto: 1h
  full-rebuild:
    rto: 4h
