# shellcheck shell=dash
# Puts the old data of a service back in place. It can be repeated after a stop at any point: as long as the old data is
# aside, it must be put back. A directory there without the typical file of such data is not the old data.
set -eu
unit=$1 path=$2 aside=$3 inside=$4 kept=$5 mark=$6 back=$7
systemctl is-active --quiet "$unit" && { echo "$unit runs" >&2; exit 1; }
if [ -e "$aside/$inside" ]; then
    if [ -e "$path" ]; then rename "$path" "$kept"; fi
    rename "$aside" "$path"
fi
[ -e "$path" ] || { echo "neither $path nor $aside is there" >&2; exit 1; }
as_owner "${path%/*}" sync -- "${path%/*}"
remove "$mark"
mark "$back"
