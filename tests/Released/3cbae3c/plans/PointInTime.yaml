# A plan of ZabbixDR: what was found, and every step with its commands. Approve-DrPlan approves it, Invoke-DrPlan runs it.
# It is taken only as it was written: where a letter is changed, it is refused.
plan: 20261226T091749Z-60a2
runbook: PointInTime
title: "Recover PostgreSQL to restore point PostgreSQL"
deployment: lab
createdAt: "2026-12-26T09:17:52.0653560+00:00"
createdBy: root@vm
moduleVersion: 0.1.0+3cbae3ca08d01ae3d9cbfb45c4a634e5027e8be2
inputs:
  goal: Name
  target: PostgreSQL
  set: 20261226-090208F
  repository: "1"
  timeline: "2"
  node: pg-siteA

observed:
- name: set
  value: "20261226-090208F in repository 1, of database 7723535321728331932, stopped at 0/A99B640"
- name: timeline
  value: "2"
- name: "pg-siteA PostgreSQL"
  value: "database 7723535321728331932, takes writes, timeline 2"
- name: "pg-siteB PostgreSQL"
  value: "database 7723535321728331932, takes no writes"
- name: "recovered on"
  value: "pg-siteA, /var/lib/postgresql/17/main"
- name: "Patroni's configuration"
  value: "/service/zabbix-cluster/config in etcd, SHA-256 79816a6ab6fec89c97b7276d9b87aa2ba2e4c537fb994f85dd5198211546dbfa"

steps:
# Step 1 of 28
- id: close-wal
  node: pg-siteA
  what: "Commit a message, switch the WAL segment, and wait until it is archived"
  why: "PostgreSQL stops only at a commit: without a later one in the archive, the newest moments could not be recovered. What comes after the target stays in the archive."
  commands:
  - "psql -XAtq -v ON_ERROR_STOP=1 -h /var/run/postgresql -p 5433 -d zabbix -c 'SELECT pg_logical_emit_message(true, '\\''zabbixdr'\\'', '\\''20261226T091749Z-60a2'\\'')' -c 'SELECT clock_timestamp() AT TIME ZONE '\\''UTC'\\''' -c 'SELECT pg_walfile_name(pg_switch_wal())'"
  - "psql -XAtq -v ON_ERROR_STOP=1 -h /var/run/postgresql -p 5433 -d zabbix -c 'SELECT name FROM pg_ls_archive_statusdir() WHERE name LIKE '\\''%.ready'\\'''"
  proof: "The segment that was closed has no .ready file any more: archive_command has taken it."
  undo: "It leaves nothing but a message in the WAL."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:15:00"
  kind: close-wal
  arguments:
    user: postgres
    write: "-XAtq\u000a-v\u000aON_ERROR_STOP=1\u000a-h\u000a/var/run/postgresql\u000a-p\u000a5433\u000a-d\u000azabbix\u000a-c\u000aSELECT pg_logical_emit_message(true, 'zabbixdr', '20261226T091749Z-60a2')\u000a-c\u000aSELECT clock_timestamp() AT TIME ZONE 'UTC'\u000a-c\u000aSELECT pg_walfile_name(pg_switch_wal())"
    waiting: "-XAtq\u000a-v\u000aON_ERROR_STOP=1\u000a-h\u000a/var/run/postgresql\u000a-p\u000a5433\u000a-d\u000azabbix\u000a-c\u000aSELECT name FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'"
# Step 2 of 28
- id: way-open
  what: "See that restore point PostgreSQL is reached from 20261226-090208F along timeline 2"
  why: "Nothing is stopped yet. A target that the archived WAL does not reach would end in a server that does not start."
  commands:
  - "(pgBackRest) info, repo-ls of the archive, archive-get of its newest segments"
  proof: "The set, all WAL from its start to the target, and a commit behind it are in the repository."
  undo: "Nothing is changed by it."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:15:00"
  kind: way-open
  arguments:
    goal: Name
    target: PostgreSQL
    set: 20261226-090208F
    repository: "1"
    timeline: "2"
    node: pg-siteA
