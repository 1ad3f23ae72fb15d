# shellcheck shell=dash
# Prints "linked", "movable", or why pg_wal must stay in the data directory. With a unit, the server must be a standby.
set -eu
data=$1 target=$2 unit=$3
say() { echo "$1"; exit; }
cd -- "$data"
[ ! -e pg_wal.old ] || say movable
[ ! -L pg_wal ] || say linked
[ -z "$unit" ] || [ -e standby.signal ] || say 'the server has become the primary'

# The rebuild restores the folders of a volume also where it is not mounted.
folder=$(readlink -m -- "$target")
while [ -n "$folder" ]; do
    if findmnt --fstab --mountpoint "$folder" >/dev/null 2>&1 && ! mountpoint -q -- "$folder"; then
        say "$folder is not mounted"
    fi
    folder=${folder%/*}
done
[ -w "$target/." ] || say "$target is no folder of $(id -un)"
[ ! -L pg_wal.new ] || say movable

# The old host's WAL may have the last commits that were never archived.
[ -z "$(find "$target/" -mindepth 1 -maxdepth 1 ! -name lost+found)" ] || say "$target has older files, which are kept"
[ "$(df --output=avail -k -- "$target" | tail -n 1)" -gt "$(du -sk pg_wal | cut -f 1)" ] || say "$target is too small"
say movable
