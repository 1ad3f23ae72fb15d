#!/bin/sh
# Prints the last $2 lines of each log file that was written in the last $1 minutes, and a form feed after each. $3 is
# a data directory, whose current log comes first, or empty. Other arguments are files.
minutes=$1 lines=$2 data=$3
shift 3
if [ -n "$data" ] && cd -- "$data" 2>/dev/null; then
    set -- "$(sed -n '1s/^[a-z]* //p' current_logfiles 2>/dev/null)" "$@"
fi
for log; do
    [ -z "$(find "$log" -mmin "-$minutes" 2>/dev/null)" ] || tail -n "$lines" -- "$log"
    printf '\n\f\n'
done
