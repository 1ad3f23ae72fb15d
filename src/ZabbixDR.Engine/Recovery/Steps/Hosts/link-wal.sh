# shellcheck shell=dash
# Moves pg_wal of a stopped server into an empty folder, and links it. The new link is made first, under another name:
# after an interruption, it shows that the files in that folder are only copies.
set -eu
data=$1 target=$2
cd -- "$data"
if [ -d pg_wal ] && [ ! -L pg_wal ]; then
    [ ! -e postmaster.pid ] || { echo "PostgreSQL in $data is not shut down" >&2; exit 1; }
    if [ -L pg_wal.new ]; then
        find pg_wal.new/ -mindepth 1 -maxdepth 1 ! -name lost+found -exec rm -rf -- {} +
    else
        ln -s -- "$target" pg_wal.new
        sync .
    fi
    find pg_wal -mindepth 1 -maxdepth 1 ! -name lost+found -exec cp -a -t pg_wal.new/ -- {} +
    sync -f pg_wal.new/
    mv -T pg_wal pg_wal.old
fi
[ -L pg_wal ] || mv -T pg_wal.new pg_wal
sync .
rm -rf pg_wal.old
