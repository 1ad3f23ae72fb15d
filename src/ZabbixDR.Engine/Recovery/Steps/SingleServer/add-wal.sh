# shellcheck shell=dash
# Copies the WAL that save-wal.sh has put into $1 to the restored data in $2. The other arguments, if any, are a command
# that archives a file. A file that it accepts is not copied.
set -eu
saved=$1 data=$2
shift 2
for file in "$saved"/pg_wal/*; do
    [ -e "$file" ] || continue
    if [ $# != 0 ]; then
        if "$@" "$file" >&2; then echo "archived ${file##*/}" && continue; fi
        echo "unpushed ${file##*/}"
    fi
    dd if="$file" of="$data/pg_wal/${file##*/}" bs=1M conv=fsync status=none
    echo "copied ${file##*/}"
done
sync -- "$data/pg_wal/"
