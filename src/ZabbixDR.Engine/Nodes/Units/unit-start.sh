# shellcheck shell=dash
# Starts a transient unit, after its folder has appeared complete. The exit code is 17 if the folder exists.
set -eu
umask 022
folder=$1 recorder=$2 afterwards=$3; shift 3
install -d -m 755 -- "${folder%/*}"
umask 077
part=$(mktemp -d "${folder%/*}/.part.XXXXXXXX")
trap 'rm -rf -- "$part"' EXIT
# If the connection breaks, the lifeline sends TERM. The incomplete folder must not remain then.
trap 'exit 143' TERM
printf '%s\n' "$recorder" >"$part/recorder"
printf '%s\n' "$afterwards" >"$part/afterwards"
# The boot id, and the start time of process 1, which also changes when a container restarts.
printf 'start %s %s %s\n' "$(cat /proc/sys/kernel/random/boot_id)" "$(sed 's/.*) //' /proc/1/stat | cut -d' ' -f20)" "$(date +%s)" >"$part/start"
printf '%128s' '' >"$part/result.part"
: >"$part/output"
chmod 711 "$part"; chmod 644 "$part/start" "$part/result.part"
sync -- "$part/recorder" "$part/afterwards" "$part/start" "$part/result.part" "$part/output" "$part"
if ! said=$(mv -T -- "$part" "$folder" 2>&1); then
    [ ! -e "$folder" ] || exit 17
    printf '%s\n' "$said" >&2; exit 1
fi
sync -- "${folder%/*}"
# Under SELinux, a unit's PostgreSQL would be confined like the packaged service: no socket in our folders, and no
# pgBackRest. So the unit gets the context of this login, as a command over SSH has, where the policy allows that.
if context=$(id -Z 2>/dev/null) && systemd-run -qG --wait -p "SELinuxContext=$context" /bin/sh -c : 2>/dev/null; then
    set -- "--property=SELinuxContext=$context" "$@"
fi
systemd-run "$@" && exit
# If the program ends before systemd has seen it run, the start counts as failed. The exit codes from 200 to 249 are
# those of systemd itself (systemd.exec(5)).
grep -qsE '^result (killed|dumped|exited (1?[0-9]?[0-9]|25[0-5])) ' "$folder/result" && exit
[ -e "$folder/begun" ] || rm -rf -- "$folder"
exit 1
