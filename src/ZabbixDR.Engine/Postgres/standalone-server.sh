# shellcheck shell=dash
# Becomes a PostgreSQL server without Patroni. It follows StandaloneServer.Prelude.
set -eu
bin=$1 data=$2 elsewhere=$3 folder=$5
[ -e "$elsewhere/PG_VERSION" ] || elsewhere=
in_use=${4:-${elsewhere:-$data}}/postgresql.conf
shift 5
printf '%s\n' "${fetch_wal:?}" >"$folder/fetch-wal.sh"
# Under SELinux, a file keeps the label of the place where it was made, and a confined PostgreSQL needs that of its data.
# The copy was made beside it, and the folder has its socket and its restore_command.
if id -Z >/dev/null 2>&1; then chcon -R --reference="${elsewhere:-$data}" -- "$folder" ${elsewhere:+"$data"} || :; fi
# The service's unit may allow a larger stack, and PostgreSQL refuses a max_stack_depth above the limit.
ulimit -s "$(ulimit -H -s)"
setting() {
    "${4:-$bin}/postgres" -C "$1" -D "$3" -c "data_directory=$3" -c "config_file=$2" -c recovery_target= \
        -c recovery_target_lsn= -c recovery_target_name= -c recovery_target_time= -c recovery_target_xid= 2>/dev/null
}
# The file in use may be lost, and that of the backup may include others that this host lacks. The last resort has only
# the libraries, also from the copies that Patroni keeps in the data directory.
grep -hsiE '^[[:blank:]]*(shared_preload_libraries|dynamic_library_path)' \
    "$data/postgresql.base.conf.backup" "$data/postgresql.conf.backup" \
    "$data/postgresql.base.conf" "$data/postgresql.conf" >"$folder/libraries.conf" || :
# After a major upgrade, the settings, the timelines and the limits in use are those of another database. But Debian's
# backups have no settings. So TimescaleDB and the libraries in use are loaded too, as far as this version has them.
version=$(cat -- "${elsewhere:-$data}/PG_VERSION" 2>/dev/null) || :
if [ "$version" -ne "$(cat -- "$data/PG_VERSION")" ] 2>/dev/null; then
    programs=$(sed 's,/postgres\( .*\)\?$,,' "$elsewhere/postmaster.opts") || programs=$bin
    names=$(
        setting shared_preload_libraries "$folder/libraries.conf" "$data" || :
        setting shared_preload_libraries "$in_use" "$elsewhere" "$programs" || :
    )
    libraries=
    for name in timescaledb $(printf '%s\n' "$names" | tr ',"' '  '); do
        name=${name##*/}
        for place in lib lib/postgresql lib64/pgsql; do
            if [ -f "$bin/../$place/${name%.so}.so" ]; then libraries=${libraries:+$libraries,}$name; fi
        done
    done
    set -- "$@" -c "shared_preload_libraries=$libraries"
    elsewhere='' in_use=$data/postgresql.conf
fi
for file in "$in_use" "$data/postgresql.conf" "$folder/libraries.conf"; do
    if setting port "$file" "$data" >/dev/null; then break; fi
done
# The libraries that were loaded at the time of the backup may be uninstalled by now.
for name in shared_preload_libraries session_preload_libraries local_preload_libraries dynamic_library_path; do
    if value=$(setting "$name" "$in_use" "${elsewhere:-$data}"); then set -- -c "$name=$value" "$@"; fi
done
# A replay fills pg_wal up to these sizes within minutes. That WAL must also fit the volume of the pg_wal in use, to
# which it may move. PostgreSQL demands two segments for both sizes. Some WAL is kept for a standby that is rewound.
WAL_SEGMENT_MB=$(LC_ALL=C "$bin/pg_controldata" -D "$data" | awk '/^Bytes per WAL segment/ { printf "%d", $NF / 1048576 }')
least=$((2 * ${WAL_SEGMENT_MB:-16}))
size=$(free_space "$data/pg_wal/" ${elsewhere:+"$elsewhere/pg_wal/"} | share "$least" 2048)
set -- -c "min_wal_size=${least}MB" -c "max_wal_size=${size}MB" -c "shared_buffers=$(free_memory '' | share 32 4096)MB" "$@"
if value=$(setting wal_keep_size "$file" "$data") && [ "$value" -gt 128 ]; then set -- -c wal_keep_size=128 "$@"; fi
if value=$(setting wal_keep_segments "$file" "$data") && [ "$value" -gt 8 ]; then set -- -c wal_keep_segments=8 "$@"; fi
case " $* " in *' fsync=off '*) WAL_IS_FLUSHED='' ;; *) WAL_IS_FLUSHED=yes ;; esac
export WAL_SEGMENT_MB WAL_IS_FLUSHED
# If the node runs out of memory all the same, the kernel must end this server, and not the one in use.
echo 1000 2>/dev/null >/proc/self/oom_score_adj || :
# A primary ignores a target that an earlier recovery has left in its files, but this server would stop there. Only what
# pgBackRest or ALTER SYSTEM has written counts: the restore removes all older lines of that form.
for default in '=' _lsn= _name= _time= _xid= _inclusive=on _timeline=latest; do
    grep -qs "^recovery_target${default%=*} = " "$data/postgresql.auto.conf" || set -- -c "recovery_target$default" "$@"
