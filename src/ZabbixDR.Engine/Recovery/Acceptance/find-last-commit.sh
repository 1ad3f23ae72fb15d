# shellcheck shell=dash
# Finds the last commit in the WAL that a recovery should have replayed, without asking the recovered server. $1 has
# PostgreSQL's programs, $2 is a folder for work files, and $3 is the folder of save-wal.sh or empty. $4 is the command
# that fetches a segment. The other arguments are archived segments as NAME-SHA1, the newest first.
# Output: "saved" or "archived" with TIMELINE POSITION [TIME]; "unread" with a segment and the reason.
set -eu
bin=$1 work=$2/last-commit saved=$3 fetch=$4
shift 4
export LC_ALL=C TZ=UTC
"$bin/pg_waldump" --version >/dev/null
rm -rf -- "$work" && mkdir -- "$work"
trap 'rm -rf -- "$work"' EXIT
lsn() { printf '%X/%X' $(($1 / 4294967296)) $(($1 % 4294967296)); }
# $1 is a folder and $2 a segment in it. The last record may end in the segment $3.
last_commit() {
    size=$(stat -c %s -- "$1/$2") digits=${2#????????} timeline=$((0x${2%????????????????}))
    start=$((0x${digits%????????} * 4294967296 + 0x${digits#????????} * size))
    end=$((start + size)) at=0 pages=
    # pg_waldump waits five seconds for a segment that is not there, so it must not read into a gap.
    following=$(printf %08X%08X%08X "$timeline" $((end / 4294967296)) $((end % 4294967296 / size)))
    if [ "$3" = "$following" ]; then end=$((end + size)); fi
    : >"$work/records"
    # pg_waldump ends at the first invalid record, as the replay does. Commits after damage are lost too, so it starts
    # again at the next page whose header has its own position (xlp_pageaddr). Recycled pages have an older one.
    until "$bin/pg_waldump" -r Transaction -p "$1" -t "$timeline" -s "$(lsn $((start + at)))" -e "$(lsn "$end")" \
        >>"$work/records" 2>"$work/error"; do
        stop=$(sed -n 's|.* WAL record at \([0-9A-F]*\)/\([0-9A-F]*\):.*|0x\1 * 4294967296 + 0x\2|p' "$work/error")
        stop=$((${stop:-0} - start))
        [ -n "$pages" ] || pages=$(od -Ad -tu8 -w8192 -- "$1/$2" | awk -v start="$start" '$3 == start + $1 { print $1 + 0 }')
        at=$(echo "$pages" | awk -v at="$at" -v stop="$stop" '$1 > at && $1 > stop { print; exit }')
        [ -n "$at" ] || break
    done
    grep 'desc: COMMIT' "$work/records" | tail -n 1 |
        sed -n "s|.* lsn: \([0-9A-F/]*\),.* desc: [A-Z_]* \([0-9]*: \)\{0,1\}\([0-9-]* [0-9:.]*\).*|$timeline \1 \3|p"
}
if [ -n "$saved" ]; then
    if [ -s "$saved/last-commit" ]; then echo "saved $(cat -- "$saved/last-commit")"; fi
    next=
    for name in $(find "$saved/pg_wal" -name '????????????????????????' -printf '%f\n' | sort -r); do
        found=$(last_commit "$saved/pg_wal" "$name" "$next") next=$name
        if [ -n "$found" ]; then echo "saved $found" && break; fi
    done
fi
next=
for stored; do
    name=${stored%-*}
    if ! error=$(eval "$fetch \"\$name\" \"\$work/\$name\"" 2>&1); then
        echo "unread $name $(echo "${error:-it is not in the archive}" | tr '\n' ' ')" && break
    fi
    # archive-get does not compare the content with the checksum in the name.
    sum=$(sha1sum <"$work/$name")
    [ "${sum%% *}" = "${stored#*-}" ] || echo "unread $name its content differs from what was archived"
    if is_newer_wal "$(od -An -N2 -tu2 -- "$work/$name")"; then
        echo "unread $name its format is newer than ZabbixDR knows" && break
    fi
    found=$(last_commit "$work" "$name" "$next")
    if [ -n "$found" ]; then echo "archived $found" && break; fi
    [ -z "$next" ] || rm -- "$work/$next"
    next=$name
done
