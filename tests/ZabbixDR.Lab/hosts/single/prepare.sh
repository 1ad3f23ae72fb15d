#!/bin/sh
# Does what an administrator does after the installation of the packages; called as: prepare.sh VERSION
set -eu
install --directory --owner=postgres --group=postgres --mode=2770 /mnt/backup/pgbackrest

# Debian's package has created and started an instance. On Rocky, this is postgresql-VERSION-setup initdb.
[ -d "/var/lib/pgsql/$1" ] || exit 0
data=/var/lib/pgsql/$1/data
runuser -u postgres -- "/usr/pgsql-$1/bin/initdb" --locale=C.UTF-8 -A scram-sha-256 --auth-local=peer "$data"
printf '%s\n' "logging_collector = on" "log_filename = 'postgresql-%a.log'" >>"$data/postgresql.conf"
systemctl --quiet enable --now "postgresql-$1"
