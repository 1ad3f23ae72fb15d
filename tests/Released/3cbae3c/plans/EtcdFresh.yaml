# A plan of ZabbixDR: what was found, and every step with its commands. Approve-DrPlan approves it, Invoke-DrPlan runs it.
# It is taken only as it was written: where a letter is changed, it is refused.
plan: 20261226T090426Z-7f4a
runbook: EtcdFresh
title: "Make etcd a fresh cluster for Patroni"
deployment: lab
createdAt: "2026-12-26T09:04:30.3525275+00:00"
createdBy: root@vm
moduleVersion: 0.1.0+3cbae3ca08d01ae3d9cbfb45c4a634e5027e8be2
inputs:
  snapshot: /var/lib/zabbixdr-lab/labs/compat/operator/etcd-snapshots/etcd-snapshot-20261226T090414Z-etcd-2.db
  force: "true"

observed:
- name: "etcd's keys"
  value: "in etcd all under /service/zabbix-cluster"
- name: users
  value: "users, roles and passwords of /var/lib/zabbixdr-lab/labs/compat/operator/etcd-snapshots/etcd-snapshot-20261226T090414Z-etcd-2.db, SHA-256 60e46d35a517b09da0dff880974ee1c754dc7945ad98afae7459130c4a6df49b"
- name: grants
  value: "user root: root"
- name: "Patroni's configuration"
  value: "/service/zabbix-cluster/config in etcd, SHA-256 79816a6ab6fec89c97b7276d9b87aa2ba2e4c537fb994f85dd5198211546dbfa"
- name: "etcd-1 etcd"
  value: "etcd-1, /var/lib/etcd/default, user etcd, /usr/bin/etcdutl 3.5.16, etcd 3.5.16 of cluster f7bf6c6a25451b10"
- name: "etcd-2 etcd"
  value: "etcd-2, /var/lib/etcd/default, user etcd, /usr/bin/etcdutl 3.5.16, etcd 3.5.16 of cluster f7bf6c6a25451b10"
- name: "etcd-3 etcd"
  value: "etcd-3, /var/lib/etcd/default, user etcd, /usr/bin/etcdutl 3.5.16, etcd 3.5.16 of cluster f7bf6c6a25451b10"
- name: "pg-siteA PostgreSQL"
  value: "database 7723535321728331932, takes writes, timeline 2"
- name: "pg-siteB PostgreSQL"
  value: "database 7723535321728331932, takes no writes"
- name: first
  value: pg-siteA

steps:
# Step 1 of 29
- id: copy-etcd-1
  node: etcd-1
  what: "Copy the snapshot (48 KiB) to /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db"
  why: "The tool that restores reads it on the member's own disk."
  commands:
  - "(write) /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db"
  proof: "The copy's SHA-256 is 60e46d35a517b09da0dff880974ee1c754dc7945ad98afae7459130c4a6df49b."
  undo: "The copy is deleted at the end; it does no harm where it is left."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:10:00"
  kind: copy-snapshot
  arguments:
    file: /var/lib/zabbixdr-lab/labs/compat/operator/etcd-snapshots/etcd-snapshot-20261226T090414Z-etcd-2.db
    sha256: 60e46d35a517b09da0dff880974ee1c754dc7945ad98afae7459130c4a6df49b
    copy: /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db
    user: etcd
    data: /var/lib/etcd/default
