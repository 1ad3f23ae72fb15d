# shellcheck shell=dash
# Fills an empty directory with reflinks of the tables in use, if the file system has reflinks. They take no space, and
# may be torn: restore --delta keeps only the files whose checksum is that of the backup.
used=$1 copy=$2
cd -- "$copy" && [ -z "$(ls -A)" ] || exit 0
if cp --reflink=always -- "$used/PG_VERSION" . 2>/dev/null; then
    # A table may be dropped meanwhile. A link would lead the restore to the data in use.
    cp -RP --reflink=always -- "$used/base" . 2>/dev/null
    find . -type l -delete
else
    rm -f PG_VERSION
fi
