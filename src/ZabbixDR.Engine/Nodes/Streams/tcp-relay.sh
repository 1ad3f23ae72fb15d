# shellcheck shell=bash
# Does the work of socket-relay.py for the host $1 and the port $2, on a node without python3.
if ! { exec 3<>"/dev/tcp/$1/$2"; } 2>/dev/null; then
    reason=$({ : <>"/dev/tcp/$1/$2"; } 2>&1)
    echo "${reason##*: }"
    exit 1
fi
echo ok
exec 4<&0
cat <&3 &
answers=$!
# Either side's end is the end. `wait -n` can miss a job that has already ended, so the wait names one job, and the
# other job ends that one.
{ cat; kill "$answers"; } <&4 >&3 2>/dev/null &
wait "$answers"
kill $! 2>/dev/null
exit 0
