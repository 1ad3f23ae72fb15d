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
cat <&4 >&3 &
wait -n
kill "$answers" $! 2>/dev/null
exit 0