# Step 2 of 29
- id: make-seed
  node: etcd-1
  what: "Make the new cluster's first data as /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db: users, roles and passwords of the snapshot, none of its keys, and Patroni's keys initialize and config"
  why: "Beside an etcd that nobody but root of this node can reach: the new cluster asks who one is from its first moment on. Patroni's configuration is what it was; all else that Patroni keeps it writes anew."
  commands:
  - "/usr/bin/etcdutl snapshot restore /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db --name seed --data-dir /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a/data --initial-cluster seed=http://localhost:1 --initial-advertise-peer-urls http://localhost:1"
  - "/usr/bin/etcd --data-dir /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a/data --listen-client-urls unix://\u2026 (for the time of this step)"
  - "etcdctl del '' --from-key=true"
  - "etcdctl put /service/zabbix-cluster/initialize 7723535321728331932"
  - "etcdctl put /service/zabbix-cluster/config  (from /service/zabbix-cluster/config in etcd)"
  - "etcdctl compact, defrag"
  - "etcdctl snapshot save /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db"
  proof: "/var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db is there, and is not the snapshot any more: it is put there whole, at the end."
  undo: "It is deleted at the end; it does no harm where it is left."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:10:00"
  kind: make-seed
  arguments:
    copy: /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db
    work: /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a
    data: /var/lib/etcd/default
    owner: etcd
    snapshot: /var/lib/zabbixdr-lab/labs/compat/operator/etcd-snapshots/etcd-snapshot-20261226T090414Z-etcd-2.db
    sha256: 60e46d35a517b09da0dff880974ee1c754dc7945ad98afae7459130c4a6df49b
    restore: "/usr/bin/etcdutl\u000asnapshot\u000arestore\u000a/var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db\u000a--name\u000aseed\u000a--data-dir\u000a/var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a/data\u000a--initial-cluster\u000aseed=http://localhost:1\u000a--initial-advertise-peer-urls\u000ahttp://localhost:1"
    folder: /service/zabbix-cluster
    identifier: "7723535321728331932"
    configuration: 79816a6ab6fec89c97b7276d9b87aa2ba2e4c537fb994f85dd5198211546dbfa
    user: root
    patroni: ""
    patroni-file: /etc/patroni/config.yml
    first: pg-siteA
    etcd: /usr/bin/etcd
    etcdctl: /usr/bin/etcdctl
    patience: "60"
# Step 3 of 29
- id: copy-etcd-2
  node: etcd-2
  what: "Copy the new cluster's first data from etcd-1 to /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db"
  why: "Members that begin with different data would never be one cluster."
  commands:
  - "(write) /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db"
  proof: "The SHA-256 is that of /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db on etcd-1."
  undo: "The copy is deleted at the end; it does no harm where it is left."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:10:00"
  kind: copy-seed
  arguments:
    from: etcd-1
    source: /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db
    copy: /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db
    data: /var/lib/etcd/default
    user: etcd
# Step 4 of 29
- id: copy-etcd-3
  node: etcd-3
  what: "Copy the new cluster's first data from etcd-1 to /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db"
  why: "Members that begin with different data would never be one cluster."
  commands:
  - "(write) /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db"
  proof: "The SHA-256 is that of /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db on etcd-1."
  undo: "The copy is deleted at the end; it does no harm where it is left."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:10:00"
  kind: copy-seed
  arguments:
    from: etcd-1
    source: /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db
    copy: /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db
    data: /var/lib/etcd/default
    user: etcd
# Step 5 of 29
- id: restore-etcd-1
  node: etcd-1
  what: "Restore the snapshot into /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a, beside the data in use"
  why: "What can fail fails before anything is stopped. The new cluster token keeps the members of the old cluster from being taken for this one's. Revisions go on 1000000000 above the snapshot's, so that none is given out twice."
  commands:
  - "env ETCDCTL_API=3 /usr/bin/etcdutl snapshot restore /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db --name etcd-1 --data-dir /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a --initial-cluster etcd-1=https://10.77.1.11:2380,etcd-2=https://10.77.2.12:2380,etcd-3=https://10.77.2.13:2380 --initial-cluster-token zabbixdr-20261226T090426Z-7f4a --initial-advertise-peer-urls https://10.77.1.11:2380 --bump-revision 1000000000 --mark-compacted"
  - "chown -R etcd: /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a"
  proof: "/var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a/complete is there: it is written last."
  undo: "It is deleted at the end; it does no harm where it is left."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:10:01"
  kind: restore-beside
  arguments:
    run: 20261226T090426Z-7f4a
    new: /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a
    mark: /var/lib/zabbixdr/runs/20261226T090426Z-7f4a.swapped
    user: etcd
    command: "env\u000aETCDCTL_API=3\u000a/usr/bin/etcdutl\u000asnapshot\u000arestore\u000a/var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db\u000a--name\u000aetcd-1\u000a--data-dir\u000a/var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a\u000a--initial-cluster\u000aetcd-1=https://10.77.1.11:2380,etcd-2=https://10.77.2.12:2380,etcd-3=https://10.77.2.13:2380\u000a--initial-cluster-token\u000azabbixdr-20261226T090426Z-7f4a\u000a--initial-advertise-peer-urls\u000ahttps://10.77.1.11:2380\u000a--bump-revision\u000a1000000000\u000a--mark-compacted"
