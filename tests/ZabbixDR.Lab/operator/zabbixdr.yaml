# The lab's topology: what a management host of this deployment would have.
# Relative paths are relative to this file's folder.
version: 1
name: lab

# An ordinary user with a key and sudo rights on every host.
access:
  user: zabbixdr
  identityFile: id_ed25519
  knownHostsFile: known_hosts
  becomeMethod: sudo

sites:
{{sites}}

nodes:
  etcd-1:
    site: A
    address: 10.77.1.11
    roles: [etcd]
  etcd-2:
    site: B
    address: 10.77.2.12
    roles: [etcd]
  # The third member decides which site survives alone (up --etcd3 A|B|C).
  etcd-3:
    site: {{etcd3Site}}
    address: {{etcd3Address}}
    roles: [etcd]
  pg-siteA:
    site: A
    address: 10.77.1.21
    roles: [postgres]
  pg-siteB:
    site: B
    address: 10.77.2.22
    roles: [postgres]{{otherServers}}
  zbx-siteA:
    site: A
    address: 10.77.1.31
    roles: [zabbix-server]
  zbx-siteB:
    site: B
    address: 10.77.2.32
    roles: [zabbix-server]

postgres:
  version: {{postgresVersion}}
  port: {{postgresPort}}
  socketDirectory: /var/run/postgresql
  database: zabbix{{pooler}}

patroni:
  scope: zabbix-cluster
  namespace: /service
  rest:
    port: 8008
    via: {{via}}{{restLogin}}

# The client certificate has no CN, so the password decides who speaks.
etcd:
  via: {{via}}{{etcdData}}
  caFile: etcd/ca.crt
  certFile: etcd/client.crt
  keyFile: etcd/client.key
  user: root
  password: file:etcd-root-password
  snapshots:
    directory: etcd-snapshots
    keepDays: 7

# One folder, seen by both PostgreSQL hosts, stands for the NFS mount.
pgbackrest:
  stanza: zabbix-cluster
  repository:
    type: posix
    path: /mnt/backup/pgbackrest
    site: external
  retention:
    full: 2
    diff: 3
  cipherPass: file:pgbackrest-cipher-pass{{archiveAsync}}

configuration:
  directory: zabbix-config
  keepDays: 30
  allowUnencrypted: true
