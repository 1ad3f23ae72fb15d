#!/bin/sh
# Prints a line for each unit: its state, its age in seconds, the number of its automatic restarts, and the value that
# PGOPTIONS gives synchronous_commit there, or a dash. It needs no privilege, and prints no other variable.
now=$(cut -d. -f1 /proc/uptime)
for unit; do
    shown=$(systemctl show -p ActiveState,ActiveEnterTimestampMonotonic,NRestarts,Environment,EnvironmentFiles -- "$unit") || exit
    value() { printf '%s\n' "$shown" | sed -n "s/^$1=//p"; }
    since=$(value ActiveEnterTimestampMonotonic)
    restarts=$(value NRestarts)
    commit=$({
        value Environment
        value EnvironmentFiles | sed 's/ (ignore_errors=[a-z]*)$//' | while read -r file; do cat -- "$file" 2>/dev/null; done
    } | sed -n '/^[[:space:]]*[#;]/!s/.*PGOPTIONS=.*synchronous[_-]commit=\([A-Za-z0-9_]*\).*/\1/p' | tail -n 1)
    echo "$(value ActiveState) $((now - ${since:-0} / 1000000)) ${restarts:-0} ${commit:--}"
done
