# shellcheck shell=dash
# Lists files with their attributes, ten fields each, then the SHA-256 of each regular file. Each field ends with a NUL.
# Names that fit a pattern are left out, and paths that fit a regular expression.
set -u
name=$1 path=$2 depth=$3
shift 3
find "$@" -maxdepth "$depth" -regextype posix-extended \( -name "$name" -o -regex "$path" \) -prune -o \
    -printf '%y\0%m\0%s\0%u\0%g\0%U\0%G\0%T@\0%l\0%p\0'
printf 'sums\0'
find "$@" -maxdepth "$depth" -regextype posix-extended \( -name "$name" -o -regex "$path" \) -prune -o \
    -type f -exec sha256sum --zero -- {} +
