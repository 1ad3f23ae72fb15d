# The topology of a single server. Relative paths are relative to this file's folder.
version: 1
name: lab

access:
  user: zabbixdr
  identityFile: id_ed25519
  knownHostsFile: known_hosts
  becomeMethod: sudo

nodes:
  zabbix:
    address: {{address}}
    roles: [postgres, zabbix-server]

postgres:
  version: {{postgresVersion}}
  unit: {{unit}}

# The folder stands for storage elsewhere: it outlives the host.
pgbackrest:
  stanza: zabbix
  repository:
    type: posix
    path: /mnt/backup/pgbackrest
    site: external
  retention:
    full: 2
    diff: 3
  cipherPass: file:pgbackrest-cipher-pass

configuration:
  directory: zabbix-config
  key: file:configuration.key
  inRepository: true
