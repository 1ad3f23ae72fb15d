#!/bin/sh
# The scheduled jobs of ZabbixDR on this host. Install-DrSchedule wrote this file, and replaces it.
# Root runs it with the name of a job. What the last run printed, and how it ended, stays in /var/lib/zabbixdr/schedule.
# Exit codes: 0 done, 75 nothing to do here or now. Any other is a failure.
set -u
PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
LC_ALL=C TZ=UTC
# systemd gives root no HOME. PowerShell would then load modules from a folder in /tmp, which any user can create.
HOME=$(getent passwd root | cut -d : -f 6) USER=root LOGNAME=root
export PATH LC_ALL TZ HOME USER LOGNAME
job=$1
folder=/var/lib/zabbixdr
log=$folder/schedule/@deployment@-$job

not_now() {
    echo "$1"
    exit 75
}

# systemd catches up on a job at boot, while the services are still starting. Such a job waits until can_begin
# succeeds, for at most the given seconds. A job that was started by hand, or later, does not wait: the function then
# returns 1.
# shellcheck disable=SC2317
wait_at_boot() {
    # A container sees the uptime of its machine, so the start of its first process counts. With lxcfs, it sees its own.
    up=$(awk 'NR == 1 { up = $1 } NR == 2 { at = $22 / 100; print int(up < at ? up : up - at) }' \
        /proc/uptime /proc/1/stat)
    [ "$up" -lt 900 ] || return 1
    [ "$(systemctl show --property=SubState --value "zabbixdr-${log##*/}.timer" 2>/dev/null)" = running ] || return 1
    echo "The host has just booted. Waiting for $1."
    limit=$(($(date +%s) + $2))
    until (can_begin) >/dev/null 2>&1 || [ "$(date +%s)" -ge "$limit" ]; do sleep 5; done
}

: @functions@

work() {
    case $job in
    @jobs@) true ;;
    *) echo "ERROR: there is no job $job" && return 64 ;;
    esac
}

umask 022
mkdir -p "$folder/schedule"
# cron starts a job also while its last run goes on.
if read -r _ _ process 2>/dev/null <"$log" && grep -qsaF -- "$0" "/proc/$process/cmdline"; then
    not_now "$job still runs, as process $process"
fi
before=$(tail -n 1 "$log" 2>/dev/null)
echo "begun $(date +%s) $$" >"$log"
case $before in
'' | 'ended '*' 0' | 'ended '*' 75') ;;
*) echo "again after a failure" >>"$log" ;;
esac
(work) >>"$log" 2>&1
code=$?
echo "ended $(date +%s) $code" >>"$log"
cat "$log"
exit "$code"
