# shellcheck shell=dash
# Writes a file atomically. The account that owns the folder runs this.
set -eu
target=$1 owner=$2 group=$3 mode=$4 length=$5
directory=${target%/*}/
# The temporary file is in the same directory, since a rename is atomic only within a file system. mktemp creates it
# with mode 0600, before it has any content. $() removes newlines at the end, so no part of the target's name passes
# through it. The temporary name does not contain the target's name either: that may already have 255 bytes.
part=$(mktemp "$directory.zabbixdr.XXXXXXXX")
trap 'rm -f -- "$part"' EXIT
# The length marks the end of the content: SSH.NET signals the end of the input only after it has sent something.
head -c "$length" >"$part"
[ "$(stat -c %s -- "$part")" = "$length" ] || { echo "only a part of the content arrived" >&2; exit 1; }
if [ -n "$owner" ] && ! chown -- "$owner:$group" "$part"; then
    [ "$(id -u)" = 0 ] || echo "$directory belongs to $(id -un), and so must a file there" >&2
    exit 1
fi
chmod -- "$mode" "$part"
# With operands, sync syncs each file and directory (coreutils 8.24 and later).
sync -- "$part"
# -T: if the target is a directory, mv must fail and not move the file into it.
mv -fT -- "$part" "$target"
trap - EXIT
sync -- "$directory"
