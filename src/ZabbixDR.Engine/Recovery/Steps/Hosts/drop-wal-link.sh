# shellcheck shell=dash
# Removes the link pg_wal of a standby that is being rebuilt. Its server may have fetched WAL since Patroni emptied the
# folder, and pg_basebackup --waldir refuses a folder that is not empty.
link=$1 target=$2
rm -- "$link"
empty_wal "$target"