# Step 3 of 28
- id: keep-configuration
  node: pg-siteA
  what: "Keep Patroni's dynamic configuration in /var/lib/zabbixdr/runs/20261226T091749Z-60a2.configuration.json"
  why: "The key in etcd stays as it is; should that be lost meanwhile, what comes back is the restored patroni.dynamic.json, as old as the backup."
  commands:
  - "(etcd) read /service/zabbix-cluster/config"
  - "(write) /var/lib/zabbixdr/runs/20261226T091749Z-60a2.configuration.json"
  proof: "The file holds the settings that were found."
  undo: "It does no harm where it is left."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:01:00"
  kind: keep-configuration
  arguments:
    member: etcd-1
    configuration: 79816a6ab6fec89c97b7276d9b87aa2ba2e4c537fb994f85dd5198211546dbfa
    file: /var/lib/zabbixdr/runs/20261226T091749Z-60a2.configuration.json
# Step 4 of 28
- id: fence-zabbix-server-zbx-siteA
  node: zbx-siteA
  what: "Stop zabbix-server.service and keep it off"
  why: "It would write into a database that is taken away, and hold its values back at best."
  commands:
  - "(write) /etc/systemd/system/zabbix-server.service.d/zabbixdr-fence.conf: AssertPathExists=!/etc/systemd/system/zabbix-server.service.d/zabbixdr-fence.conf"
  - "systemctl daemon-reload"
  - "systemctl stop zabbix-server.service"
  proof: "The fence is there, systemd has read it, and the unit has no main process."
  undo: "rm /etc/systemd/system/zabbix-server.service.d/zabbixdr-fence.conf && systemctl daemon-reload; start it only once the data from before is back in its place"
  destructive: "yes"
  idempotent: "yes"
  timeLimit: "00:03:00"
  kind: fence-unit
  arguments:
    unit: zabbix-server.service
    run: 20261226T091749Z-60a2
    reason: "a point-in-time recovery runs; Resume-DrRun or Undo-DrRun takes this away again."
# Step 5 of 28
- id: fence-zabbix-server-zbx-siteB
  node: zbx-siteB
  what: "Stop zabbix-server.service and keep it off"
  why: "It would write into a database that is taken away, and hold its values back at best."
  commands:
  - "(write) /etc/systemd/system/zabbix-server.service.d/zabbixdr-fence.conf: AssertPathExists=!/etc/systemd/system/zabbix-server.service.d/zabbixdr-fence.conf"
  - "systemctl daemon-reload"
  - "systemctl stop zabbix-server.service"
  proof: "The fence is there, systemd has read it, and the unit has no main process."
  undo: "rm /etc/systemd/system/zabbix-server.service.d/zabbixdr-fence.conf && systemctl daemon-reload; start it only once the data from before is back in its place"
  destructive: "yes"
  idempotent: "yes"
  timeLimit: "00:03:00"
  kind: fence-unit
  arguments:
    unit: zabbix-server.service
    run: 20261226T091749Z-60a2
    reason: "a point-in-time recovery runs; Resume-DrRun or Undo-DrRun takes this away again."
