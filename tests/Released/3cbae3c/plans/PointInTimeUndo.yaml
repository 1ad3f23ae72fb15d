# A plan of ZabbixDR: what was found, and every step with its commands. Approve-DrPlan approves it, Invoke-DrPlan runs it.
# It is taken only as it was written: where a letter is changed, it is refused.
plan: 20261226T092059Z-f63c
runbook: PointInTimeUndo
title: "Go back from run 20261226T092019Z-1db6 (Recover PostgreSQL to the end of the archived WAL)"
deployment: lab
createdAt: "2026-12-26T09:21:01.2101597+00:00"
createdBy: root@vm
moduleVersion: 0.1.0+3cbae3ca08d01ae3d9cbfb45c4a634e5027e8be2
undoes: 20261226T092019Z-1db6
inputs:
  run: 20261226T092019Z-1db6

observed:
- name: run
  value: "20261226T092019Z-1db6, Unfinished, 4 of 28 steps done"
- name: "pg-siteA data from before"
  value: "in its place, /var/lib/postgresql/17/main"

steps:
# Step 1 of 3
- id: unfence-zabbix-server-zbx-siteA
  node: zbx-siteA
  what: "Take the fence of zabbix-server.service away, and start it"
  why: "Its data is what it was before the recovery."
  commands:
  - "rm -f -- /etc/systemd/system/zabbix-server.service.d/zabbixdr-fence.conf"
  - "systemctl daemon-reload"
  - "systemctl start --no-block zabbix-server.service"
  proof: "The fence is gone, and systemd calls the unit active or activating."
  undo: "systemctl stop zabbix-server.service"
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:01:00"
  kind: unfence-unit
  arguments:
    unit: zabbix-server.service
# Step 2 of 3
- id: unfence-zabbix-server-zbx-siteB
  node: zbx-siteB
  what: "Take the fence of zabbix-server.service away, and start it"
  why: "Its data is what it was before the recovery."
  commands:
  - "rm -f -- /etc/systemd/system/zabbix-server.service.d/zabbixdr-fence.conf"
  - "systemctl daemon-reload"
  - "systemctl start --no-block zabbix-server.service"
  proof: "The fence is gone, and systemd calls the unit active or activating."
  undo: "systemctl stop zabbix-server.service"
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:01:00"
  kind: unfence-unit
  arguments:
    unit: zabbix-server.service
# Step 3 of 3
- id: zabbix-works
  what: "Wait until a Zabbix server is active"
  why: "It is what all of this is for. Proxies hold their values back meanwhile, one hour by default (ProxyOfflineBuffer): an outage beyond that loses them."
  commands:
  - "(PostgreSQL) SELECT name, status, lastaccess FROM ha_node"
  proof: "One is active, and has reported within 15 s by the database's clock."
  undo: "Nothing is changed by it."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:10:00"
  kind: zabbix-works
  arguments: {}
