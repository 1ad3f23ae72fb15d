# shellcheck shell=dash
# Works on the module's own files in one repository. Called as: NUMBER SETTINGS STANZA ACTION ARGUMENT...
# The options of that repository come as variables. archive-push writes to all repositories, so it may know no other.
# SETTINGS has further lines of pgbackrest.conf, without secrets.
set -eu
number=$1 settings=$2 stanza=$3 action=$4
shift 4
for name in $(env | sed -n 's/^\(PGBACKREST_[A-Z0-9_]*\)=.*/\1/p'); do
    case $name in "PGBACKREST_REPO${number}_"* | PGBACKREST_REPO_TARGET_TIME) ;; *) unset "$name" ;; esac
done

# Hosts with different versions may share a configuration. A warning of an unknown option would end up in the output.
config=$(printf '%s\n' "$settings" | while IFS= read -r line; do
    option=${line%%=*}
    case $option in "repo$number-"*) option=repo-${option#*-} ;; esac
    if [ -n "$option" ] && pgbackrest --no-config help archive-push "$option" >/dev/null 2>&1 </dev/null; then
        printf '%s\n' "$line"
    fi
done)

backrest() {
    printf '[global]\n%s\n' "$config" | pgbackrest --config=/dev/stdin "--repo$number-cipher-type=none" \
        --log-level-console=off --log-level-stderr=warn "$@"
}

# pgBackRest 2.60 has no repo-put. But archive-push stores any file that is no WAL segment as it is, and atomically. So
# the files are the archive of a second repository within the first, where no expiry and no passphrase applies.
inner() { backrest "--stanza=$stanza" "--repo$number-path=$path" "--lock-path=$work" --log-level-file=off "$@"; }

case $action in
list) backrest "--repo=$number" --io-timeout=5 --output=json "$@" ;;
get) backrest "--repo=$number" --raw repo-get "$1" ;;
sum) backrest "--repo=$number" --raw repo-get "$1" | sha256sum ;;
remove) backrest "--repo=$number" repo-rm "$1" ;;
put)
    path=$1 file=$2 sum=$3 control=$4
    work=$(mktemp -d /var/tmp/zabbixdr-upload.XXXXXX)
    trap 'rm -rf "$work"' EXIT
    trap 'exit 1' HUP PIPE TERM
    # A broken connection ends the input like a whole file does.
    cat >"$work/$file"
    [ "$(sha256sum <"$work/$file")" = "$sum  -" ] || { echo "$file has not arrived whole" >&2; exit 1; }
    if [ -n "$control" ]; then
        mkdir "$work/global"
        printf %s "$control" | base64 -d >"$work/global/pg_control"
        inner "--pg1-path=$work" --no-online stanza-create
    fi
    inner archive-push "$work/$file"
    ;;
esac