# Step 6 of 28
- id: primary-kept
  what: "See that no server but pg-siteA takes writes"
  why: "A failover since the plan was made would have the wrong server stopped last and recovered. Once they are stopped, none moves it."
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
# Step 7 of 28
- id: fence-patroni-pg-siteB
  node: pg-siteB
  what: "Stop patroni.service and keep it off"
  why: "Patroni, and PostgreSQL with it; the primary last, since a standby would promote. Nobody may start it on the data that is being left."
  commands:
  - "(write) /etc/systemd/system/patroni.service.d/zabbixdr-fence.conf: AssertPathExists=!/etc/systemd/system/patroni.service.d/zabbixdr-fence.conf"
  - "systemctl daemon-reload"
  - "systemctl stop patroni.service"
  proof: "The fence is there, systemd has read it, and the unit has no main process."
  undo: "rm /etc/systemd/system/patroni.service.d/zabbixdr-fence.conf && systemctl daemon-reload; start it only once the data from before is back in its place"
  destructive: "yes"
  idempotent: "yes"
  timeLimit: "00:03:00"
  kind: fence-unit
  arguments:
    unit: patroni.service
    run: 20261226T091749Z-60a2
    reason: "a point-in-time recovery runs; Resume-DrRun or Undo-DrRun takes this away again."
# Step 8 of 28
- id: fence-patroni-pg-siteA
  node: pg-siteA
  what: "Stop patroni.service and keep it off"
  why: "Patroni, and PostgreSQL with it; the primary last, since a standby would promote. Nobody may start it on the data that is being left."
  commands:
  - "(write) /etc/systemd/system/patroni.service.d/zabbixdr-fence.conf: AssertPathExists=!/etc/systemd/system/patroni.service.d/zabbixdr-fence.conf"
  - "systemctl daemon-reload"
  - "systemctl stop patroni.service"
  proof: "The fence is there, systemd has read it, and the unit has no main process."
  undo: "rm /etc/systemd/system/patroni.service.d/zabbixdr-fence.conf && systemctl daemon-reload; start it only once the data from before is back in its place"
  destructive: "yes"
  idempotent: "yes"
  timeLimit: "00:03:00"
  kind: fence-unit
  arguments:
    unit: patroni.service
    run: 20261226T091749Z-60a2
    reason: "a point-in-time recovery runs; Resume-DrRun or Undo-DrRun takes this away again."
# Step 9 of 28
- id: no-server-pg-siteA
  node: pg-siteA
  what: "See that no PostgreSQL runs on /var/lib/postgresql/17/main; stop one that does"
  why: "Patroni leaves it running where it is paused, or where its stop was cut short."
  commands:
  - "/usr/lib/postgresql/17/bin/pg_ctl stop -D /var/lib/postgresql/17/main -m fast -w -t 300"
  - "/usr/lib/postgresql/17/bin/pg_ctl stop -D /var/lib/postgresql/17/main -m immediate -w -t 300"
  proof: "No process named postgres has that directory as its own."
  undo: "Patroni starts it again."
  destructive: "yes"
  idempotent: "yes"
  timeLimit: "00:08:00"
  kind: no-server
  arguments:
    data: /var/lib/postgresql/17/main
    bin: /usr/lib/postgresql/17/bin
    user: postgres
# Step 10 of 28
- id: no-server-pg-siteB
  node: pg-siteB
  what: "See that no PostgreSQL runs on /var/lib/postgresql/17/main; stop one that does"
  why: "Patroni leaves it running where it is paused, or where its stop was cut short."
  commands:
  - "/usr/lib/postgresql/17/bin/pg_ctl stop -D /var/lib/postgresql/17/main -m fast -w -t 300"
  - "/usr/lib/postgresql/17/bin/pg_ctl stop -D /var/lib/postgresql/17/main -m immediate -w -t 300"
  proof: "No process named postgres has that directory as its own."
  undo: "Patroni starts it again."
  destructive: "yes"
  idempotent: "yes"
  timeLimit: "00:08:00"
  kind: no-server
  arguments:
    data: /var/lib/postgresql/17/main
    bin: /usr/lib/postgresql/17/bin
    user: postgres
