# shellcheck shell=dash
# Fills an empty directory with the tables in use. They may be torn, changed or damaged: restore --delta keeps only the
# files whose checksum is that of the backup. Reflinks take no space and no time. Without them, it copies only the files
# that were last written before the time $3, and none if that is empty.
used=$1 copy=$2 before=$3
cd -- "$copy" && [ -z "$(ls -A)" ] || exit 0
exec 2>/dev/null
# A table may be dropped meanwhile.
if cp --reflink=always -- "$used/PG_VERSION" .; then
    cp -RP --reflink=always -- "$used/base" .
elif [ -n "$before" ] && cp -- "$used/PG_VERSION" .; then
    # A backup has no unlogged or temporary tables, so the plan has found no disk space for them.
    (cd -- "$used" && { find base -name '*_init'; find base -type f ! -newermt "@$before"; } | awk '
        { relation = $0; sub(/[._].*/, "", relation) }
        /_init$/ { unlogged[relation] }
        /^base\/[0-9]+\/[0-9][0-9a-z._]*$/ && !(relation in unlogged)' | xargs -r cp -P --parents -t "$copy" --)
else
    rm -f PG_VERSION
fi
# A link would lead the restore to the data in use. pgBackRest 2.50 fails on an empty file if the set has its blocks.
find . \( -type l -o -type f -empty \) -delete
