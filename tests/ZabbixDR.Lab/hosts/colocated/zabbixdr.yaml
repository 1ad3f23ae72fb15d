# The topology of the colocated lab. Relative paths are relative to this file's folder.
version: 1
name: lab

access:
  user: zabbixdr
  identityFile: id_ed25519
  knownHostsFile: known_hosts
  becomeMethod: sudo

sites:
{{sites}}

# Where an address is a name, the file hosts in this folder resolves it.
nodes:
{{nodes}}

postgres:
  version: {{postgresVersion}}
  dataDirectory: /pg/data
  binDirectory: /usr/pgsql/bin
  database: zabbix

pooler:
  port: 6432

patroni:
  scope: zabbix-cluster
  namespace: percona_lab
  rest:
    via: direct
    caFile: patroni/ca.crt
    user: patroni_api
    password: file:patroni-rest-password

# etcd has no users: each certificate of its CA may do everything.
etcd:
  via: direct
  dataDirectory: /var/lib/etcd
  caFile: etcd/ca.crt
  certFile: etcd/client.crt
  keyFile: etcd/client.key
  snapshots:
    directory: etcd-snapshots
    keepDays: 7

pgbackrest:
  stanza: zabbix-cluster
  repository:
    type: posix
    path: /mnt/backup/pgbackrest
    site: external
  archiveAsync: true

configuration:
  directory: zabbix-config
  keepDays: 30
  allowUnencrypted: true