# Step 11 of 28
- id: aside-pg-siteA
  node: pg-siteA
  what: "Keep the old data as /var/lib/postgresql/17/main.before-20261226T091749Z-60a2"
  why: "The way back, and perhaps the last commits: its WAL may hold what the archive does not. Nothing is deleted."
  commands:
  - "mv /var/lib/postgresql/17/main /var/lib/postgresql/17/main.before-20261226T091749Z-60a2"
  proof: "/var/lib/zabbixdr/runs/20261226T091749Z-60a2.aside is there: it is written last."
  undo: "With patroni.service stopped: mv /var/lib/postgresql/17/main.before-20261226T091749Z-60a2 /var/lib/postgresql/17/main"
  destructive: "yes"
  idempotent: "yes"
  timeLimit: "00:01:00"
  kind: move-data
  arguments:
    unit: patroni.service
    user: postgres
    member: /var/lib/postgresql/17/main
    aside: /var/lib/postgresql/17/main.before-20261226T091749Z-60a2
    mark: /var/lib/zabbixdr/runs/20261226T091749Z-60a2.aside
# Step 12 of 28
- id: restore-pg-siteA
  node: pg-siteA
  what: "Restore 20261226-090208F (91.2 MiB) into /var/lib/postgresql/17/main"
  why: "The set had stopped by the target. Patroni must not start the server on it: it would strip the target and replay what is to be undone."
  commands:
  - "pgbackrest --stanza=zabbix-cluster --pg1-path=/var/lib/postgresql/17/main --repo=1 --set=20261226-090208F --type=name --target=PostgreSQL --target-action=promote --target-timeline=2 --delta --log-level-console=detail --log-level-stderr=off --log-timestamp restore"
  proof: "/var/lib/zabbixdr/runs/20261226T091749Z-60a2.restored is there: it is written when pgBackRest has ended well and all is on disk."
  undo: "The data from before is /var/lib/postgresql/17/main.before-20261226T091749Z-60a2."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:30:09"
  kind: restore-set
  arguments:
    run: 20261226T091749Z-60a2
    data: /var/lib/postgresql/17/main
    user: postgres
    mark: /var/lib/zabbixdr/runs/20261226T091749Z-60a2.restored
    command: "pgbackrest\u000a--stanza=zabbix-cluster\u000a--pg1-path=/var/lib/postgresql/17/main\u000a--repo=1\u000a--set=20261226-090208F\u000a--type=name\u000a--target=PostgreSQL\u000a--target-action=promote\u000a--target-timeline=2\u000a--delta\u000a--log-level-console=detail\u000a--log-level-stderr=off\u000a--log-timestamp\u000arestore"
# Step 13 of 28
- id: recover-pg-siteA
  node: pg-siteA
  what: "Start PostgreSQL without Patroni, and let it recover to restore point PostgreSQL"
  why: "Under Patroni it would be started as a standby and replay to the end of the archive, what is to be undone included. It listens on no network."
  commands:
  - "/usr/lib/postgresql/17/bin/postgres -D /var/lib/postgresql/17/main -c listen_addresses= -c unix_socket_directories=/var/lib/zabbixdr/server-20261226T091749Z-60a2 -c unix_socket_permissions=0700 -c hba_file=/var/lib/zabbixdr/server-20261226T091749Z-60a2/hba.conf -c hot_standby=off -c synchronous_standby_names= -c recovery_min_apply_delay=0 -c recovery_end_command= -c archive_cleanup_command= -c ssl=off -c logging_collector=off -c log_destination=stderr -c 'log_line_prefix=%m [%p] ' -c log_timezone=UTC -c lc_messages=C -c log_min_messages=info -c archive_mode=on -c archive_command= -c archive_library="
  proof: "PostgreSQL's own log says where it stopped, as the target's kind demands, that the recovery is complete, and that it takes connections."
  undo: "/usr/lib/postgresql/17/bin/pg_ctl stop -D /var/lib/postgresql/17/main -m fast -w -t 600; the data from before is /var/lib/postgresql/17/main.before-20261226T091749Z-60a2."
  destructive: "no"
  idempotent: "yes"
  timeLimit: 1.00:00:00
  kind: recover
  arguments:
    run: 20261226T091749Z-60a2
    bin: /usr/lib/postgresql/17/bin
    data: /var/lib/postgresql/17/main
    aside: /var/lib/postgresql/17/main.before-20261226T091749Z-60a2
    options: "-c\u000alisten_addresses=\u000a-c\u000aunix_socket_directories=/var/lib/zabbixdr/server-20261226T091749Z-60a2\u000a-c\u000aunix_socket_permissions=0700\u000a-c\u000ahba_file=/var/lib/zabbixdr/server-20261226T091749Z-60a2/hba.conf\u000a-c\u000ahot_standby=off\u000a-c\u000asynchronous_standby_names=\u000a-c\u000arecovery_min_apply_delay=0\u000a-c\u000arecovery_end_command=\u000a-c\u000aarchive_cleanup_command=\u000a-c\u000assl=off\u000a-c\u000alogging_collector=off\u000a-c\u000alog_destination=stderr\u000a-c\u000alog_line_prefix=%m [%p] \u000a-c\u000alog_timezone=UTC\u000a-c\u000alc_messages=C\u000a-c\u000alog_min_messages=info\u000a-c\u000aarchive_mode=on\u000a-c\u000aarchive_command=\u000a-c\u000aarchive_library="
    goal: Name
    target: PostgreSQL
    set: 20261226-090208F
    repository: "1"
    timeline: "2"
    node: pg-siteA
