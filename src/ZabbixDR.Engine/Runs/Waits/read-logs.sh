#!/bin/sh
# Prints the name of each log file that was written in the last $1 minutes, its last $2 lines that are not empty, and
# an empty line. $3 is a data directory, whose current logs come first, or empty. Other arguments are files.
minutes=$1 lines=$2 data=$3
shift 3
if [ -n "$data" ] && cd -- "$data" 2>/dev/null && [ -r current_logfiles ]; then
    read -r format current <current_logfiles
    plain=
    if [ "$format" != stderr ]; then
        # What archive_command and restore_command print goes to a plain file that current_logfiles does not name
        # (syslogger.c). Each file is rotated by its own size, so the time in its name can be another one.
        name=${current##*/}
        pattern=$(printf '%s' "${name%.*}" | tr 0-9 '[?*]')
        plain=$(find "$(dirname -- "$current")/" -maxdepth 1 \( -name "$pattern" -o -name "$pattern.log" \) \
            -printf '%T@ %p\n' | sort -n | sed -n '$s/^[^ ]* //p')
    fi
    set -- "$current" "$plain" "$@"
fi
for log; do
    [ -n "$(find "$log" -mmin "-$minutes" 2>/dev/null)" ] || continue
    printf '%s\n' "$log"
    tail -n "$lines" -- "$log" | grep -a '[^[:space:]]'
    echo
done
