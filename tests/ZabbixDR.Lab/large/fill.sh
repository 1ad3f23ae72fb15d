#!/bin/bash
# Fills the stopped database of a single server without writing WAL, and then moves its WAL on by many segments.
# Arguments: the folder with the scripts, PostgreSQL's programs, its data, its configuration, and the divisor of sizes.
set -euo pipefail
cd "$1"
PATH=$2:$PATH data=$3 divisor=$5
options="-c config_file=$4/postgresql.conf -c archive_mode=off -c wal_level=minimal -c max_wal_senders=0 -c fsync=off"
pg_ctl --silent --wait -D "$data" -l /dev/null -o "$options -c shared_buffers=512MB" start
psql -Xq -v ON_ERROR_STOP=1 -d zabbix -v hosts=$((20000 / divisor)) -v events=$((2000000 / divisor)) \
    -v partitions=$((8000 / divisor)) -f configuration.sql -f past.sql -c 'VACUUM ANALYZE'
pg_ctl --silent --wait --timeout 600 -D "$data" stop

next=$(python3 long-archive.py /mnt/backup/pgbackrest/archive/zabbix/*-1 $((1000000 / divisor)))
pg_resetwal --next-wal-file "$next" "$data" >/dev/null
