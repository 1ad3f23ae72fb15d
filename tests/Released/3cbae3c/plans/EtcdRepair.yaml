# A plan of ZabbixDR: what was found, and every step with its commands. Approve-DrPlan approves it, Invoke-DrPlan runs it.
# It is taken only as it was written: where a letter is changed, it is refused.
plan: 20261226T090601Z-e805
runbook: EtcdRepair
title: "Make etcd-1 etcd's only member, and bring etcd-2, etcd-3 back"
deployment: lab
createdAt: "2026-12-26T09:06:02.1963427+00:00"
createdBy: root@vm
moduleVersion: 0.1.0+3cbae3ca08d01ae3d9cbfb45c4a634e5027e8be2
inputs:
  survivor: etcd-1

observed:
- name: etcd-1
  value: "Unhealthy, raft index 238, revision 134"
- name: etcd-2
  value: "Unreachable, raft index unknown, revision unknown"
- name: etcd-3
  value: "Unreachable, raft index unknown, revision unknown"
- name: survivor
  value: "etcd-1, /var/lib/etcd/default, 138.1 MiB"
- name: "Patroni's sync"
  value: "unknown before etcd answers: Reading /service/zabbix-cluster/sync on etcd-1 failed: etcdserver: permission denied. Snapshots and changes of the members need etcd's role root: grant it to root, or name another user in etcd.user."

steps:
# Step 1 of 19
- id: fence-etcd-etcd-2
  node: etcd-2
  what: "Stop etcd.service and keep it off"
  why: "Lost members that meet again are the old cluster with its quorum, beside the new one."
  commands:
  - "(write) /etc/systemd/system/etcd.service.d/zabbixdr-fence.conf: AssertPathExists=!/etc/systemd/system/etcd.service.d/zabbixdr-fence.conf"
  - "systemctl daemon-reload"
  - "systemctl stop etcd.service"
  proof: "The fence is there, systemd has read it, and the unit has no main process."
  undo: "rm /etc/systemd/system/etcd.service.d/zabbixdr-fence.conf && systemctl daemon-reload; start it only where the new cluster is given up"
  destructive: "yes"
  idempotent: "yes"
  timeLimit: "00:03:00"
  kind: fence-unit
  arguments:
    unit: etcd.service
    run: 20261226T090601Z-e805
    reason: "its data is of a cluster that has been left behind."
# Step 2 of 19
- id: fence-etcd-etcd-3
  node: etcd-3
  what: "Stop etcd.service and keep it off"
  why: "Lost members that meet again are the old cluster with its quorum, beside the new one."
  commands:
  - "(write) /etc/systemd/system/etcd.service.d/zabbixdr-fence.conf: AssertPathExists=!/etc/systemd/system/etcd.service.d/zabbixdr-fence.conf"
  - "systemctl daemon-reload"
  - "systemctl stop etcd.service"
  proof: "The fence is there, systemd has read it, and the unit has no main process."
  undo: "rm /etc/systemd/system/etcd.service.d/zabbixdr-fence.conf && systemctl daemon-reload; start it only where the new cluster is given up"
  destructive: "yes"
  idempotent: "yes"
  timeLimit: "00:03:00"
  kind: fence-unit
  arguments:
    unit: etcd.service
    run: 20261226T090601Z-e805
    reason: "its data is of a cluster that has been left behind."
# Step 3 of 19
- id: fence-etcd-etcd-1
  node: etcd-1
  what: "Stop etcd.service and keep it off"
  why: "Without a quorum it serves nobody, its data is copied at rest, and nothing starts it meanwhile."
  commands:
  - "(write) /etc/systemd/system/etcd.service.d/zabbixdr-fence.conf: AssertPathExists=!/etc/systemd/system/etcd.service.d/zabbixdr-fence.conf"
  - "systemctl daemon-reload"
  - "systemctl stop etcd.service"
  proof: "The fence is there, systemd has read it, and the unit has no main process."
  undo: "rm /etc/systemd/system/etcd.service.d/zabbixdr-fence.conf && systemctl daemon-reload; start it only where the new cluster is given up"
  destructive: "yes"
  idempotent: "yes"
  timeLimit: "00:03:00"
  kind: fence-unit
  arguments:
    unit: etcd.service
    run: 20261226T090601Z-e805
    reason: "its data is of a cluster that has been left behind."
