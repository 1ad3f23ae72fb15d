# shellcheck shell=dash
# Takes the mount at $1 away without a question to its server. If nothing else uses it, umount then waits in the kernel
# for that server. So this ends as soon as the mount has left the table.
directory=$1
set -- umount --force --lazy --no-canonicalize --internal-only -- "$directory"
count() { findmnt --list --noheadings --output=TARGET | grep -cxF -- "$directory"; }
before=$(count)
setsid "$@" </dev/null >/dev/null 2>&1 &
while kill -0 $! 2>/dev/null && [ "$(count)" = "$before" ]; do sleep 0.1; done
# It has failed. Once more, for its message.
if [ "$(count)" = "$before" ] && ! wait $!; then exec "$@"; fi
