# shellcheck shell=dash
# Prints what the running processes of some units use. Workers and short-lived children are left out: there may be
# thousands, and their files differ from one moment to the next.
describe() {
    find "/proc/$1" "/proc/$1/exe" "/proc/$1/cwd" "/proc/$1/fd" -maxdepth 1 \
        -path "/proc/$1" -printf 'user %U %u\ngroup %G %g\n' -prune -o -lname '/*' \( -name exe -printf 'program %l\n' \
        -o -name cwd -printf 'folder %l\n' -o -perm -u+w -printf 'writes %l\n' -o -printf 'reads %l\n' \)
    sed -En '\, (/usr)?/lib[^/]*/,d; s,^[^/]*(/.*[.]so[.0-9]*)$,library \1,p' "/proc/$1/maps"
    sed -zEn 'y/\n/ /; s,^([^=]*=)?/.*,setting &\n,p' "/proc/$1/cmdline" "/proc/$1/environ"
}

processes() {
    while read -r pid; do
        read -r status <"/proc/$pid/stat" || continue
        read -r name <"/proc/$pid/comm" || continue
        parent=${status##*) ? } parent=${parent%% *}
        read -r above <"/proc/$parent/comm" || continue
        [ "$name" != "$above" ] || continue
        case $parent/$name in
            1/pgbackrest) ;;
            1/* | */etcd | */patroni | */postgres | */postmaster | */pgbouncer | */zabbix_server) describe "$pid" ;;
        esac
    done
}

unit() {
    echo "unit ${group##*/}"
    [ -z "$others" ] || printf '%s\n' "$others" | xargs getent group | awk -F : '{ print "group", $3, $1 }'
    for list in "/sys/fs/cgroup$group/cgroup.procs" "/sys/fs/cgroup/systemd$group/cgroup.procs"; do
        [ ! -r "$list" ] || processes <"$list"
    done
}

set -f
exec 2>/dev/null
shown=$(systemctl show --property=ControlGroup,SupplementaryGroups -- "$@")
IFS='
'

# An empty line ends the properties of a unit.
while [ -n "$shown" ]; do
    properties=${shown%%"$IFS$IFS"*} group='' others=''
    shown=${shown#"$properties"} shown=${shown#"$IFS$IFS"}
    for line in $properties; do
        case $line in ControlGroup=*) group=${line#*=} ;; SupplementaryGroups=*) others=${line#*=} ;; esac
    done
    [ -z "$group" ] || unit
done
exit 0