# Step 14 of 28
- id: checked-pg-siteA
  node: pg-siteA
  what: "Ask the recovered database for Zabbix's version, hosts, items and newest value"
  why: "The last look before the service is given this data; going back costs nothing yet."
  commands:
  - "psql -XAtq -v ON_ERROR_STOP=1 -h /var/lib/zabbixdr/server-20261226T091749Z-60a2 -p 5433 -d zabbix -c 'SELECT (SELECT mandatory FROM dbversion), (SELECT count(*) FROM hosts), (SELECT count(*) FROM items), coalesce(greatest((SELECT max(last.clock) FROM (SELECT itemid FROM items ORDER BY itemid DESC LIMIT 1000) item, LATERAL (SELECT clock FROM history WHERE itemid = item.itemid ORDER BY clock DESC LIMIT 1) last), (SELECT max(last.clock) FROM (SELECT itemid FROM items ORDER BY itemid DESC LIMIT 1000) item, LATERAL (SELECT clock FROM history_uint WHERE itemid = item.itemid ORDER BY clock DESC LIMIT 1) last)), 0)'"
  proof: "It answers, as Zabbix's database; a value that is newer than the target is told as a warning."
  undo: "Nothing is changed by it."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:10:00"
  kind: data-checked
  arguments:
    run: 20261226T091749Z-60a2
    bin: /usr/lib/postgresql/17/bin
    data: /var/lib/postgresql/17/main
    aside: /var/lib/postgresql/17/main.before-20261226T091749Z-60a2
    options: "-c\u000alisten_addresses=\u000a-c\u000aunix_socket_directories=/var/lib/zabbixdr/server-20261226T091749Z-60a2\u000a-c\u000aunix_socket_permissions=0700\u000a-c\u000ahba_file=/var/lib/zabbixdr/server-20261226T091749Z-60a2/hba.conf\u000a-c\u000ahot_standby=off\u000a-c\u000asynchronous_standby_names=\u000a-c\u000arecovery_min_apply_delay=0\u000a-c\u000arecovery_end_command=\u000a-c\u000aarchive_cleanup_command=\u000a-c\u000assl=off\u000a-c\u000alogging_collector=off\u000a-c\u000alog_destination=stderr\u000a-c\u000alog_line_prefix=%m [%p] \u000a-c\u000alog_timezone=UTC\u000a-c\u000alc_messages=C\u000a-c\u000alog_min_messages=info\u000a-c\u000aarchive_mode=on\u000a-c\u000aarchive_command=\u000a-c\u000aarchive_library="
    goal: Name
    target: PostgreSQL
    set: 20261226-090208F
    repository: "1"
    timeline: "2"
    node: pg-siteA