# Step 4 of 19
- id: copy-etcd-1
  node: etcd-1
  what: "Copy the survivor's data (138.1 MiB) to /var/lib/etcd/default/member.before-20261226T090601Z-e805"
  why: "It is the only copy of the newest data, and the next step rewrites its members."
  commands:
  - "cp -a --reflink=auto /var/lib/etcd/default/member /var/lib/etcd/default/member.before-20261226T090601Z-e805.part"
  - "mv /var/lib/etcd/default/member.before-20261226T090601Z-e805.part /var/lib/etcd/default/member.before-20261226T090601Z-e805"
  proof: "/var/lib/etcd/default/member.before-20261226T090601Z-e805 is there: it gets that name once all of it is on disk."
  undo: "It does no harm where it is left."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:12:18"
  kind: copy-member
  arguments:
    run: 20261226T090601Z-e805
    unit: etcd.service
    from: /var/lib/etcd/default/member
    to: /var/lib/etcd/default/member.before-20261226T090601Z-e805
# Step 5 of 19
- id: alone-etcd-1
  node: etcd-1
  what: "Start etcd once as a cluster of one member, with its data"
  why: "A majority of the old members is lost for good; etcd keeps the keys, users and revision, and drops the other members."
  commands:
  - "(write) /run/systemd/system/etcd.service.d/zabbixdr-20261226T090601Z-e805.conf: Environment=ETCD_FORCE_NEW_CLUSTER=true"
  - "rm -f /etc/systemd/system/etcd.service.d/zabbixdr-fence.conf"
  - "systemctl daemon-reload"
  - "systemctl restart etcd.service"
  proof: "It answers, and lists one member."
  undo: "With etcd.service stopped and /run/systemd/system/etcd.service.d/zabbixdr-20261226T090601Z-e805.conf deleted: rm -r /var/lib/etcd/default/member && cp -a /var/lib/etcd/default/member.before-20261226T090601Z-e805 /var/lib/etcd/default/member"
  destructive: "yes"
  idempotent: "no"
  timeLimit: "00:12:18"
  kind: stand-alone
  arguments:
    unit: etcd.service
    file: /run/systemd/system/etcd.service.d/zabbixdr-20261226T090601Z-e805.conf
    fence: /etc/systemd/system/etcd.service.d/zabbixdr-fence.conf
# Step 6 of 19
- id: unflag-etcd-1
  node: etcd-1
  what: "Take the flag out and restart etcd.service"
  why: "With the flag, each start would drop all other members once more."
  commands:
  - "rm -f -- /run/systemd/system/etcd.service.d/zabbixdr-20261226T090601Z-e805.conf /run/zabbixdr-20261226T090601Z-e805.env"
  - "systemctl daemon-reload"
  - "systemctl restart etcd.service"
  proof: "The file is gone, and the environment of the running process has no ETCD_FORCE_NEW_CLUSTER (/proc/PID/environ)."
  undo: "Nothing to be undone."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:12:18"
  kind: remove-drop-in
  arguments:
    unit: etcd.service
    files: "/run/systemd/system/etcd.service.d/zabbixdr-20261226T090601Z-e805.conf\u000a/run/zabbixdr-20261226T090601Z-e805.env"
    restart: "True"
# Step 7 of 19
- id: etcd-alone
  what: "Wait until etcd is etcd-1, healthy"
  why: "A login and a linearizable read prove that users and keys are there and that there is a quorum."
  commands:
  - "(etcd) authenticate, a linearizable read and the list of members"
  proof: "They answer that read, at revision 134 or above, and are all voters."
  undo: "Nothing is changed by it."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:12:18"
  kind: etcd-voters
  arguments:
    nodes: etcd-1
    revision: "134"
# Step 8 of 19
- id: aside-etcd-2
  node: etcd-2
  what: "Keep the old data as /var/lib/etcd/default/member.before-20261226T090601Z-e805"
  why: "It is the old cluster's: etcd must not start on it again. Nothing is deleted."
  commands:
  - "mv /var/lib/etcd/default/member /var/lib/etcd/default/member.before-20261226T090601Z-e805"
  proof: "/var/lib/zabbixdr/runs/20261226T090601Z-e805.aside is there: it is written last."
  undo: "With etcd.service stopped: mv /var/lib/etcd/default/member.before-20261226T090601Z-e805 /var/lib/etcd/default/member"
  destructive: "yes"
  idempotent: "yes"
  timeLimit: "00:01:00"
  kind: move-data
  arguments:
    unit: etcd.service
    user: etcd
    member: /var/lib/etcd/default/member
    aside: /var/lib/etcd/default/member.before-20261226T090601Z-e805
    mark: /var/lib/zabbixdr/runs/20261226T090601Z-e805.aside
# Step 9 of 19
- id: add-etcd-2
  what: "Add etcd-2 to etcd as a learner"
  why: "A learner has no vote: should it not come up, the quorum is not at risk."
  commands:
  - "(etcd) member add --learner https://10.77.2.12:2380"
  proof: "The list of members has its peer URL."
  undo: "Remove-EtcdMember etcd-2"
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:02:00"
  kind: add-learner
  arguments:
    voters: etcd-1
    url: https://10.77.2.12:2380
