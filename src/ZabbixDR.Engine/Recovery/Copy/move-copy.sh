# shellcheck shell=dash
# Lets the copy replay to just before the commit record at a position, or to just after it. It prints "moved" only if
# the server reports exactly that position, and otherwise the reason. It runs in the copy's directory, under
# temporary-copy.sh. The sizes of page headers and the layout of a record are those of xlog_internal.h and xlogrecord.h.
set -eu
commit=$1 xid=$2 side=$3
: "${COPY_PSQL:?} ${COPY_SERVER:?} ${WAL_PAGE:?}"
read -r limit size <./limit
fail() { echo "$1"; exit 1; }
find_segment() { for segment in "segment.$((commit / size))."*; do [ -e "$segment" ]; done; }

is_at_limit() {
    grep -qs '^ready' data/postmaster.pid || return 1
    query="SELECT CASE WHEN pg_is_wal_replay_paused() THEN -1 ELSE pg_last_wal_replay_lsn() - '0/0' END"
    replayed=$(printf '%s\n' "$query" | eval "$COPY_PSQL" 2>/dev/null) || return 1
    [ "$replayed" != -1 ] || fail 'the primary has raised a limit such as max_connections since the backup'
    [ "$replayed" -le "$limit" ] || fail "the replay has passed transaction $xid"
    [ "$replayed" -ge "$end" ] && { [ "$limit" != "$commit" ] || find_segment; }
}

replay_to() {
    limit=$1 end=$1 turns=0
    # Before the first record of a page, the replay ends before that page's header.
    if [ $((limit % size)) = 40 ] || [ $((limit % WAL_PAGE)) = 24 ]; then end=$((limit - limit % WAL_PAGE)); fi
    echo "$limit $size" >limit.new
    mv limit.new limit
    while :; do
        read -r gate_limit refusals _ <gate || :
        [ "$gate_limit" = "$limit" ] || refusals=0
        if [ "${refusals:-0}" -gt 0 ] || [ "$turns" -gt 100 ]; then
            if is_at_limit; then return; fi
        fi
        kill -0 "$COPY_SERVER" 2>/dev/null || fail 'its server has ended'
        [ "${refusals:-0}" -lt 220 ] || fail "its server cannot be read at transaction $xid"
        turns=$((turns + 1))
        if [ "$turns" -le 100 ]; then sleep 0.02; else sleep 0.5; fi
    done
}

if [ "$side" = before ] || [ "$limit" != "$commit" ]; then replay_to "$commit"; fi
find_segment || fail "the segment of transaction $xid is missing"
read -r length owner <<END
$(od -An -tu4 -j $((commit % size)) -N 8 -- "$segment")
END
[ "$owner" = "$xid" ] || fail "the WAL has another record in the place of the commit of transaction $xid"
if [ "$side" = after ]; then
    position=$commit
    while rest=$((WAL_PAGE - position % WAL_PAGE)) && [ "$length" -gt "$rest" ]; do
        length=$((length - rest)) position=$((position + rest))
        position=$((position + (position % size == 0 ? 40 : 24)))
    done
    replay_to $(((position + length + 7) & ~7))
fi
echo moved
