# shellcheck shell=dash
# Prints the lines of text files that may name another file, each after the path of its file and a NUL.
name=$1 excluded=$2 largest=$3 words=$4
shift 4
IFS=
# shellcheck disable=SC2068 # Wildcards are meant, and without IFS nothing is divided.
find $@ -regextype posix-extended \( -name "$name" -o -regex "$excluded" \) -prune -o \
    -type f -size "-${largest}c" ! -regex '.*(\.(crt|key|pem|psk|bak|old|orig|in|rpm[a-z]+|dpkg-[a-z]+)|~)' \
    -exec grep --binary-files=without-match --with-filename --null --ignore-case --extended-regexp \
    "^[^#]*(/|include|_librar|$words)" -- {} +
