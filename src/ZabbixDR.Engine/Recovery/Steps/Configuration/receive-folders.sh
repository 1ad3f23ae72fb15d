# shellcheck shell=dash
# Gives each of several tar streams on the input to receive-files.sh, as the account that owns its work folder's place.
# Arguments: that script; tar's option for the owners; and for each stream its base, folder, work folder, length, and
# the number of leading names to remove.
set -eu
receive=$1 owners=$2
shift 2

# A backup covers a directory whose parent another package creates. The package may not be installed yet.
make_parents() {
    [ -d "$1/" ] || { make_parents "${1%/*}"; make_folder "$1" root 0755; }
}

while [ $# -gt 0 ]; do
    make_parents "$2"
    # Root cuts the input, so that no account can read the files of another one.
    head -c "$4" | as_owner "$1" sh -c "$receive" zabbixdr "$3" "$2" "$5" "$owners"
    shift 5
done