# Step 10 of 19
- id: join-etcd-2
  node: etcd-2
  what: "Start etcd.service empty, as a member of the new cluster"
  why: "It takes its data from the others."
  commands:
  - "(write) /run/zabbixdr-20261226T090601Z-e805.env: ETCD_INITIAL_CLUSTER_STATE=existing, ETCD_INITIAL_CLUSTER=etcd-1=https://10.77.1.11:2380,etcd-2=https://10.77.2.12:2380"
  - "(write) /run/systemd/system/etcd.service.d/zabbixdr-20261226T090601Z-e805.conf: EnvironmentFile=/run/zabbixdr-20261226T090601Z-e805.env"
  - "rm -f /etc/systemd/system/etcd.service.d/zabbixdr-fence.conf"
  - "systemctl daemon-reload"
  - "systemctl start --no-block etcd.service"
  proof: "systemd calls it active or activating."
  undo: "systemctl stop etcd.service"
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:01:00"
  kind: join-member
  arguments:
    unit: etcd.service
    dropin: /run/systemd/system/etcd.service.d/zabbixdr-20261226T090601Z-e805.conf
    file: /run/zabbixdr-20261226T090601Z-e805.env
    mark: /var/lib/zabbixdr/runs/20261226T090601Z-e805.aside
    cluster: "etcd-1=https://10.77.1.11:2380,etcd-2=https://10.77.2.12:2380"
    fence: /etc/systemd/system/etcd.service.d/zabbixdr-fence.conf
# Step 11 of 19
- id: promote-etcd-2
  what: "Wait until etcd-2 has caught up, and promote it to a voter"
  why: "One at a time: the next one is added once this one is healthy."
  commands:
  - "(etcd) member promote etcd-2"
  proof: "It is a voter, and answers a linearizable read."
  undo: "Remove-EtcdMember etcd-2"
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:12:18"
  kind: promote-learner
  arguments:
    voters: etcd-1
    url: https://10.77.2.12:2380
    node: etcd-2
# Step 12 of 19
- id: tidy-etcd-2
  node: etcd-2
  what: "Delete the settings of the first start"
  why: "With data in place, etcd ignores the initial cluster; its own configuration is as it was."
  commands:
  - "rm -f -- /run/systemd/system/etcd.service.d/zabbixdr-20261226T090601Z-e805.conf /run/zabbixdr-20261226T090601Z-e805.env"
  - "systemctl daemon-reload"
  proof: "The files are gone, and systemd has read its units since."
  undo: "Nothing to be undone."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:01:00"
  kind: remove-drop-in
  arguments:
    unit: etcd.service
    files: "/run/systemd/system/etcd.service.d/zabbixdr-20261226T090601Z-e805.conf\u000a/run/zabbixdr-20261226T090601Z-e805.env"
    restart: "False"
# Step 13 of 19
- id: aside-etcd-3
  node: etcd-3
  what: "Keep the old data as /var/lib/etcd/default/member.before-20261226T090601Z-e805"
  why: "It is the old cluster's: etcd must not start on it again. Nothing is deleted."
  commands:
  - "mv /var/lib/etcd/default/member /var/lib/etcd/default/member.before-20261226T090601Z-e805"
  proof: "/var/lib/zabbixdr/runs/20261226T090601Z-e805.aside is there: it is written last."
  undo: "With etcd.service stopped: mv /var/lib/etcd/default/member.before-20261226T090601Z-e805 /var/lib/etcd/default/member"
  destructive: "yes"
  idempotent: "yes"
  timeLimit: "00:01:00"
  kind: move-data
  arguments:
    unit: etcd.service
    user: etcd
    member: /var/lib/etcd/default/member
    aside: /var/lib/etcd/default/member.before-20261226T090601Z-e805
    mark: /var/lib/zabbixdr/runs/20261226T090601Z-e805.aside
# Step 14 of 19
- id: add-etcd-3
  what: "Add etcd-3 to etcd as a learner"
  why: "A learner has no vote: should it not come up, the quorum is not at risk."
  commands:
  - "(etcd) member add --learner https://10.77.2.13:2380"
  proof: "The list of members has its peer URL."
  undo: "Remove-EtcdMember etcd-3"
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:02:00"
  kind: add-learner
  arguments:
    voters: "etcd-1,etcd-2"
    url: https://10.77.2.13:2380