# Step 6 of 29
- id: restore-etcd-2
  node: etcd-2
  what: "Restore the snapshot into /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a, beside the data in use"
  why: "What can fail fails before anything is stopped. The new cluster token keeps the members of the old cluster from being taken for this one's. Revisions go on 1000000000 above the snapshot's, so that none is given out twice."
  commands:
  - "env ETCDCTL_API=3 /usr/bin/etcdutl snapshot restore /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db --name etcd-2 --data-dir /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a --initial-cluster etcd-1=https://10.77.1.11:2380,etcd-2=https://10.77.2.12:2380,etcd-3=https://10.77.2.13:2380 --initial-cluster-token zabbixdr-20261226T090426Z-7f4a --initial-advertise-peer-urls https://10.77.2.12:2380 --bump-revision 1000000000 --mark-compacted"
  - "chown -R etcd: /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a"
  proof: "/var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a/complete is there: it is written last."
  undo: "It is deleted at the end; it does no harm where it is left."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:10:01"
  kind: restore-beside
  arguments:
    run: 20261226T090426Z-7f4a
    new: /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a
    mark: /var/lib/zabbixdr/runs/20261226T090426Z-7f4a.swapped
    user: etcd
    command: "env\u000aETCDCTL_API=3\u000a/usr/bin/etcdutl\u000asnapshot\u000arestore\u000a/var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db\u000a--name\u000aetcd-2\u000a--data-dir\u000a/var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a\u000a--initial-cluster\u000aetcd-1=https://10.77.1.11:2380,etcd-2=https://10.77.2.12:2380,etcd-3=https://10.77.2.13:2380\u000a--initial-cluster-token\u000azabbixdr-20261226T090426Z-7f4a\u000a--initial-advertise-peer-urls\u000ahttps://10.77.2.12:2380\u000a--bump-revision\u000a1000000000\u000a--mark-compacted"
# Step 7 of 29
- id: restore-etcd-3
  node: etcd-3
  what: "Restore the snapshot into /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a, beside the data in use"
  why: "What can fail fails before anything is stopped. The new cluster token keeps the members of the old cluster from being taken for this one's. Revisions go on 1000000000 above the snapshot's, so that none is given out twice."
  commands:
  - "env ETCDCTL_API=3 /usr/bin/etcdutl snapshot restore /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db --name etcd-3 --data-dir /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a --initial-cluster etcd-1=https://10.77.1.11:2380,etcd-2=https://10.77.2.12:2380,etcd-3=https://10.77.2.13:2380 --initial-cluster-token zabbixdr-20261226T090426Z-7f4a --initial-advertise-peer-urls https://10.77.2.13:2380 --bump-revision 1000000000 --mark-compacted"
  - "chown -R etcd: /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a"
  proof: "/var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a/complete is there: it is written last."
  undo: "It is deleted at the end; it does no harm where it is left."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:10:01"
  kind: restore-beside
  arguments:
    run: 20261226T090426Z-7f4a
    new: /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a
    mark: /var/lib/zabbixdr/runs/20261226T090426Z-7f4a.swapped
    user: etcd
    command: "env\u000aETCDCTL_API=3\u000a/usr/bin/etcdutl\u000asnapshot\u000arestore\u000a/var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db\u000a--name\u000aetcd-3\u000a--data-dir\u000a/var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a\u000a--initial-cluster\u000aetcd-1=https://10.77.1.11:2380,etcd-2=https://10.77.2.12:2380,etcd-3=https://10.77.2.13:2380\u000a--initial-cluster-token\u000azabbixdr-20261226T090426Z-7f4a\u000a--initial-advertise-peer-urls\u000ahttps://10.77.2.13:2380\u000a--bump-revision\u000a1000000000\u000a--mark-compacted"
