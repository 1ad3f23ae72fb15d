# shellcheck shell=sh
# Finds the last records in pg_wal with pg_waldump. It runs as the owner of the data, and changes nothing.
# Arguments: PostgreSQL's programs, the data directory, the timeline and the segment number of the redo point, and the
# number of segments in 4 GiB.
# Output: "label" if there is a backup_label, and "no-program" if there is no pg_waldump. For each timeline from that of
# the redo point on: "timeline N", the lines of its history, "gap" if a segment is missing, and the "first" record that
# was read, the last "commit" and the "last" record.
bin=$1 data=$2 oldest=$3 redo=$4 per=$5
export LC_ALL=C
[ ! -e "$data/backup_label" ] || echo label
[ -x "$bin/pg_waldump" ] || { echo no-program; exit 0; }
cd "$data/pg_wal/" || exit 1

name() { printf '%s%08X%08X' "$timeline" $(($1 / per)) $(($1 % per)); }

# With both names, pg_waldump neither waits for a missing segment nor takes the segment size from a file of zeros.
dump() { "$bin/pg_waldump" -p . ${3:+-n "$3"} "$(name "$1")" "$(name "$2")" 2>/dev/null; }

# A recycled segment has a future name and old pages. pg_waldump finds no record in it.
has_record() { [ -n "$(dump "$1" "$2" 1)" ]; }

scan() {
    dump "$1" "$last" | awk '
        !/^rmgr: / { next }
        !seen++ { print "first", substr($0, 1, 160) }
        $2 == "Transaction" && /desc: (COMMIT|PREPARE)/ { commit = $0 }
        { last = $0 }
        END { if (commit) print "commit", substr(commit, 1, 160); if (last) print "last", substr(last, 1, 160) }'
}

# Sets first and last to the consecutive segments of the timeline, from the redo point on.
find_range() {
    first='' last=''
    [ $((0x$timeline)) -ne "$oldest" ] || first=$redo last=$((redo - 1))
    for file in "$timeline"????????????????; do
        case $file in *[!0-9A-F]*) continue ;; esac
        digits=${file#????????}
        number=$((0x${digits%????????} * per + 0x${digits#????????}))
        [ "$number" -ge "$redo" ] || continue
        if [ -n "$last" ] && [ "$number" -ne $((last + 1)) ]; then
            ! has_record "$number" "$number" || echo gap
            return
        fi
        first=${first:-$number} last=$number
    done
}

for timeline in $(printf '%s\n' * | sed -n 's/^\([0-9A-F]\{8\}\)[0-9A-F]\{16\}$/\1/p' | uniq); do
    [ $((0x$timeline)) -ge "$oldest" ] || continue
    echo "timeline $((0x$timeline))"
    [ ! -f "$timeline.history" ] || awk '{ print "history", $0 }' "$timeline.history"
    find_range
    [ -n "$first" ] || continue

    # A binary search for the last segment with a record keeps the time independent of max_wal_size.
    low=$((first - 1)) high=$last
    while [ "$low" -lt "$high" ]; do
        middle=$(((low + high + 1) / 2))
        if has_record "$middle" "$last"; then low=$middle; else high=$((middle - 1)); fi
    done
    [ "$low" -ge "$first" ] || continue

    # Begin one segment earlier, so that pg_waldump verifies the link to the last one. Go further back for a commit.
    start=$low found=''
    for back in 1 4; do
        while [ "$start" -gt $((low - back)) ] && [ -f "$(name $((start - 1)))" ]; do start=$((start - 1)); done
        records=$(scan "$start")
        found=${records:-$found}
        case $found in *'commit rmgr: '*) break ;; esac
    done
    printf '%s\n' "${found:-$(scan "$low")}"
done
