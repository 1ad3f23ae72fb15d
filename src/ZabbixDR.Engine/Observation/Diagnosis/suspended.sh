#!/bin/sh
# Prints a line for each process of the named units that a signal has suspended: the unit, and the process's name. Such
# a unit is active, and its ports accept connections. It needs no privilege.
# shellcheck disable=SC2013 # The paths have no blanks.
for status in $(grep -ls '^State:.T' /proc/[0-9]*/status); do
    for unit; do
        if grep -qsF -- "/${unit%.service}.service" "${status%/*}/cgroup"; then
            printf '%s %s\n' "$unit" "$(cat "${status%/*}/comm" 2>/dev/null)"
        fi
    done
done
exit 0