# Step 8 of 29
- id: freeze-pg-siteB
  node: pg-siteB
  what: "Freeze Patroni, and let no other be started; PostgreSQL goes on"
  why: "Its login to etcd names a raft index that the restored cluster has not reached: it would hang, and PostgreSQL be demoted. And an old leader key must move no primary, not by a Patroni either that starts with its node."
  commands:
  - "(write) /etc/systemd/system/patroni.service.d/zabbixdr-fence.conf: AssertPathExists=!/etc/systemd/system/patroni.service.d/zabbixdr-fence.conf"
  - "systemctl daemon-reload"
  - "systemctl kill --signal=STOP --kill-who=main patroni.service"
  proof: "systemd has read the fence, and Patroni's main process is stopped (state T), or does not run."
  undo: "rm /etc/systemd/system/patroni.service.d/zabbixdr-fence.conf && systemctl daemon-reload && systemctl kill --signal=CONT --kill-who=main patroni.service"
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:01:00"
  kind: freeze-patroni
  arguments:
    unit: patroni.service
    run: 20261226T090426Z-7f4a
    first: pg-siteA
# Step 9 of 29
- id: freeze-pg-siteA
  node: pg-siteA
  what: "Freeze Patroni, and let no other be started; PostgreSQL goes on"
  why: "Its login to etcd names a raft index that the restored cluster has not reached: it would hang, and PostgreSQL be demoted. And an old leader key must move no primary, not by a Patroni either that starts with its node."
  commands:
  - "(write) /etc/systemd/system/patroni.service.d/zabbixdr-fence.conf: AssertPathExists=!/etc/systemd/system/patroni.service.d/zabbixdr-fence.conf"
  - "systemctl daemon-reload"
  - "systemctl kill --signal=STOP --kill-who=main patroni.service"
  proof: "systemd has read the fence, and Patroni's main process is stopped (state T), or does not run."
  undo: "rm /etc/systemd/system/patroni.service.d/zabbixdr-fence.conf && systemctl daemon-reload && systemctl kill --signal=CONT --kill-who=main patroni.service"
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:01:00"
  kind: freeze-patroni
  arguments:
    unit: patroni.service
    run: 20261226T090426Z-7f4a
    first: pg-siteA
# Step 10 of 29
- id: primary-frozen
  what: "See that no server but pg-siteA takes writes"
  why: "A failover since the plan was made would leave two primaries, once the lead is given by the plan. While all are frozen, no Patroni moves it."
  commands:
  - "(PostgreSQL) SELECT pg_is_in_recovery() on each server"
  proof: "pg-siteA takes writes, or is down, or no other has come further than it; all others take none."
  undo: "Nothing is changed by it."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:01:00"
  kind: primary-kept
  arguments:
    first: pg-siteA
    servers: "pg-siteA,pg-siteB"
    wrote: "True"
# Step 11 of 29
- id: stop-etcd-1
  node: etcd-1
  what: "Stop etcd.service"
  why: "All members stop before one starts anew: the old cluster and the new one must not meet."
  commands:
  - "systemctl stop etcd.service"
  proof: "systemd calls it inactive or failed, and it has no main process."
  undo: "systemctl start etcd.service"
  destructive: "yes"
  idempotent: "yes"
  timeLimit: "00:03:00"
  kind: stop-unit
  arguments:
    unit: etcd.service
# Step 12 of 29
- id: stop-etcd-2
  node: etcd-2
  what: "Stop etcd.service"
  why: "All members stop before one starts anew: the old cluster and the new one must not meet."
  commands:
  - "systemctl stop etcd.service"
  proof: "systemd calls it inactive or failed, and it has no main process."
  undo: "systemctl start etcd.service"
  destructive: "yes"
  idempotent: "yes"
  timeLimit: "00:03:00"
  kind: stop-unit
  arguments:
    unit: etcd.service
