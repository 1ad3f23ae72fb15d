# shellcheck shell=dash
# Checks that the first record of the segment $3 names the last record of the segment $2, as PostgreSQL's replay does.
# It prints "linked", "broken", "reset", or "newer" for an unknown format. With an offset $4 other than 0, it prints the
# header of the record there in $3 instead: length, transaction, previous record (low, high), kind and checksum.
# A segment comes from the folder $1 if that has it. Otherwise the remaining arguments fetch it, only as far as needed.
# The layout is that of xlog_internal.h and xlogrecord.h, from PostgreSQL 9.5 to 19. A page's magic number tells its
# version: 19 has 0xD122, and has moved a flag at 0xD11C. find-in-wal.awk has the same numbers.
wal=$1 before=$2 segment=$3 offset=$4
shift 4
# pgBackRest may print a warning on standard output, so the segment takes another way into the pipe.
get() {
    name=$1 && shift
    if [ -n "$wal" ] && [ -f "$wal/$name" ]; then cat -- "$wal/$name"; else "$@" "$name" /dev/fd/4 4>&1 >&2; fi
}
# Prints 24 bytes from the offset $1 on as numbers, without the header of a page in between.
header() {
    od -An -v -tu4 -w4 -j"$1" -N64 |
        awk -v at="$1" '{ at += 4 } at > 40 && (at - 4) % 8192 >= 24 && n++ < 6 { print $1 }' | paste -sd ' '
}
if [ "$offset" != 0 ]; then get "$segment" "$@" | header "$offset"; exit; fi
page=$(get "$segment" "$@" | od -An -v -tu4 -w4 -N8192)
word() { printf '%s\n' "$page" | awk -v n="$1" 'NR == n + 1 { print $1; found = 1 } END { exit !found }'; }
size=$(word 8) || exit 1
magic=$(($(word 0) & 0xFFFF))
if [ $((magic > 0xD122 && magic < 0xE000)) = 1 ]; then echo newer && exit; fi
flags=$(($(word 0) >> 16)) start=$(($(word 2) + ($(word 3) << 32))) rest=$(word 4)
# A crash can cut off a record that goes on for pages, and the next record then names an earlier one
# (XLP_FIRST_IS_OVERWRITE_CONTRECORD).
if [ $((flags & (magic < 0xD11C ? 8 : 4))) != 0 ] || [ "$rest" -gt 8100 ]; then echo linked && exit; fi
first=$((10 + ((rest + 7) >> 3) * 2))
previous=$(($(word $((first + 2))) + ($(word $((first + 3))) << 32)))
# pg_resetwal writes a checkpoint that names no record. No record at all follows a switch that ends in this segment.
if [ "$previous" = 0 ]; then if [ "$rest" = 0 ]; then echo reset; else echo linked; fi; exit; fi
at=$((previous - start + size))
if [ "$at" -lt 0 ]; then echo linked && exit; fi
last=$(get "$before" "$@" | header "$at")
[ -n "$last" ] || exit 1
# shellcheck disable=SC2086 # They are numbers.
set -- $last
room=$((size - at - ((size - at - 1) >> 13) * 24))
# That record is a switch (XLOG_SWITCH), or it fills the segment and leaves just as much as the next page says.
if [ "$rest" = 0 ] && { [ "$1.$((${5:-0} & 0xFFF0))" = 24.64 ] || [ $((($1 + 7) / 8 * 8)) = "$room" ]; } ||
    { [ "$rest" != 0 ] && [ $(($1 - room)) = "$rest" ]; }; then echo linked; else echo broken; fi