done
# The archive lacks the history of the timeline on which archiving began. The recovery works without it. But the history
# of the new timeline would then lack the older ones, and pg_rewind would find no common ancestor with a standby.
if [ -n "$elsewhere" ] && [ -e "$data/backup_label" ]; then
    history=pg_wal/$(awk '/^START TIMELINE: / { printf "%08X", $3 }' "$data/backup_label").history
    if [ -f "$elsewhere/$history" ]; then cp -- "$elsewhere/$history" "$data/$history"; fi
fi
# A server stops its recovery if one of these limits is lower than the primary's was when it wrote the WAL (PostgreSQL,
# "Hot Standby", Administrator's Overview). The control file has the primary's last values.
control() {
    for d in "$data" "$elsewhere"; do
        if [ -z "$d" ] || [ ! -e "$d/global/pg_control" ]; then continue; fi
        # A damaged file may be the reason for the recovery. pg_controldata warns, and prints its values all the same.
        values=$(LC_ALL=C "$bin/pg_controldata" -D "$d" 2>&1) || continue
        case $values in *'pg_controldata: warning: '* | *'WARNING: '*) ;; *) printf '%s\n' "$values" ;; esac
    done
}
controls=$(control)
largest() {
    printf '%s\n' "$controls" |
        awk -F: -v name="$1 setting" '$1 == name && $2 + 0 > most { most = $2 + 0 } END { print most + 0 }'
}
# These shape the WAL that it writes. With track_commit_timestamp off, it would delete the commit times.
for name in wal_level wal_log_hints track_commit_timestamp; do
    value=$(printf '%s\n' "$controls" | sed -n "s/^$name setting: *//p" | grep -vx minimal | tail -n 1)
    if [ -n "$value" ]; then set -- -c "$name=$value" "$@"; fi
done
# A temporary copy reads all chunks of a table in one query, so it gets more locks. Recovered data must keep its limit:
# PostgreSQL writes that into the WAL, and a standby with a lower one stops there.
locks=$(largest max_locks_per_xact)
case $* in *zabbixdr.is_temporary=on*) locks=$((locks + 100000 / ($(largest max_connections) + 1))) ;; esac
exec "$bin/postgres" -D "$data" -c "config_file=$file" \
    -c "max_connections=$(largest max_connections)" \
    -c "max_worker_processes=$(largest max_worker_processes)" \
    -c "max_wal_senders=$(largest max_wal_senders)" \
    -c "max_prepared_transactions=$(largest max_prepared_xacts)" \
    -c "max_locks_per_transaction=$locks" \
    "$@"
