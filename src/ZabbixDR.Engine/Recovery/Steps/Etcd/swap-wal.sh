# shellcheck shell=dash
# Puts the restored WAL in the place of a WAL directory of its own, which may be on another file system. It can be
# repeated after a stop at any point: the restored WAL leaves member/ only once its copy is on disk.
set -eu
unit=$1 user=$2 new=$3 wal=$4 aside=$5
parent=${wal%/*} copy=$wal.${new##*/}
systemctl is-active --quiet "$unit" && { echo "$unit runs" >&2; exit 1; }
[ -e "$new/complete" ] || { echo "$new is not complete" >&2; exit 1; }
if [ -e "$new/member/wal" ]; then
    make_folder "$parent" "$user" 0700
    remove "$copy"
    as_user "$(id -u -- "$user")" cp -a -- "$new/member/wal" "$copy"
    as_owner "$copy" sync -f -- "$copy"
    rename "$new/member/wal" "$new/wal"
    as_owner "$new" sync -f -- "$new"
fi
if [ -e "$copy" ]; then
    if [ -e "$wal" ]; then rename "$wal" "$aside"; fi
    rename "$copy" "$wal"
fi
as_owner "$parent" sync -- "$parent"
