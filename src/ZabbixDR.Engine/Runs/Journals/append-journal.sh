# shellcheck shell=dash
# Appends the fourth argument, or else the input, to a journal of a known length.
# Exit code 3: the journal is gone, or has another length.
set -eu
journal=$1 before=$2 added=$3
[ -f "$journal" ] || exit 3
# A command that was given up may still arrive while the journal is replaced. So the length is that of the open file.
exec 8>>"$journal"
[ "$(stat -L -c %s /proc/self/fd/8)" = "$before" ] || exit 3
if [ $# -gt 3 ]; then printf %s "$4"; else head -c "$added"; fi >&8
[ "$(stat -c %s -- "$journal")" = $((before + added)) ] || exit 3
exec sync -- "$journal"
