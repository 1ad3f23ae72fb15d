# shellcheck shell=dash
# With another input, a script or a file would be empty, and its command would still succeed.
[ ! -c /dev/stdin ] && [ ! -f /dev/stdin ] || { echo a startup file redirects standard input >&2; exit 1; }
# A background job of a startup file could print into the answer, so it has to end first.
j=
{ read -r j </proc/$$/task/$$/children; } 2>/dev/null
for j in $j; do while [ "/proc/$j/fd/1" -ef /proc/$$/fd/1 ]; do sleep 0.1; done; done
