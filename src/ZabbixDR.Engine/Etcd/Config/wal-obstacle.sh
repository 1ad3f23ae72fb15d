# shellcheck shell=dash
# Prints why this user cannot put another directory in the place of the WAL directory $1. $2 is the data directory.
wal=$1 data=$2 parent=${1%/*}/
refuse() { echo "$1"; exit 0; }
case $wal/ in "$data"/member/*) refuse "it is inside $data/member" ;; esac
case $data/ in "$wal"/*) refuse "it contains the data directory" ;; esac
[ -d "$parent" ] || exit 0
[ ! -L "$wal" ] || refuse "it is a symbolic link"
! mountpoint -q -- "$wal" || refuse "it is a mount point"
[ -w "$parent" ] || refuse "$(id -un) may not write in $parent"
used=$(du -sm -- "$wal" 2>/dev/null | cut -f 1)
needed=$((${used:-0} + 64))
free=$(df -m --output=avail -- "$parent" | tail -n 1 | tr -d ' ')
[ "$free" -ge "$needed" ] || refuse "$parent has $free MiB free, and a copy needs $needed MiB"
