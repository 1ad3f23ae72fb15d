# shellcheck shell=dash disable=SC2154
# Takes 1 for a new set, and the database's name. The caller defines the functions read_manifest and list_catalog, whose
# output missing-files.awk describes.
# The manifest has the passphrase of the set, so it stays on the node.
missing_files() {
    # A warning at the login is no part of the answer. Only after a failure is the server asked for its reason.
    if ! known=$(list_catalog 2>/dev/null); then
        known=$(list_catalog 2>&1 >/dev/null)
        case $known in
        *"database \"$2\" does not exist"*) known='@next-oid 0' ;;
        *) printf '%s\n' "$known" >&2 && return 1 ;;
        esac
    fi
    # A relation may be dropped while the query runs. The next query does not list it.
    case $known in *' missing'*) known=$(printf '%s\n' "$known" && list_catalog) || return 1 ;; esac
    { read_manifest; printf '[]\n%s\n' "$known"; } | DATABASE=$2 awk -v is_new="$1" "$missing_files_program"
}