# Step 15 of 28
- id: seal-pg-siteA
  node: pg-siteA
  what: "Start the server again with archiving, write a checkpoint, switch the WAL segment, and wait until the archive has the new timeline's first"
  why: "A server that follows the new timeline, or recovers along it, needs its history and its first segment. From here on there is no way back: a server with the data from before finds that history, which is not its own, and does not start under Patroni."
  commands:
  - "/usr/lib/postgresql/17/bin/pg_ctl stop -D /var/lib/postgresql/17/main -m fast -w -t 600"
  - "/usr/lib/postgresql/17/bin/postgres -D /var/lib/postgresql/17/main -c listen_addresses= -c unix_socket_directories=/var/lib/zabbixdr/server-20261226T091749Z-60a2 -c unix_socket_permissions=0700 -c hba_file=/var/lib/zabbixdr/server-20261226T091749Z-60a2/hba.conf -c hot_standby=off -c synchronous_standby_names= -c recovery_min_apply_delay=0 -c recovery_end_command= -c archive_cleanup_command= -c ssl=off -c logging_collector=off -c log_destination=stderr -c 'log_line_prefix=%m [%p] ' -c log_timezone=UTC -c lc_messages=C -c log_min_messages=info -c archive_mode=on -c 'archive_command=pgbackrest --stanza=zabbix-cluster archive-push %p'"
  - "psql -XAtq -v ON_ERROR_STOP=1 -h /var/lib/zabbixdr/server-20261226T091749Z-60a2 -p 5433 -d zabbix -c CHECKPOINT -c 'SELECT pg_walfile_name(pg_switch_wal())'"
  proof: "Neither the segment nor a timeline's history has a .ready file any more."
  undo: "There is none by Undo-DrRun: the data from before would have to be made a timeline beyond the new one."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:30:00"
  kind: seal-timeline
  arguments:
    run: 20261226T091749Z-60a2
    bin: /usr/lib/postgresql/17/bin
    data: /var/lib/postgresql/17/main
    aside: /var/lib/postgresql/17/main.before-20261226T091749Z-60a2
    options: "-c\u000alisten_addresses=\u000a-c\u000aunix_socket_directories=/var/lib/zabbixdr/server-20261226T091749Z-60a2\u000a-c\u000aunix_socket_permissions=0700\u000a-c\u000ahba_file=/var/lib/zabbixdr/server-20261226T091749Z-60a2/hba.conf\u000a-c\u000ahot_standby=off\u000a-c\u000asynchronous_standby_names=\u000a-c\u000arecovery_min_apply_delay=0\u000a-c\u000arecovery_end_command=\u000a-c\u000aarchive_cleanup_command=\u000a-c\u000assl=off\u000a-c\u000alogging_collector=off\u000a-c\u000alog_destination=stderr\u000a-c\u000alog_line_prefix=%m [%p] \u000a-c\u000alog_timezone=UTC\u000a-c\u000alc_messages=C\u000a-c\u000alog_min_messages=info\u000a-c\u000aarchive_mode=on\u000a-c\u000aarchive_command=pgbackrest --stanza=zabbix-cluster archive-push %p"
