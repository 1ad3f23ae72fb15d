# shellcheck shell=bash
# Does the work of socket-relay.py for the host $1, the port $2 and the optional limit $3, on a node without python3.
if [ -n "${3-}" ]; then
    timeout "$3" bash --norc -p -c ": <>\"/dev/tcp/\$0/\$1\"" "$1" "$2" 2>/dev/null
    if [ $? -eq 124 ]; then
        echo timed out
        exit 1
    fi
fi
if ! { exec 3<>"/dev/tcp/$1/$2"; } 2>/dev/null; then
    reason=$({ : <>"/dev/tcp/$1/$2"; } 2>&1)
    echo "${reason##*: }"
    exit 1
fi
echo ok
exec 4<&0
cat <&3 &
answers=$!
# The relay must end when either side closes, but `wait -n` can miss a job that has already ended. So the shell waits
# only for the copy of the answers, and the end of the input kills that copy.
{ cat; kill "$answers"; } <&4 >&3 2>/dev/null &
wait "$answers"
kill $! 2>/dev/null
exit 0
