# shellcheck shell=dash
# Functions for a pg_wal that is a link to another volume. They run as the owner of the data, who chooses where the link
# leads. A volume may have other files too, such as lost+found, and these are never touched.
set -eu
cd /

# The folder that the link replaces. Administrators leave a pg_wal.old behind, and each backup then has it.
# shellcheck disable=SC2034 # The scripts that follow use it.
replaced=pg_wal.zabbixdr-old
wal_in() { (cd -- "$1" 2>/dev/null && printf '%s\n' *) |
    grep -xE '[0-9A-F]{8}[0-9A-F.]*(history|partial|backup)?|archive_status|summaries|xlogtemp[.][0-9]+' || :; }

# Leaves out recycled segments, which can take gigabytes. They have a future name, and an earlier position in their
# first page (xlp_pageaddr). A segment with a damaged or unknown header may have commits, so it counts as written.
written_in() {
    local name status size='' magic address
    for name in $(wal_in "$1"); do
        status=$1/archive_status/$name
        if [ ${#name} = 24 ] && [ ! -e "$status.done" ] && [ ! -e "$status.ready" ]; then
            size=${size:-$(stat -c %s -- "$1/$name" 2>/dev/null)} || continue
            read -r magic address <<END
$(od -An -N16 -td8 -- "$1/$name" 2>/dev/null)
END
            set -- "$1" "${name#????????}" $((${address:-0}))
            if ! is_newer_wal "$magic" && [ "$3" -gt 0 ] && [ $(($3 % size)) = 0 ] &&
                [ "$3" -lt $((0x${2%????????} * 4294967296 + 0x${2#????????} * size)) ]; then continue; fi
        fi
        echo "$name"
    done
}
kib_in() {
    written_in "$1" | (cd -- "$1" && xargs -r du -sk) 2>/dev/null | awk '{ n += $1 } END { printf "%.0f\n", n }'
}
empty_wal() { wal_in "$1" | (! cd -- "$1" 2>/dev/null || xargs -r rm -rf --); }
sync_wal() { (cd -- "$1" && wal_in . | xargs -r sh -c 'find "$@" -exec sync -- {} +' sh && sync .); }

# After a power cut, postmaster.pid names a process that is gone, or another one.
is_running() { [ "/proc/$(head -n 1 -- "$1/postmaster.pid" 2>/dev/null)/cwd" -ef "$1" ]; }

unmounted_of() {
    local folder
    folder=$(readlink -m -- "$1")
    while [ -n "$folder" ]; do
        if findmnt --fstab --mountpoint "$folder" >/dev/null 2>&1 && ! mountpoint -q -- "$folder"; then
            echo "$folder" && return
        fi
        folder=${folder%/*}
    done
}
is_writable() {
    set -- "$(readlink -m -- "$1")"
    until [ -e "$1/" ]; do set -- "${1%/*}"; done
    [ -w "$1/." ]
}

# Prints why a folder cannot take the WAL of a stopped server, if so.
obstacle_of() {
    set -- "$(readlink -m -- "$1")" "$(unmounted_of "$1")"
    if [ -n "$2" ]; then
        echo "$2 is not mounted"
    elif ! is_writable "$1"; then
        echo "$1 is no folder of $(id -un)"
    elif find /proc/[0-9]*/fd -mindepth 1 -maxdepth 1 -printf '%l\n' 2>/dev/null |
        sed -nE 's,/[0-9A-F]{24}$,,p' | grep -qxF -- "$1"; then
        echo "a running process uses the WAL in $1"
    fi
}
