# shellcheck shell=dash
# Prints the path and the text of each file that cron runs and this user can read, each followed by NUL.
# With arguments, it prints these programs instead, as they were named, if they are text.
newline='
'

# Calls the function $1 with each path, and with the name to print for it.
each() {
    action=$1
    shift
    for name; do
        case $name in
        /*) $action "$name" ;;
        *) for folder in /usr/local/sbin /usr/local/bin /usr/sbin /usr/bin; do $action "$folder/$name" "$name"; done ;;
        esac
    done
    [ $# = 0 ] || return 0

    for file in /etc/crontab /var/spool/cron/* /var/spool/cron/crontabs/*; do
        $action "$file"
    done
    for file in /etc/cron.d/* /etc/cron.hourly/* /etc/cron.daily/* /etc/cron.weekly/* /etc/cron.monthly/*; do
        # cronie ignores the leftovers of editors and packages. Debian's cron ignores every name with a dot.
        case ${file##*/} in
        zabbixdr-* | \#* | *~ | *.rpmsave | *.rpmorig | *.rpmnew) continue ;;
        *.*) [ ! -e /etc/debian_version ] || continue ;;
        esac
        case $file in
        /etc/cron.d/*) $action "$file" ;;
        *) if [ -x "$file" ] && has "$related" "$file"; then $action "$file"; fi ;;
        esac
    done
}

has() { case $newline$1$newline in *"$newline$2$newline"*) ;; *) return 1 ;; esac; }

# find would take the second line of a name for an action.
collect() {
    case $1 in *"$newline"*) return ;; esac
    if [ -f "$1" ] && [ -r "$1" ]; then files=$files$1$newline; fi
}

show() {
    has "$texts" "$1" || return 0
    printf '%s\0' "${2:-$1}"
    tr -d '\0' <"$1"
    printf '\0'
}

files='' related=''
[ $# != 0 ] || related=$(exec grep -lsE -D skip 'pgbackrest|etcd|patroni|zabbix|/usr/local/|/opt/' /etc/cron.*ly/*)
each collect "$@"
[ -n "$files" ] || exit 0
# shellcheck disable=SC2086 # One path in each line.
texts=$(set -f; IFS=$newline; exec find -L $files -maxdepth 0 -size -262144c -exec grep -Il . {} +)
each show "$@"
