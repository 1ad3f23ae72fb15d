# shellcheck shell=dash
# Prints what the running processes of some units use. Workers and short-lived children are left out: there may be
# thousands, and their files differ from one moment to the next.
describe() {
    find "/proc/$1" -maxdepth 0 -printf 'user %U %u\ngroup %G %g\n'
    find "/proc/$1/exe" "/proc/$1/cwd" "/proc/$1/fd" -maxdepth 1 -lname '/*' \( -name exe -printf 'program %l\n' \
        -o -name cwd -printf 'folder %l\n' -o -perm -u+w -printf 'writes %l\n' -o -printf 'reads %l\n' \)
    sed -En '\, (/usr)?/lib[^/]*/,d; s,^[^/]*(/.*[.]so[.0-9]*)$,library \1,p' "/proc/$1/maps"
    cat "/proc/$1/cmdline" "/proc/$1/environ" | tr '\n\0' ' \n' | sed -En 's,^([^=]*=)?/,setting &,p'
}

systemctl show --property=ControlGroup,SupplementaryGroups -- "$@" 2>/dev/null |
    awk -v RS= -F '\n' '{
        for (i = 1; i <= NF; i++) { at = index($i, "="); value[substr($i, 1, at - 1)] = substr($i, at + 1) }
        if (value["ControlGroup"] != "") print value["ControlGroup"], value["SupplementaryGroups"]
        split("", value)
    }' |
    while read -r group others; do
        echo "unit ${group##*/}"
        [ -z "$others" ] || printf '%s\n' "$others" | xargs getent group | awk -F : '{ print "group", $3, $1 }'
        cat "/sys/fs/cgroup$group/cgroup.procs" "/sys/fs/cgroup/systemd$group/cgroup.procs" | while read -r pid; do
            read -r status <"/proc/$pid/stat" || continue
            read -r name <"/proc/$pid/comm" || continue
            parent=${status##*) ? } parent=${parent%% *}
            read -r above <"/proc/$parent/comm" || continue
            [ "$name" != "$above" ] || continue
            case $parent/$name in
                1/pgbackrest) ;;
                1/* | */etcd | */patroni | */postgres | */postmaster | */pgbouncer | */zabbix_server) describe "$pid" ;;
            esac
        done | sort -u
    done 2>/dev/null