# Step 13 of 29
- id: stop-etcd-3
  node: etcd-3
  what: "Stop etcd.service"
  why: "All members stop before one starts anew: the old cluster and the new one must not meet."
  commands:
  - "systemctl stop etcd.service"
  proof: "systemd calls it inactive or failed, and it has no main process."
  undo: "systemctl start etcd.service"
  destructive: "yes"
  idempotent: "yes"
  timeLimit: "00:03:00"
  kind: stop-unit
  arguments:
    unit: etcd.service
# Step 14 of 29
- id: swap-etcd-1
  node: etcd-1
  what: "Keep the old data as /var/lib/etcd/default/member.before-20261226T090426Z-7f4a, and put the restored data in its place"
  why: "Nothing is deleted; both renames are within one directory and take no room and no time."
  commands:
  - "systemctl stop etcd.service"
  - "mv /var/lib/etcd/default/member /var/lib/etcd/default/member.before-20261226T090426Z-7f4a"
  - "mv /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a/member /var/lib/etcd/default/member"
  proof: "/var/lib/zabbixdr/runs/20261226T090426Z-7f4a.swapped is there: it is written last."
  undo: "With etcd.service stopped: mv /var/lib/etcd/default/member /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a/member && mv /var/lib/etcd/default/member.before-20261226T090426Z-7f4a /var/lib/etcd/default/member"
  destructive: "yes"
  idempotent: "yes"
  timeLimit: "00:04:00"
  kind: swap-member
  arguments:
    unit: etcd.service
    data: /var/lib/etcd/default
    new: /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a
    aside: /var/lib/etcd/default/member.before-20261226T090426Z-7f4a
    mark: /var/lib/zabbixdr/runs/20261226T090426Z-7f4a.swapped
# Step 15 of 29
- id: swap-etcd-2
  node: etcd-2
  what: "Keep the old data as /var/lib/etcd/default/member.before-20261226T090426Z-7f4a, and put the restored data in its place"
  why: "Nothing is deleted; both renames are within one directory and take no room and no time."
  commands:
  - "systemctl stop etcd.service"
  - "mv /var/lib/etcd/default/member /var/lib/etcd/default/member.before-20261226T090426Z-7f4a"
  - "mv /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a/member /var/lib/etcd/default/member"
  proof: "/var/lib/zabbixdr/runs/20261226T090426Z-7f4a.swapped is there: it is written last."
  undo: "With etcd.service stopped: mv /var/lib/etcd/default/member /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a/member && mv /var/lib/etcd/default/member.before-20261226T090426Z-7f4a /var/lib/etcd/default/member"
  destructive: "yes"
  idempotent: "yes"
  timeLimit: "00:04:00"
  kind: swap-member
  arguments:
    unit: etcd.service
    data: /var/lib/etcd/default
    new: /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a
    aside: /var/lib/etcd/default/member.before-20261226T090426Z-7f4a
    mark: /var/lib/zabbixdr/runs/20261226T090426Z-7f4a.swapped
# Step 16 of 29
- id: swap-etcd-3
  node: etcd-3
  what: "Keep the old data as /var/lib/etcd/default/member.before-20261226T090426Z-7f4a, and put the restored data in its place"
  why: "Nothing is deleted; both renames are within one directory and take no room and no time."
  commands:
  - "systemctl stop etcd.service"
  - "mv /var/lib/etcd/default/member /var/lib/etcd/default/member.before-20261226T090426Z-7f4a"
  - "mv /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a/member /var/lib/etcd/default/member"
  proof: "/var/lib/zabbixdr/runs/20261226T090426Z-7f4a.swapped is there: it is written last."
  undo: "With etcd.service stopped: mv /var/lib/etcd/default/member /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a/member && mv /var/lib/etcd/default/member.before-20261226T090426Z-7f4a /var/lib/etcd/default/member"
  destructive: "yes"
  idempotent: "yes"
  timeLimit: "00:04:00"
  kind: swap-member
  arguments:
    unit: etcd.service
    data: /var/lib/etcd/default
    new: /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a
    aside: /var/lib/etcd/default/member.before-20261226T090426Z-7f4a
    mark: /var/lib/zabbixdr/runs/20261226T090426Z-7f4a.swapped
