# shellcheck shell=dash
# Prints the kind, the size and the path of each directory that only takes up space. It follows dead-copies.sh.
# $1 is the data directory, and $2 and $3 are the parts of its path around the version, if it has one.
days=$4
show() { size=$(size_of "$2"); echo "$1 ${size:-0} $2"; }
is_unused() { [ -d "$1" ] && [ -z "$(find "$1" -maxdepth 1 -mtime "-$days")" ]; }
beside() {
    for old in "${1%/*}"/zabbixdr-drill-*; do
        if is_dead "$old"; then show "$2" "$old"; fi
    done
    for old in "$(realpath -m -- "$1")".*-????????T??????Z-????; do
        if is_unused "$old"; then show "$3" "$old"; fi
    done
}
beside "$1" copy kept
[ -n "$2" ] || exit 0
# A major upgrade leaves the data of the other version. Its server may still run on purpose.
for data in "$2"[0-9]*"$3"; do
    if [ "$(realpath -m -- "$data")" = "$(realpath -m -- "$1")" ]; then continue; fi
    beside "$data" other other
    if [ -e "$data/PG_VERSION" ] && [ ! -e "$data/postmaster.pid" ] && is_unused "$data"; then show other "$data"; fi
done
