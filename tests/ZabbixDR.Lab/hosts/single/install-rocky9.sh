#!/bin/sh
# Adds the unit that PGDG's server package has; called as: install-rocky9.sh VERSION
# The package creates no instance, and leaves the unit disabled.
set -eu
home=/var/lib/pgsql/$1
programs=/usr/pgsql-$1/bin
install --directory --owner=postgres --group=postgres --mode=700 "$home" "$home/data" "$home/backups"

cat >"$programs/postgresql-$1-check-db-dir" <<'CHECK'
#!/bin/sh
[ -f "$1/PG_VERSION" ] && [ -d "$1/base" ] && exit 0
echo "\"$1\" is missing or empty."
exit 1
CHECK
chmod 755 "$programs/postgresql-$1-check-db-dir"

cat >"/usr/lib/systemd/system/postgresql-$1.service" <<UNIT
[Unit]
Description=PostgreSQL $1 database server
After=syslog.target
After=network-online.target

[Service]
Type=notify
User=postgres
Group=postgres
Environment=PGDATA=$home/data/
OOMScoreAdjust=-1000
Environment=PG_OOM_ADJUST_FILE=/proc/self/oom_score_adj
Environment=PG_OOM_ADJUST_VALUE=0
ExecStartPre=$programs/postgresql-$1-check-db-dir \${PGDATA}
ExecStart=$programs/postgres -D \${PGDATA}
ExecReload=/bin/kill -HUP \$MAINPID
KillMode=mixed
KillSignal=SIGINT
TimeoutSec=0
TimeoutStartSec=0
TimeoutStopSec=1h

[Install]
WantedBy=multi-user.target
UNIT
systemctl daemon-reload
