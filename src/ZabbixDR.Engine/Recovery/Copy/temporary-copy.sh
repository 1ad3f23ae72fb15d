# shellcheck shell=dash
# Restores a copy of the database, recovers it, and runs read.sql on it, as PostgreSQL's user. With the position and the
# number of a first commit, the copy stays a standby, and read.sql moves it on. The script then waits until it is ended,
# because its files are removed at its end. Lines that begin with @ are for CopyOutput.
set -eu
scratch=$1 bin=$2 restore=$3 serve=$4 commit=${6:-} xid=${7:-}
export COPY_PSQL="$5"
tell() { printf '@%s %s\n' "$1" "$(date +%s.%N)"; }
control() { "$bin/pg_controldata" -D data | sed -n "s/^$1: *//p"; }

# Production goes first. With the lowest priority, a busy node would let the copy wait for hours.
renice -n 5 -p $$ >/dev/null 2>&1 || :
ionice -c 2 -n 7 -p $$ 2>/dev/null || :
umask 077
cd -- "$scratch"
# shellcheck source=/dev/null
. ./temporary-server.sh
tell 'begin restore'

# PostgreSQL reads pages of zeros as empty. So each sparse file begins with text, which it refuses as an invalid page.
while read -r _ _ file; do
    [ -d "${file%/*}" ] || mkdir -p -- "${file%/*}"
    echo 'ZabbixDR has left this file out of its temporary copy.' >"$file"
    # pgBackRest keeps files only in what looks like a data directory.
    : >data/PG_VERSION
done <left-out
# One process sets all sizes and times: truncate and touch would take two for each file. Each Debian has Perl, and each
# Red Hat has Python.
if command -v perl >/dev/null; then
    perl -lne '($bytes, $time, $file) = split / /;
        truncate $file, $bytes and utime $time, $time, $file or die "$file: $!\n"' left-out
else
    "$(command -v python3 || echo /usr/libexec/platform-python)" -Ic 'import os
for size, time, file in map(bytes.split, open("left-out", "rb")):
    os.truncate(file, int(size))
    os.utime(file, (int(time), int(time)))'
fi
eval "$restore"
tell 'end restore'

tell 'begin recover'
if [ -n "$commit" ]; then
    echo "$commit $(control 'Bytes per WAL segment')" >limit
    WAL_PAGE=$(control 'WAL block size')
    touch gate data/standby.signal
fi
start_server '' data eval "exec $serve"
export WAL_PAGE COPY_SERVER="${server:?}"

recover() {
    if [ -n "$commit" ]; then sh move-copy.sh "$commit" "$xid" before; return; fi
    await_server || { echo 'its server has ended'; return 1; }
}

if recover >said && eval "$COPY_PSQL" <read.sql 2>said; then code=0; else code=$?; fi
# The error comes last, after the warnings of each login.
tail -n 10 said | sed 's/^/@said read /'
echo "@code read $code"
if [ -n "$commit" ]; then kill -s QUIT "$COPY_SERVER" 2>/dev/null || :; fi
tell kept
exec sleep infinity
