#!/bin/sh
# Prints a line for each unit: its state, its age in seconds, the number of its automatic restarts, and the value that
# PGOPTIONS gives synchronous_commit there, or a dash. It needs no privilege, and prints no other variable.
read -r now _ </proc/uptime
set -f
IFS='
'
for unit; do
    shown=$(systemctl show -p ActiveState,ActiveEnterTimestampMonotonic,NRestarts,Environment,EnvironmentFiles -- "$unit") || exit
    state='' since='' restarts='' variables='' files='' commit=''
    for line in $shown; do
        value=${line#*=}
        case $line in
            ActiveState=*) state=$value ;;
            ActiveEnterTimestampMonotonic=*) since=$value ;;
            NRestarts=*) restarts=$value ;;
            Environment=*PGOPTIONS=*) variables=$value ;;
            EnvironmentFiles=?*) files=$files${value% (ignore_errors=*}$IFS ;;
        esac
    done
    [ -z "$variables$files" ] || commit=$({
        printf '%s\n' "$variables"
        for file in $files; do [ ! -r "$file" ] || cat -- "$file" 2>/dev/null; done
    } | sed -n '/^[[:space:]]*[#;]/!s/.*PGOPTIONS=.*synchronous[_-]commit=\([A-Za-z0-9_]*\).*/\1/p')
    commit=${commit##*"$IFS"}
    echo "$state $((${now%.*} - ${since:-0} / 1000000)) ${restarts:-0} ${commit:--}"
done