# Step 17 of 29
- id: start-etcd-1
  node: etcd-1
  what: "Start etcd.service"
  why: "All start without waiting for each other: none is up before a majority is."
  commands:
  - "systemctl start --no-block etcd.service"
  proof: "systemd calls it active or activating."
  undo: "systemctl stop etcd.service"
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:01:00"
  kind: start-unit
  arguments:
    unit: etcd.service
# Step 18 of 29
- id: start-etcd-2
  node: etcd-2
  what: "Start etcd.service"
  why: "All start without waiting for each other: none is up before a majority is."
  commands:
  - "systemctl start --no-block etcd.service"
  proof: "systemd calls it active or activating."
  undo: "systemctl stop etcd.service"
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:01:00"
  kind: start-unit
  arguments:
    unit: etcd.service
# Step 19 of 29
- id: start-etcd-3
  node: etcd-3
  what: "Start etcd.service"
  why: "All start without waiting for each other: none is up before a majority is."
  commands:
  - "systemctl start --no-block etcd.service"
  proof: "systemd calls it active or activating."
  undo: "systemctl stop etcd.service"
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:01:00"
  kind: start-unit
  arguments:
    unit: etcd.service
# Step 20 of 29
- id: etcd-healthy
  what: "Wait until every member is healthy"
  why: "Patroni needs a quorum, and the login that works proves that the users came back."
  commands:
  - "(etcd) authenticate, and a linearizable read at each member"
  - "(etcd) auth status, user list"
  proof: "Every member answers that read, and knows of no alarm. The users are root (authentication on)."
  undo: "Nothing is changed by it."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:05:00"
  kind: etcd-healthy
  arguments:
    members: "etcd-1,etcd-2,etcd-3"
    users: "root (authentication on)"
# Step 21 of 29
- id: grants-kept
  what: "Compare users and roles with those that were meant"
  why: "Who may do what is all that a fresh cluster takes over from the old one, but for Patroni's configuration."
  commands:
  - "(etcd) user list, user get, role list, role get"
  proof: "They are: user root: root."
  undo: "Nothing is changed by it."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:01:00"
  kind: grants-kept
  arguments:
    member: etcd-1
    grants: "user root: root"
# Step 22 of 29
- id: primary-unmoved
  what: "See that no server but pg-siteA takes writes"
  why: "A failover since the plan was made would leave two primaries, once the lead is given by the plan. While all are frozen, no Patroni moves it."
  commands:
  - "(PostgreSQL) SELECT pg_is_in_recovery() on each server"
  proof: "pg-siteA takes writes, or is down, or no other has come further than it; all others take none."
  undo: "Nothing is changed by it."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:01:00"
  kind: primary-kept
  arguments:
    first: pg-siteA
    servers: "pg-siteA,pg-siteB"
    wrote: "True"
# Step 23 of 29
- id: patroni-pg-siteA
  node: pg-siteA
  what: "Replace the frozen Patroni by a new one, which takes the lead"
  why: "It logs into etcd anew and takes the running PostgreSQL over. It comes first: nobody else is there to take the lead."
  commands:
  - "rm -f -- /etc/systemd/system/patroni.service.d/zabbixdr-fence.conf"
  - "systemctl daemon-reload"
  - "systemctl kill --signal=KILL --kill-who=main patroni.service"
  - "systemctl start patroni.service"
  proof: "The fence is gone, and Patroni calls itself a running primary."
  undo: "Nothing to be undone: it is the state before the run, with a new process."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:10:00"
  kind: replace-patroni
  arguments:
    unit: patroni.service
    leads: "True"
