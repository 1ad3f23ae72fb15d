# A topology with every key.
version: 1
name: zabbix-prod
access:    { user: zabbixdr, identityFile: ~/.ssh/id_ed25519, identityPassphrase: env:SSH_PASSPHRASE, knownHostsFile: hosts, sshConfigFile: ssh_config, becomeMethod: sudo, becomePassword: env:SUDO_PASSWORD, connectTimeout: 7s }
sites:     { A: { frontend: https://10.1.0.100, database: { address: 10.1.0.200, port: 6433 } }, B: { frontend: https://10.2.0.100 }, C: {} }
nodes:
  pg-siteA:         { site: A, address: 10.1.0.11, roles: [postgres] }
  pg-siteB:         { site: B, address: 10.2.0.11, roles: [postgres], sshPort: 2222, machineId: 0123456789abcdef0123456789abcdef }
  etcd-1:           { site: A, address: 10.1.0.21, roles: [etcd] }
  etcd-2:           { site: B, address: 10.2.0.21, roles: [etcd] }
  etcd-3:           { site: C, address: 10.3.0.21, roles: [etcd] }
  zabbix-node-siteA: { site: A, address: 10.1.0.31, roles: [zabbix-server, frontend] }
  zabbix-node-siteB: { site: B, address: 10.2.0.31, roles: [zabbix-server, frontend] }
  backup-1:         { site: C, address: 10.3.0.41, roles: [repository] }
postgres:  { version: 16, dataDirectory: /var/lib/pgsql/16/data, binDirectory: /usr/pgsql-16/bin, port: 5433, socketDirectory: /run/pg, database: zbx, user: pgowner, monitorUser: watcher }
pooler:    { port: 6433, unit: pgbouncer@zabbix.service, configFile: /etc/pgbouncer/zabbix.ini }
patroni:   { scope: zabbix-cluster, namespace: /other, configFile: /etc/patroni.yml, unit: patroni@zabbix.service, rest: { port: 8009, via: direct, caFile: patroni-ca.pem, pinned: true, certFile: patroni.pem, keyFile: patroni.key, user: patroni, password: vault:patroni-rest } }
etcd:      { clientPort: 2380, unit: etcd3.service, dataDirectory: /var/lib/etcd/three, via: ssh, caFile: ca.pem, certFile: client.pem, keyFile: client.key, user: root, password: env:ETCD_ROOT_PASSWORD, snapshots: { directory: /var/lib/etcd/backup, copies: [etcd-1, etcd-2], nodeDirectory: /srv/etcd, keepDays: 8 } }
pgbackrest:
  stanza: zabbix-cluster
  configFile: /etc/pgbackrest/pgbackrest.conf
  hostUser: backrest
  repository: { type: nfs, host: backup-1, server: 10.9.0.1, export: /export/backup, mount: /backup/pgbackrest, mountOptions: "defaults,noatime,nofail" }
  retention: { full: 4, diff: 14 }
  cipherPass: vault:pgbackrest-cipher
  processMax: 4
  compressType: zst
  compressLevel: 3
  startFast: true
  delta: true
  archiveAsync: false
  archiveTimeout: 60
  ioTimeout: 30
  protocolTimeout: 10m
  logPath: /var/log/pgbackrest
  lockPath: /tmp/pgbackrest
  spoolPath: /var/spool/pgbackrest
  logLevelConsole: info
  logLevelFile: detail
zabbix:    { serverUnit: zabbix-server.service, serverConfigFile: /etc/zabbix/zabbix_server.conf, apiToken: vault:zabbix-api, domain: example.org, dnsTtl: 1m, tls: { certificate: /etc/ssl/zabbix.pem, key: /etc/ssl/zabbix.key, ca: /etc/ssl/ca.pem } }
configuration: { directory: /var/backups/zabbix-config, keepDays: 31, key: file:configuration.key, copies: [etcd-1, backup-1], nodeDirectory: /srv/zabbix-config, include: [/etc/keepalived, "zabbix-node-siteA:/etc/haproxy", "frontend:/etc/ssl/zabbix*", "localhost:/etc/zabbixdr"], exclude: [/etc/zabbix/web] }
schedule:  { full-backup: "Sun *-*-1..7 22:00", diff-backup: "Mon..Sat 22:00", verify: "Sun 08:00", etcd-snapshot: "02:15", configuration: "03:15", restore-drill: never, readiness: "*:0/15" }
hooks:     { fence: /usr/local/sbin/fence, dnsUpdate: /usr/local/sbin/dns, notify: /usr/local/sbin/tell }
readiness:
  maxBackupAge: 12h
  maxFullBackupAge: 32d
  maxArchiveAge: 10m
  maxSnapshotAge: 13h
  maxConfigurationAge: 14h
  maxDrillAge: 15d
  maxRecordAge: 45m
  failOnWarning: [recovery.drill]
  minCertificateValidity: 30d
  maxClockSkew: 2s
  minFreePercent: 20
  timeout: 2m
  runbook: runbook
  accepted:
    cluster.rewind: { status: warn, reason: "We rebuild: it is small", until: 2027-03-31, nodes: [pg-siteB] }
monitoring: { zabbix: { host: DR of prod, group: Backups, via: direct, port: 10052, pskIdentity: dr, psk: vault:zabbix-psk }, heartbeat: vault:heartbeat, hook: /usr/local/sbin/page, prometheusFile: zabbixdr.prom }
objectives:
  server-failure:           { rpo: 0, rto: 65s }
  database-failover-sync:   { rpo: 0, rto: 30 }
  database-failover-async:  { rpo: 5s, rto: 30s }
  site-loss:                { rpo: 5s, rto: 3m }
  site-loss-without-quorum: { rpo: 5s, rto: 15m }
  database-corruption:      { rto: 1h }
  full-rebuild:             { rpo: 1d, rto: 4h }
approval: { allowedSigners: allowed_signers, required: true }