# Step 16 of 28
- id: rest-pg-siteA
  node: pg-siteA
  what: "Stop the recovered server in order"
  why: "Patroni starts it from here on."
  commands:
  - "/usr/lib/postgresql/17/bin/pg_ctl stop -D /var/lib/postgresql/17/main -m fast -w -t 600"
  proof: "Its unit runs no more, and pg_controldata calls the cluster shut down."
  undo: "Nothing need be: the server is in no service yet."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:15:00"
  kind: stop-standalone
  arguments:
    run: 20261226T091749Z-60a2
    bin: /usr/lib/postgresql/17/bin
    data: /var/lib/postgresql/17/main
    aside: /var/lib/postgresql/17/main.before-20261226T091749Z-60a2
    options: "-c\u000alisten_addresses=\u000a-c\u000aunix_socket_directories=/var/lib/zabbixdr/server-20261226T091749Z-60a2\u000a-c\u000aunix_socket_permissions=0700\u000a-c\u000ahba_file=/var/lib/zabbixdr/server-20261226T091749Z-60a2/hba.conf\u000a-c\u000ahot_standby=off\u000a-c\u000asynchronous_standby_names=\u000a-c\u000arecovery_min_apply_delay=0\u000a-c\u000arecovery_end_command=\u000a-c\u000aarchive_cleanup_command=\u000a-c\u000assl=off\u000a-c\u000alogging_collector=off\u000a-c\u000alog_destination=stderr\u000a-c\u000alog_line_prefix=%m [%p] \u000a-c\u000alog_timezone=UTC\u000a-c\u000alc_messages=C\u000a-c\u000alog_min_messages=info\u000a-c\u000aarchive_mode=on\u000a-c\u000aarchive_command=pgbackrest --stanza=zabbix-cluster archive-push %p"
# Step 17 of 28
- id: still-off
  what: "See that pg-siteB is still kept off"
  why: "With synchronous replication Patroni's kept keys hold them back; without, only that they do not run."
  commands:
  - "(systemd) ActiveState of Patroni, and its fence"
  - "(PostgreSQL) whether it answers"
  proof: "Each Patroni is fenced and down, and no PostgreSQL answers there."
  undo: "Nothing is changed by it."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:01:00"
  kind: still-off
  arguments:
    pg-siteB: patroni.service
# Step 18 of 28
- id: unfence-patroni-pg-siteA
  node: pg-siteA
  what: "Take the fence of patroni.service away, and start it"
  why: "Its data is recovered and at rest."
  commands:
  - "rm -f -- /etc/systemd/system/patroni.service.d/zabbixdr-fence.conf"
  - "systemctl daemon-reload"
  - "systemctl start --no-block patroni.service"
  proof: "The fence is gone, and systemd calls the unit active or activating."
  undo: "systemctl stop patroni.service"
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:01:00"
  kind: unfence-unit
  arguments:
    unit: patroni.service
# Step 19 of 28
- id: leads-pg-siteA
  node: pg-siteA
  what: "Wait until it is the primary, on its new timeline"
  why: "The others are kept off. Patroni takes a server that went back in time for too far behind (maximum_lag_on_failover), and is told to give it the lead."
  commands:
  - "(Patroni) GET /patroni"
  - "(Patroni, where its server runs for 5 s and does not lead) POST /failover"
  proof: "Patroni calls it a running primary, and PostgreSQL itself is not in recovery and writes its new timeline."
  undo: "There is no way back: what is written from now on is in the new timeline alone. The data from before is kept."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:10:00"
  kind: leads-again
  arguments:
    timeline: "2"
# Step 20 of 28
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
# Step 21 of 28
- id: unfence-zabbix-server-zbx-siteA
  node: zbx-siteA
  what: "Take the fence of zabbix-server.service away, and start it"
  why: "The primary is there; it need not wait for the backup."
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
# Step 22 of 28
- id: unfence-zabbix-server-zbx-siteB
  node: zbx-siteB
  what: "Take the fence of zabbix-server.service away, and start it"
  why: "The primary is there; it need not wait for the backup."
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
# Step 23 of 28
- id: unfence-patroni-pg-siteB
  node: pg-siteB
  what: "Take the fence of patroni.service away, and start it"
  why: "The primary is there on the new timeline: it follows, and cannot lead."
  commands:
  - "rm -f -- /etc/systemd/system/patroni.service.d/zabbixdr-fence.conf"
  - "systemctl daemon-reload"
  - "systemctl start --no-block patroni.service"
  proof: "The fence is gone, and systemd calls the unit active or activating."
  undo: "systemctl stop patroni.service"
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:01:00"
  kind: unfence-unit
  arguments:
    unit: patroni.service