# Step 24 of 29
- id: patroni-pg-siteB
  node: pg-siteB
  what: "Replace the frozen Patroni by a new one, which follows"
  why: "It finds the leader in its place and follows."
  commands:
  - "rm -f -- /etc/systemd/system/patroni.service.d/zabbixdr-fence.conf"
  - "systemctl daemon-reload"
  - "systemctl kill --signal=KILL --kill-who=main patroni.service"
  - "systemctl start patroni.service"
  proof: "The fence is gone, and Patroni says that it runs or streams, as a replica; or it leads, where the lead has moved since."
  undo: "Nothing to be undone: it is the state before the run, with a new process."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:10:00"
  kind: replace-patroni
  arguments:
    unit: patroni.service
    leads: "False"
# Step 25 of 29
- id: write
  what: "Commit through PostgreSQL, at the primary"
  why: "A primary that takes a commit, synchronous standby included, is what all of this is for."
  commands:
  - "psql -XAtq -v ON_ERROR_STOP=1 -h /var/run/postgresql -p 5433 -d zabbix -c 'SELECT pg_logical_emit_message(true, '\\''zabbixdr'\\'', '\\''20261226T090426Z-7f4a'\\'')'"
  proof: "psql prints the position in the WAL at which it was committed."
  undo: "It leaves nothing but a message in the WAL."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:02:00"
  kind: prove-write
  arguments:
    servers: "pg-siteA,pg-siteB"
    user: postgres
    arguments: "-XAtq\u000a-v\u000aON_ERROR_STOP=1\u000a-h\u000a/var/run/postgresql\u000a-p\u000a5433\u000a-d\u000azabbix\u000a-c\u000aSELECT pg_logical_emit_message(true, 'zabbixdr', '20261226T090426Z-7f4a')"
# Step 26 of 29
- id: configuration-kept
  what: "Compare Patroni's configuration with what it was"
  why: "Patroni takes it from etcd alone; it must not have put its bootstrap's in the place of it."
  commands:
  - "(etcd) read /service/zabbix-cluster/config"
  proof: "The same settings as in /service/zabbix-cluster/config in etcd."
  undo: "Nothing is changed by it."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:01:00"
  kind: configuration-kept
  arguments:
    member: etcd-1
    configuration: 79816a6ab6fec89c97b7276d9b87aa2ba2e4c537fb994f85dd5198211546dbfa
# Step 27 of 29
- id: tidy-etcd-1
  node: etcd-1
  what: "Delete the snapshot's copy and /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a, which is empty by now"
  why: "They are this run's own. /var/lib/etcd/default/member.before-20261226T090426Z-7f4a stays: delete it by hand once you no longer want to go back."
  commands:
  - "rm -rf -- /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a"
  proof: "Neither is there."
  undo: "Nothing to be undone."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:05:00"
  kind: tidy-member
  arguments:
    copy: /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db
    new: /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a
    run: 20261226T090426Z-7f4a
    step: restore-etcd-1
# Step 28 of 29
- id: tidy-etcd-2
  node: etcd-2
  what: "Delete the snapshot's copy and /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a, which is empty by now"
  why: "They are this run's own. /var/lib/etcd/default/member.before-20261226T090426Z-7f4a stays: delete it by hand once you no longer want to go back."
  commands:
  - "rm -rf -- /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a"
  proof: "Neither is there."
  undo: "Nothing to be undone."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:05:00"
  kind: tidy-member
  arguments:
    copy: /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db
    new: /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a
    run: 20261226T090426Z-7f4a
    step: restore-etcd-2
# Step 29 of 29
- id: tidy-etcd-3
  node: etcd-3
  what: "Delete the snapshot's copy and /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a, which is empty by now"
  why: "They are this run's own. /var/lib/etcd/default/member.before-20261226T090426Z-7f4a stays: delete it by hand once you no longer want to go back."
  commands:
  - "rm -rf -- /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a"
  proof: "Neither is there."
  undo: "Nothing to be undone."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:05:00"
  kind: tidy-member
  arguments:
    copy: /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a.db
    new: /var/lib/etcd/default/zabbixdr-20261226T090426Z-7f4a
    run: 20261226T090426Z-7f4a
    step: restore-etcd-3
