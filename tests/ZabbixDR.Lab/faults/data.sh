# shellcheck shell=bash
# What happens to the data of a server, by accident or by hand. Nothing here is undone: a recovery must follow.
# See common.sh. On a cluster, Patroni must be paused.

SNAPSHOT=/var/tmp/snapshot
TEST_COPY=/var/tmp/test-restore

stop_server() { as_postgres "$PROGRAMS/pg_ctl" stop -s -m immediate -D "$DATA"; }

crash_server() { stop_server; }

# Unlike start, restart uses the options with which Patroni has started the server.
start_server() { as_postgres "$PROGRAMS/pg_ctl" restart -s -D "$DATA" -l /tmp/started.log </dev/null >/dev/null 2>&1; }

is_primary() { is_true 'not pg_is_in_recovery()'; }

empty_folder() { find "$1/" -mindepth 1 -delete; }

# --- By hand

take_snapshot() {
    stop_server
    cp -a "$DATA" $SNAPSHOT
    [ ! -L "$DATA/pg_wal" ] || cp -a "$DATA/pg_wal/" $SNAPSHOT-wal
    start_server
}

revert_to_snapshot() {
    stop_server
    if [ -L "$DATA/pg_wal" ]; then
        empty_folder "$DATA/pg_wal"
        mv $SNAPSHOT-wal/* "$DATA/pg_wal/"
        rmdir $SNAPSHOT-wal
    fi
    rm -r "$DATA"
    mv $SNAPSHOT "$DATA"
    start_server
}

# The next segment has the next name, but does not continue the last one.
reset_wal() {
    crash_server
    rm -f "$DATA/postmaster.pid" "$DATA"/pg_wal/????????????????????????
    as_postgres "$PROGRAMS/pg_resetwal" -f "$DATA"
    start_server
}

# A copy keeps archive_command, so it puts its own WAL into the archive.
start_copy() {
    local archive="pgbackrest --stanza=$STANZA --pg1-path=$TEST_COPY --no-archive-async archive-push %p"
    sql "select format('%s = %s', name, setting) from pg_settings where name in ('max_connections',
        'max_worker_processes', 'max_locks_per_transaction', 'max_wal_senders', 'max_prepared_transactions')" \
        >$TEST_COPY/postgresql.conf
    printf '%s\n' 'archive_mode = on' "archive_command = '$archive'" >>$TEST_COPY/postgresql.auto.conf
    echo 'local all all peer' >$TEST_COPY/pg_hba.conf
    as_postgres "$PROGRAMS/pg_ctl" start -s -D $TEST_COPY -o '-p 5544 -h ""' -l $TEST_COPY/test.log </dev/null
    PGPORT=5544 await is_primary
}

archive_from_copy() {
    local segment
    PGPORT=5544 sql 'create table only_in_copy ()'
    segment=$(PGPORT=5544 sql 'select pg_walfile_name(pg_switch_wal())')
    PGPORT=5544 await is_true "last_archived_wal = '$segment' from pg_stat_archiver"
}

remove_copy() {
    as_postgres "$PROGRAMS/pg_ctl" stop -s -m immediate -D $TEST_COPY
    rm -r $TEST_COPY
}

restore_test_copy() {
    install -d -o postgres -g postgres -m 700 $TEST_COPY
    pgbackrest_as_postgres restore --pg1-path=$TEST_COPY
    start_copy
    archive_from_copy
    remove_copy
}

keep_old_host() {
    stop_server
    cp -aL "$DATA" $TEST_COPY
}

has_archived_history() { pgbackrest_as_postgres repo-ls --recurse "archive/$STANZA" | grep -q "/$1.history"; }

# It goes on with the timeline that the recovery has left. Its own cron job then expires every backup of its successor.
boot_old_host() {
    await has_archived_history "$(sql 'select left(pg_walfile_name(pg_current_wal_lsn()), 8)')"
    sleep 2
    start_copy
    PGPORT=5544 sql 'create table only_on_old_host ()'
    pgbackrest_as_postgres backup --type=full --start-fast --pg1-path=$TEST_COPY --pg1-port=5544 \
        --no-backup-standby --repo1-retention-full=1
    remove_copy
}

take_dump() { as_postgres "$PROGRAMS/pg_dumpall" >/var/tmp/dump.sql; }

load_dump_into_new_instance() {
    local options=(-E UTF8 --no-sync)
    stop_server
    if [ -L "$DATA/pg_wal" ]; then
        options+=(--waldir "$(readlink "$DATA/pg_wal")")
        empty_folder "$DATA/pg_wal"
    fi
    mv "$DATA" /var/tmp/old
    as_postgres "$PROGRAMS/initdb" "${options[@]}" "$DATA"
    cp -p /var/tmp/old/{*.conf,postmaster.opts} "$DATA"
    start_server
    as_postgres PGOPTIONS='-c synchronous_commit=local' "$PROGRAMS/psql" -Xq </var/tmp/dump.sql
}

# As pgBackRest's manual has it. The settings of the recovery stay in postgresql.auto.conf.
recover_by_hand() {
    if [ -e "$DATA/postmaster.pid" ]; then stop_server; fi
    cp -p "$DATA/postmaster.opts" /var/tmp/ || true
    pgbackrest_as_postgres restore --delta --force --link-all
    cp -p /var/tmp/postmaster.opts "$DATA" || true
    start_server
    await is_primary
}

# Makes the restore of any set fail. pgBackRest would try each file again for most of a minute.
break_backups() {
    set_backup_mode 0
    printf '[global:restore]\njob-retry=0\n' >>"$(pgbackrest_settings)"
}

repair_backups() {
    set_backup_mode 640
    sed -i '/^\[global:restore\]$/,+1d' "$(pgbackrest_settings)"
}

set_backup_mode() { find /mnt/backup/pgbackrest/backup/*/2*/ -mindepth 2 -type f -exec chmod "$1" {} +; }

# --- By accident. systemd or a person then tries to start the server, so its log has the error.

file_of() { echo "$DATA/$(sql "select pg_relation_filepath('$1')" zabbix)"; }

garble() { tr '\0' '\356' </dev/zero | dd of="$1" bs=8192 seek="$2" count=1 iflag=fullblock conv=notrunc status=none; }

# damage_table TABLE COMMAND [ARGUMENT]. Without checksums, only a query or a backup can notice.
damage_table() {
    local file
    file=$(file_of "$1")
    stop_server
    "$2" "$file" "${@:3}"
    start_server
    if sql "select count(*) from $1" zabbix; then return 1; fi
    pgbackrest_as_postgres --type=diff backup
}

damage_page() { damage_table frozen_rows garble 5; }

lose_table_file() { damage_table frozen_rows rm; }

crash_with() {
    crash_server
    "$@"
    start_server || true
}

damage_control_file() { crash_with garble "$DATA/global/pg_control" 0; }

# After a crash, the recovery would write the log anew, and nobody could tell that older commits are missing.
lose_commit_log() {
    stop_server
    empty_folder "$DATA/pg_xact"
    start_server || true
}

# A new disk is mounted in the place of the lost one.
lose_data_disk() {
    if [[ $DATA == /data/* ]]; then crash_with empty_folder /data; else crash_with rm -r "$DATA"; fi
}

lose_wal_volume() { crash_with empty_folder /pgwal; }
