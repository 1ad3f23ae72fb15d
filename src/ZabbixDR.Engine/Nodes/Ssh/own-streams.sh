# shellcheck shell=dash
# With another input, a script or a file would be empty, and its command would still succeed.
if [ -c /dev/stdin ] || [ -f /dev/stdin ]; then echo a startup file redirects standard input >&2; exit 1; fi
# A background job of a startup file could print into the answer, so it has to end first.
j='' joined=0
{ read -r j </proc/$$/task/$$/children; } 2>/dev/null
for j in $j; do
    # One that logs our errors ends only after us, and may copy them into the answer.
    if [ "/proc/$j/fd/0" -ef /proc/$$/fd/2 ]; then joined=$j && continue; fi
    while [ "/proc/$j/fd/1" -ef /proc/$$/fd/1 ]; do sleep 0.1; done
done
[ ! "/proc/$joined/fd/1" -ef /proc/$$/fd/1 ] || exec 2>&1
[ -z "$SSH_ORIGINAL_COMMAND" ] || printf 'zabbixdr: %s command\n' forced