# Step 24 of 28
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
# Step 25 of 28
- id: full-backup
  node: pg-siteA
  what: "Take a full backup, and expire nothing"
  why: "The sets from before lead to the timeline that was left; a replica that is made anew, and the next recovery, need one of this."
  commands:
  - "pgbackrest --stanza=zabbix-cluster --repo=1 --type=full --no-expire-auto --annotation=zabbixdr-run=20261226T091749Z-60a2 --log-level-console=detail --log-level-stderr=off --log-timestamp backup"
  proof: "pgBackRest lists the new set, its WAL is archived, and it has no page errors."
  undo: "It can stay: nothing depends on it."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "01:00:18"
  kind: full-backup
  arguments:
    run: 20261226T091749Z-60a2
    user: postgres
    command: "pgbackrest\u000a--stanza=zabbix-cluster\u000a--repo=1\u000a--type=full\u000a--no-expire-auto\u000a--annotation=zabbixdr-run=20261226T091749Z-60a2\u000a--log-level-console=detail\u000a--log-level-stderr=off\u000a--log-timestamp\u000abackup"
    repository: "1"
# Step 26 of 28
- id: follows-pg-siteB
  node: pg-siteB
  what: "Wait until it streams from pg-siteA"
  why: "Patroni rewinds it to the new timeline by itself, or makes it anew."
  commands:
  - "(PostgreSQL) SELECT received_tli, status FROM pg_stat_wal_receiver"
  proof: "PostgreSQL there receives a stream of the primary's timeline."
  undo: "Nothing is changed by it."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:30:09"
  kind: follows
  arguments:
    primary: pg-siteA
# Step 27 of 28
- id: write
  what: "Commit through PostgreSQL, at the primary"
  why: "A primary that takes a commit, synchronous standby included, is what all of this is for."
  commands:
  - "psql -XAtq -v ON_ERROR_STOP=1 -h /var/run/postgresql -p 5433 -d zabbix -c 'SELECT pg_logical_emit_message(true, '\\''zabbixdr'\\'', '\\''20261226T091749Z-60a2'\\'')'"
  proof: "psql prints the position in the WAL at which it was committed."
  undo: "It leaves nothing but a message in the WAL."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:02:00"
  kind: prove-write
  arguments:
    servers: "pg-siteA,pg-siteB"
    user: postgres
    arguments: "-XAtq\u000a-v\u000aON_ERROR_STOP=1\u000a-h\u000a/var/run/postgresql\u000a-p\u000a5433\u000a-d\u000azabbix\u000a-c\u000aSELECT pg_logical_emit_message(true, 'zabbixdr', '20261226T091749Z-60a2')"
# Step 28 of 28
- id: end-pg-siteA
  node: pg-siteA
  what: "Delete what the run's own units left there"
  why: "It is of no more use. /var/lib/postgresql/17/main.before-20261226T091749Z-60a2 stays: delete it once you are sure that you need it no more."
  commands:
  - "systemctl stop zabbixdr-20261226T091749Z-60a2-restore-pg-siteA"
  - "systemctl stop zabbixdr-20261226T091749Z-60a2-server"
  - "systemctl stop zabbixdr-20261226T091749Z-60a2-full-backup"
  - "rm -rf -- /var/lib/zabbixdr/server-20261226T091749Z-60a2"
  proof: "The node knows no unit of these names, and the folder of the socket is gone."
  undo: "Nothing need be: no data is touched."
  destructive: "no"
  idempotent: "yes"
  timeLimit: "00:15:00"
  kind: end-units
  arguments:
    run: 20261226T091749Z-60a2
    units: "restore-pg-siteA server full-backup"
