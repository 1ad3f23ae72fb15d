# shellcheck shell=dash
# Tells what a host has of a lost server. $1 is the data directory, and $2 the target of its pg_wal on the old host, or
# empty. It runs as PostgreSQL's owner after wal-volume.sh, and changes nothing. Output:
#   whole, mount-point, spread          about the data directory; the last means tablespaces, or a mount in it
#   unlogged FILE                       an unlogged table that has pages
#   link TARGET                         its pg_wal is a link
#   volume PATH, occupied BYTES         the folder that pg_wal is to be linked to, and the size of its WAL
#   own-wal, volume-wal TIMELINE SYSID  the newest segment in the data directory, and in that folder; in the WAL of a
#                                       newer PostgreSQL, SYSID is "unknown"
#   foreign UID PATH                    a tree that belongs to another account
#   unmounted PATH                      a line of fstab for these folders that is not in effect
set +e
data=$1 target=$2
[ ! -d "$data/base" ] || [ ! -f "$data/PG_VERSION" ] || [ -e "$data/standby.signal" ] || echo whole
! mountpoint -q -- "$data" || echo mount-point
[ -z "$(find "$data/pg_tblspc/" -type l -print -quit 2>/dev/null)" ] || echo spread
[ -L "$data/pg_wal" ] || ! mountpoint -q -- "$data/pg_wal" || echo spread
if [ -L "$data/pg_wal" ]; then target=$(readlink -- "$data/pg_wal") && echo "link $target"; fi

# Only an unlogged relation has an init fork. That of a table is empty.
find "$data/base/" "$data"/pg_tblspc/*/ -name '*_init' -empty 2>/dev/null | while IFS= read -r fork; do
    [ ! -s "${fork%_init}" ] || echo "unlogged ${fork%_init}"
done

# A segment that was never written has only zeros, also in place of the system identifier (xlp_sysid).
newest() {
    for name in $(find "$2/" -maxdepth 1 -name '????????????????????????' -printf '%f\n' 2>/dev/null | sort -r); do
        case $name in *[!0-9A-F]*) continue ;; esac
        database=$(od -An -j24 -N8 -tu8 -- "$2/$name" 2>/dev/null | tr -d ' ')
        if is_newer_wal "$(od -An -N2 -tu2 -- "$2/$name" 2>/dev/null)"; then database=unknown; fi
        if [ "${database:-0}" != 0 ]; then echo "$1 $((0x${name%????????????????})) $database" && return; fi
    done
}

# $1 is a folder that every server has. If it cannot be reached, the folder that hides it tells the owner.
check() {
    at=$1
    until owner=$(stat -L -c %u -- "${at:-/}" 2>/dev/null); do at=${at%/*}; done
    if [ "$owner" != "$(id -u)" ] && { [ "$at" = "$1" ] || { [ "$owner" != 0 ] && [ ! -x "$at" ]; }; }; then
        [ "$at" != "$1" ] || at=${at%/*}
        while [ "$owner" != 0 ] && [ "$(stat -L -c %u -- "${at%/*}/")" = "$owner" ] && [ -n "${at%/*}" ]; do
            at=${at%/*}
        done
        echo "foreign $owner $at"
    fi
    unmounted_of "$1" | sed 's/^/unmounted /'
}

check "$data/global"
[ -L "$data/pg_wal" ] || newest own-wal "$data/pg_wal"
[ -n "$target" ] || exit 0
case $target in /*) ;; *) target=$data/$target ;; esac
volume=$(readlink -m -- "$target")
echo "volume $volume"
check "$volume/archive_status"
newest volume-wal "$volume"
[ -z "$(wal_in "$volume")" ] || echo "occupied $(($(kib_in "$volume") * 1024))"
