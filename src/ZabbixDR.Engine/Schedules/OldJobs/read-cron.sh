# shellcheck shell=dash
# Prints the path and the text of each file that cron runs and this user can read, each followed by NUL.
# With arguments, it prints these programs instead, as they were named, if they are text.
show() {
    [ -f "$1" ] && [ -r "$1" ] && [ "$(wc -c <"$1")" -lt 262144 ] && grep -Iq . "$1" || return 0
    printf '%s\0' "${2:-$1}"
    tr -d '\0' <"$1"
    printf '\0'
}

for name; do
    case $name in
    /*) show "$name" ;;
    *) for folder in /usr/local/sbin /usr/local/bin /usr/sbin /usr/bin; do show "$folder/$name" "$name"; done ;;
    esac
done
[ $# = 0 ] || exit 0

for file in /etc/crontab /var/spool/cron/* /var/spool/cron/crontabs/*; do
    show "$file"
done
for file in /etc/cron.d/* /etc/cron.hourly/* /etc/cron.daily/* /etc/cron.weekly/* /etc/cron.monthly/*; do
    # cronie ignores the leftovers of editors and packages. Debian's cron ignores every name with a dot.
    case ${file##*/} in
    zabbixdr-* | \#* | *~ | *.rpmsave | *.rpmorig | *.rpmnew) continue ;;
    *.*) [ ! -e /etc/debian_version ] || continue ;;
    esac
    case $file in
    /etc/cron.d/*) show "$file" ;;
    *) if [ -x "$file" ] && grep -qsE 'pgbackrest|etcd|patroni|zabbix|/usr/local/|/opt/' "$file"; then show "$file"; fi ;;
    esac
done
