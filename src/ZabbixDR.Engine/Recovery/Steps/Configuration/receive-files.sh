# shellcheck shell=dash
# Unpacks a tar stream into the work folder of a run. The account that owns the folder around it runs this.
set -eu
work=$1 folder=$2 above=$3 owners=$4
umask 077
mkdir -p -- "$work/new"
[ "$(stat -c %d -- "$work")" = "$(stat -L -c %d -- "$folder")" ] || {
    echo "$folder is a file system of its own, and files are exchanged by renaming" >&2
    exit 1
}
# What an attempt before has left. Nothing is in use yet.
find "$work/new" -mindepth 1 -delete
tar --extract --file=- --directory="$work/new" --strip-components="$above" --preserve-permissions "$owners" \
    --acls --xattrs
# A sync of each file spares the database's writes on the same disk, but takes minutes for some thousand files.
if [ "$(find "$work" -type f -printf x | wc -c)" -gt 1000 ]; then
    sync --file-system -- "$work"
else
    find "$work" -type f -exec sync -- {} +
fi
