# shellcheck shell=dash disable=SC2154
# Takes two commands as text, whose output missing-files.awk describes, then 1 for a new set, and the database's name.
# The manifest has the passphrase of the set, so it stays on the node.
missing_files() {
    # A warning at the login is no part of the answer. Only after a failure is the server asked for its reason.
    if ! known=$(eval "$2" 2>/dev/null); then
        known=$(eval "$2" 2>&1 >/dev/null)
        case $known in
        *"database \"$4\" does not exist"*) known='@next-oid 0' ;;
        *) printf '%s\n' "$known" >&2 && return 1 ;;
        esac
    fi
    # A relation may be dropped while the query runs. The next query does not list it.
    case $known in *' missing'*) known=$(printf '%s\n' "$known" && eval "$2") || return 1 ;; esac
    { eval "$1"; printf '[]\n%s\n' "$known"; } | DATABASE=$4 awk -v is_new="$3" "$missing_files_program"
}
