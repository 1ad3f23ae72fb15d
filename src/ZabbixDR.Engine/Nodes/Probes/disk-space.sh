#!/bin/sh
# Prints a line for each path: the size and the free bytes of its file system, its inodes and free inodes, and its
# mount point. A figure that cannot be read is a dash. Storage that hangs costs its time limit, and hides no other.
columns=--output=size,avail,itotal,iavail,target
within() {
    shown=$(timeout -s KILL "$@" 2>/dev/null) || return
    printf '%s\n' "${shown#*
}"
}
measure() { within 8 df -B1 "$columns" -- "$1"; }

# One df usually serves all paths. A missing path would be made in the nearest folder above it. If this user may not
# enter that folder, the path may exist and be a mount point.
# shellcheck disable=SC2016 # The other shell expands them.
within 1 sh -c 'for path; do
    while [ ! -e "$path" ]; do
        case $path in /?*) path=${path%/*} ;; *) exit 1 ;; esac
        path=${path:-/}
        [ -x "$path" ] || [ ! -e "$path" ] || exit
    done
    shift
    set -- "$@" "$path"
done
exec df -B1 "$0" -- "$@"' "$columns" "$@" && exit

for path; do
    measure "$path" && continue
    status=$?

    # df ends with 1 if the path does not exist, or if this user may not enter it. Its mount point may be readable.
    point=$(WANTED=$path/ awk '
        { gsub(/\\040/, " ", $5) }
        index(ENVIRON["WANTED"], $5 "/") == 1 && length($5) > length(found) { found = $5 }
        END { print found == "" ? "/" : found }' /proc/self/mountinfo)
    { [ "$status" = 1 ] && measure "$point"; } || printf '%s\n' "- - - - $point"
done
