# shellcheck shell=dash
# Makes the missing ones of some folders, each given as path, owner, group and mode. Prints those that it cannot make.
while [ $# -ge 4 ]; do
    if [ ! -e "$1" ] && [ ! -L "$1" ]; then
        said=$(as_owner "${1%/*}/" install -d -o "$2" -g "$3" -m "$4" -- "$1" 2>&1) || echo "$1 ($said)"
    fi
    shift 4
done
