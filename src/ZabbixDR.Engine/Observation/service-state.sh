#!/bin/sh
# Prints a line for each unit: its state, its age in seconds, the number of its automatic restarts, the value that
# PGOPTIONS gives synchronous_commit there, its substate, the age of its last attempt to start, and whether a run has
# blocked it. A dash stands for no value. It needs no privilege, and prints no other variable.
read -r now _ </proc/uptime
set -f
IFS='
'
properties=ActiveState,SubState,ActiveEnterTimestampMonotonic,ExecMainStartTimestampMonotonic,NRestarts
properties=$properties,Environment,EnvironmentFiles,DropInPaths
for unit; do
    shown=$(systemctl show -p "$properties" -- "$unit") || exit
    state='' since='' restarts='' variables='' files='' commit='' substate='' tried='' blocked=''
    for line in $shown; do
        value=${line#*=}
        case $line in
            ActiveState=*) state=$value ;;
            ActiveEnterTimestampMonotonic=*) since=$value ;;
            SubState=*) substate=$value ;;
            ExecMainStartTimestampMonotonic=*) tried=$value ;;
            DropInPaths=*/zabbixdr-fence.conf*) blocked=blocked ;;
            NRestarts=*) restarts=$value ;;
            Environment=*PGOPTIONS=*) variables=$value ;;
            EnvironmentFiles=?*) files=$files${value% (ignore_errors=*}$IFS ;;
        esac
    done
    for file in $files; do
        # After an error, bash's read leaves the variable as it was.
        [ ! -r "$file" ] || while line=''; read -r line || [ -n "$line" ]; do
            case $line in *PGOPTIONS=*) variables=$variables$IFS$line ;; esac
        done <"$file"
    done
    [ -z "$variables" ] || commit=$(printf '%s\n' "$variables" |
        sed -n '/^[[:space:]]*[#;]/!s/.*PGOPTIONS=.*synchronous[_-]commit=\([A-Za-z0-9_]*\).*/\1/p')
    commit=${commit##*"$IFS"}
    echo "$state $((${now%.*} - ${since:-0} / 1000000)) ${restarts:-0} ${commit:--}" \
        "${substate:--} $((${now%.*} - ${tried:-0} / 1000000)) ${blocked:--}"
done
