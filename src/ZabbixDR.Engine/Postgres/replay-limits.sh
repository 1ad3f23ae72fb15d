# shellcheck shell=dash
# What a replay may take of a node, in megabytes. A service may run beside it, so it takes an eighth of what is free.
share() { awk -v least="$1" -v most="$2" 'NR == 1 || $1 < free { free = $1 }
    END { n = int(free / 8); if (n > most) n = most; print (n < least ? least : n) }'; }

# A container or a slice can have less memory than the host. Without overcommit, what is not committed counts too.
free_memory() {
    awk -v mode="$(cat "$1/proc/sys/vm/overcommit_memory")" '{ value[$1] = $2 / 1024 } END {
        printf "%d\n", value["MemAvailable:"]
        if (mode == 2) printf "%d\n", value["CommitLimit:"] - value["Committed_AS:"]
    }' "$1/proc/meminfo"
    group=$(sed -n 's/^0:://p' "$1/proc/self/cgroup")
    while :; do
        at=$1/sys/fs/cgroup$group
        grep -hsx '[0-9]*' "$at/memory.max" "$at/memory.high" | while read -r limit; do
            awk -v free="$limit" '/^(anon|shmem) / { free -= $2 } END { printf "%d\n", free / 1048576 }' "$at/memory.stat"
        done
        [ -n "$group" ] || break
        group=${group%/*}
    done
}

# A twentieth of each file system must stay free (FreeSpace).
free_space() { df -m --output=avail,size -- "$@" 2>/dev/null | awk 'NR > 1 { printf "%d\n", $1 - $2 / 20 }'; }
