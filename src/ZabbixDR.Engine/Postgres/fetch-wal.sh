# shellcheck shell=dash
# The restore_command of a server that replays archived WAL. The arguments are a call of pgBackRest's archive-get, which
# ends with the file's name and its path. PostgreSQL runs it in the data directory.
set -u
name='' path=''
eval "name=\${$(($# - 1))} path=\${$#}"

# The spool of the user's configuration belongs to the server in use. Ours is among the temporary files, which each
# start of PostgreSQL removes and no backup includes. So it has no stale segment, and needs no cleanup.
spool=$PWD/base/pgsql_tmp/pgsql_tmp.zabbixdr-wal

# The data grows during the replay, and a service may use the same disk. So the queue shrinks with the free space, down
# to the size that the disk estimates include (RecoverySpace). The replay is a single process, which must not wait for
# a core. So the eight processes that prefetch get a lower priority. Code 2 says that nothing was tried.
prefetch() {
    megabytes=$(df -m --output=avail,size . | awk 'END { n = int(($1 - $2 / 20) / 8); print (n > 512 ? 512 : n < 64 ? 64 : n) }')
    # pgBackRest queues at least two segments, however large they are.
    [ "$megabytes" -ge $((2 * ${WAL_SEGMENT_MB:-16})) ] || return 2
    # If the asynchronous process cannot work here, each segment would wait for the timeout. So after three failures in
    # a row, nothing more is prefetched.
    failures=0
    [ ! -e "$spool/failures" ] || failures=$(wc -l <"$spool/failures")
    [ "$failures" -lt 3 ] || return 2
    # From 2.58 on, pgBackRest fails if its option priority is below its nice value (cfgLoad in load.c). The variable
    # overrides the user's file. Older versions only warn of it.
    PGBACKREST_PRIORITY=$(nice -n 10 nice) nice -n 10 "$@" --archive-async --archive-missing-retry \
        --archive-timeout=10 --spool-path="$spool" --archive-get-queue-max="${megabytes}MB" --process-max=8 2>/dev/null
    code=$?
    if [ "$code" -gt 1 ]; then echo "$name" >>"$spool/failures"; fi
    return "$code"
}

# History files are never queued.
case $name in *.*) exec "$@" --no-archive-async ;; esac

# A prefetch takes a second if it has fewer segments than processes, because pgBackRest ends the idle ones in turn.
# So the first three segments are fetched directly: a short replay needs no more. The same holds for a segment that
# PostgreSQL reads again, as it does at the end of a recovery.
position=$((0x${name#????????})) count=0 last=0
[ ! -s "$spool/fetched" ] || read -r count last <"$spool/fetched"
if [ "$count" -lt 3 ] || [ "$position" -le "$last" ]; then
    (exit 2)
else
    # The replay waits for each start of pgBackRest. So only every fourth segment goes through it, which is enough to
    # refill the queue. The others are taken from the queue directly.
    case $name in
        *[048C]) prefetch "$@" ;;
        *) mv -- "$spool"/archive/*/in/"$name" "$path" 2>/dev/null || prefetch "$@" ;;
    esac
fi
code=$?

# Two asynchronous processes can race for pgBackRest's lock (cmdArchiveGet in get.c), and the call then times out on an
# intact archive. Its answer "not found" may come from a listing that is older than the segment, and would end the
# recovery early. So only a synchronous call decides that a file is missing or unreadable.
if [ "$code" -le 1 ] && [ -e "$spool/failures" ]; then rm -f -- "$spool/failures"; fi
[ "$code" -eq 0 ] || "$@" --no-archive-async || exit
{ [ -d "$spool" ] || mkdir -p -- "$spool"; echo "$((count + 1)) $position" >"$spool/fetched"; } 2>/dev/null

# PostgreSQL flushes each segment before it reads it (KeepFileRestoredFromArchive). This flushes the next one meanwhile.
if [ "$code" -eq 0 ] && [ -n "${WAL_IS_FLUSHED:-}" ]; then
    set -- "$spool"/archive/*/in/*[0-9A-F]
    sync -- "$1" >/dev/null 2>&1 &
fi
