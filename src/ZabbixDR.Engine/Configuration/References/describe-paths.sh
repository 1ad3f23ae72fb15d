# shellcheck shell=dash
# Describes what exists of the paths on standard input, which may have wildcards. They are not arguments, because a
# password in a configuration file can look like a path.
is_packaged() {
    case $1 in /usr/local/*) return 1 ;; /usr/*) ;; *) return 1 ;; esac
    if command -v dpkg-query >/dev/null; then
        dpkg-query --search "$1" >/dev/null 2>&1 || dpkg-query --search "${1#/usr}" >/dev/null 2>&1
    elif command -v rpm >/dev/null; then
        rpm --query --file "$1" >/dev/null 2>&1
    fi
}

is_plain() { case $1 in *[[:cntrl:]\|\*\?\[\\]*) return 1 ;; esac; }

describe() {
    real=$(readlink -e -- "$1") || return
    place=$real
    [ ! -L "$1" ] || place=$(readlink -e -- "${1%/*}/")/${1##*/}
    is_plain "$real$place" || return
    if [ -d "$real" ]; then
        kind=Folder
    elif [ ! -f "$real" ]; then
        return
    elif [ -x "$real" ] && [ "$(head -c 4 -- "$real" | tr -dc ELF)" = ELF ]; then
        kind=Program
    elif [ "${real#*/lib/systemd/}" != "$real" ] || is_packaged "$real"; then
        kind=Packaged
    elif [ -x "$real" ]; then
        kind=Script
    else
        kind='File'
    fi
    attributes=$(stat -c '%s|%U|%G|%a' -- "$real") && echo "$number|$kind|$attributes|$place|$real"
}

IFS=
number=0
head -c "$1" | while read -r pattern; do
    for path in $pattern; do
        if [ -e "$path" ]; then describe "$path"; fi
    done
    number=$((number + 1))
done