# Step 15 of 19
- id: join-etcd-3
  node: etcd-3
  what: "Start etcd.service empty, as a member of the new cluster"
  why: "It takes its data from the others."
  commands:
  - "(write) /run/zabbixdr-20261226T090601Z-e805.env: ETCD_INITIAL_CLUSTER_STATE=existing, ETCD_INITIAL_CLUSTER=etcd-1=https://10.77.1.11:2380,etcd-2=https://10.77.2.12:2380,etcd-3=https://10.77.2.13:2380"
  - "(write) /run/systemd/system/etcd.service.d/zabbixdr-20261226T090601Z-e805.conf: EnvironmentFile=/run/zabbixdr-20261226T090601Z-e805.env"
  - "rm -f /etc/systemd/system/etcd.service.d/zabbixdr-fence.conf"
  - "systemctl daemon-reload"
  - "systemctl start --no-block etcd.service"
  proof: "systemd calls it active or activating."
  undo: "systemctl stop etcd.service"
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:01:00"
  kind: join-member
  arguments:
    unit: etcd.service
    dropin: /run/systemd/system/etcd.service.d/zabbixdr-20261226T090601Z-e805.conf
    file: /run/zabbixdr-20261226T090601Z-e805.env
    mark: /var/lib/zabbixdr/runs/20261226T090601Z-e805.aside
    cluster: "etcd-1=https://10.77.1.11:2380,etcd-2=https://10.77.2.12:2380,etcd-3=https://10.77.2.13:2380"
    fence: /etc/systemd/system/etcd.service.d/zabbixdr-fence.conf
# Step 16 of 19
- id: promote-etcd-3
  what: "Wait until etcd-3 has caught up, and promote it to a voter"
  why: "One at a time: the next one is added once this one is healthy."
  commands:
  - "(etcd) member promote etcd-3"
  proof: "It is a voter, and answers a linearizable read."
  undo: "Remove-EtcdMember etcd-3"
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:12:18"
  kind: promote-learner
  arguments:
    voters: "etcd-1,etcd-2"
    url: https://10.77.2.13:2380
    node: etcd-3
# Step 17 of 19
- id: tidy-etcd-3
  node: etcd-3
  what: "Delete the settings of the first start"
  why: "With data in place, etcd ignores the initial cluster; its own configuration is as it was."
  commands:
  - "rm -f -- /run/systemd/system/etcd.service.d/zabbixdr-20261226T090601Z-e805.conf /run/zabbixdr-20261226T090601Z-e805.env"
  - "systemctl daemon-reload"
  proof: "The files are gone, and systemd has read its units since."
  undo: "Nothing to be undone."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:01:00"
  kind: remove-drop-in
  arguments:
    unit: etcd.service
    files: "/run/systemd/system/etcd.service.d/zabbixdr-20261226T090601Z-e805.conf\u000a/run/zabbixdr-20261226T090601Z-e805.env"
    restart: "False"
# Step 18 of 19
- id: etcd-voters
  what: "Wait until etcd is etcd-1, etcd-2, etcd-3, healthy"
  why: "A login and a linearizable read prove that users and keys are there and that there is a quorum."
  commands:
  - "(etcd) authenticate, a linearizable read and the list of members"
  proof: "They answer that read, at revision 134 or above, and are all voters."
  undo: "Nothing is changed by it."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:12:18"
  kind: etcd-voters
  arguments:
    nodes: "etcd-1,etcd-2,etcd-3"
    revision: "134"
# Step 19 of 19
- id: patroni-leads
  what: "Wait until Patroni has a leader, where it may promote one, and commit there"
  why: "It decides by itself, by what it last wrote of who is synchronous. This runbook promotes nothing."
  commands:
  - "(etcd) read /service/zabbix-cluster/sync"
  - "(Patroni) GET /patroni on each node"
  - "(on the leader) psql -XAtq -v ON_ERROR_STOP=1 -h /var/run/postgresql -p 5433 -d zabbix -c 'SELECT pg_logical_emit_message(true, '\\''zabbixdr'\\'', '\\''20261226T090601Z-e805'\\'')'"
  proof: "psql on the one that Patroni calls a running primary prints the position of the commit; or no server that answers is named in /sync, which is told as a warning."
  undo: "It leaves nothing but a message in the WAL."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:05:00"
  kind: patroni-leads
  arguments:
    voter: etcd-1
    sync: /service/zabbix-cluster/sync
    user: postgres
    write: "-XAtq\u000a-v\u000aON_ERROR_STOP=1\u000a-h\u000a/var/run/postgresql\u000a-p\u000a5433\u000a-d\u000azabbix\u000a-c\u000aSELECT pg_logical_emit_message(true, 'zabbixdr', '20261226T090601Z-e805')"
