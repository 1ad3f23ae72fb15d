# shellcheck shell=dash
# Copies the WAL segments that are not archived from $1/pg_wal to $2/pg_wal. The other arguments, if any, are a command
# that archives a file: it gets each complete one first. It runs as the owner of the data, and changes nothing in $1.
# Output: "archived", "copied" or "unread" with each name.
set -eu
from=$1/pg_wal to=$2/pg_wal
# Data that is half restored has only WAL from the archive. What an earlier attempt has saved then stays as it is.
[ ! -e "$1/backup.manifest" ] && [ ! -e "$1/recovery.signal" ] || exit 0
shift 2
mkdir -p -- "$to"
# A recycled segment has a future name and old pages. Each page has its own position in its header (xlp_pageaddr).
is_written() {
    digits=${name#????????} size=$(stat -L -c %s -- "$file") && address=$(od -An -j8 -N8 -tu8 -- "$file") || return 2
    [ -n "$address" ] && [ "$((address))" = $((0x${digits%????????} * 4294967296 + 0x${digits#????????} * size)) ]
}
for file in "$from"/*.history "$from"/????????????????????????; do
    name=${file##*/}
    [ -e "$file" ] && [ ! -e "$from/archive_status/$name.done" ] || continue
    case $name in
    *.history) ;;
    *[!0-9A-F]*) continue ;;
    *) is_written || { [ $? = 1 ] || echo "unread $name"; continue; } ;;
    esac
    # The last segment is still open. If the old server runs again, it writes on, and could never archive it then.
    if [ $# != 0 ] && [ -e "$from/archive_status/$name.ready" ]; then
        if "$@" "$file" >&2; then echo "archived $name" && continue; fi
        set --
    fi
    if dd if="$file" of="$to/$name.part" bs=1M conv=fsync status=none; then
        mv -fT -- "$to/$name.part" "$to/$name" && echo "copied $name"
    else
        rm -f -- "$to/$name.part"
        # A source that can be read means that the target has failed, as with a full disk.
        ! cat -- "$file" >/dev/null || exit 1
        echo "unread $name"
    fi
done
sync -- "$to"
