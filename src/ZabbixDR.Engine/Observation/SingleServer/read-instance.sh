# shellcheck shell=dash
# Compares the server that listens at the socket $1 with the data directory $2, the directory $3 of postgresql.conf and
# the unit $4. Prints the first that differs, with the server's value. PostgreSQL writes its process id and its data
# directory into the lock file of each socket (CreateLockFile in miscinit.c).
lock=$1.lock data=$2 config=$3 unit=$4
differs() { printf '%s %s\n' "$1" "$2" && exit; }
[ ! -e "$data/standby.signal" ] || differs standby "$data/standby.signal"
{ read -r pid && read -r served; } 2>/dev/null <"$lock" && [ -d "/proc/$pid" ] || exit 0
[ "$(readlink -m -- "$served")" = "$(readlink -m -- "$data")" ] || differs dataDirectory "$served"
file=$(tr '\0' '\n' <"/proc/$pid/cmdline" | sed -n 's/^\(--\|-c\)\{0,1\}config[-_]file=//p' | tail -n 1)
case $file in /*) [ "$(readlink -m -- "${file%/*}")" = "$(readlink -m -- "$config")" ] || differs configDirectory "${file%/*}" ;; esac
# A server that was started with pg_ctl runs in the scope of a login or in the unit of sshd, which does not supervise it.
owner=$(sed -n 's|^[0-9]*:\(name=systemd\)\{0,1\}:.*/\([^/]*\.service\)$|\2|p' "/proc/$pid/cgroup" | head -n 1)
[ -n "$owner" ] && [ "$(systemctl show -p MainPID --value -- "$owner")" = "$pid" ] || exit 0
[ "$owner" = "$(systemctl show -p Id --value -- "$unit")" ] || differs unit "$owner"
