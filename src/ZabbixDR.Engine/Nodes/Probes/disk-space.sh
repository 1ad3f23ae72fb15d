#!/bin/sh
# Prints a line for each path: the size and the free bytes of its file system, its inodes and free inodes, and its
# mount point. A figure that cannot be read is a dash. Storage that hangs costs its time limit, and hides no other.
measure() {
    seconds=$1
    shift
    shown=$(exec timeout -s KILL "$seconds" df -B1 --output=size,avail,itotal,iavail,target -- "$@" 2>/dev/null) || return
    printf '%s\n' "${shown#*
}"
}

point_of() {
    export WANTED="$1/"
    exec awk '
        { gsub(/\\040/, " ", $5) }
        index(ENVIRON["WANTED"], $5 "/") == 1 && length($5) > length(found) { found = $5 }
        END { print found == "" ? "/" : found }' /proc/self/mountinfo
}

# One df serves all paths, unless one of them does not answer.
measure 1 "$@" && exit

# df ends with 1 if a path does not exist, or if this user may not enter it. Its mount point may be readable.
if [ $? = 1 ]; then
    for path; do
        shift
        [ -e "$path" ] || path=$(point_of "$path")
        set -- "$@" "$path"
    done
    measure 1 "$@" && exit
fi

for path; do
    measure 8 "$path" && continue
    status=$?
    point=$(point_of "$path")
    { [ "$status" = 1 ] && measure 8 "$point"; } || printf '%s\n' "- - - - $point"
done
