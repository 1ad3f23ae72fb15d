#!/bin/sh
# The scheduled jobs of ZabbixDR on this host. Install-DrSchedule wrote this file, and replaces it.
# Root runs it with the name of a job. What the last run printed, and how it ended, stays in /var/lib/zabbixdr/schedule.
# Exit codes: 0 done, 75 nothing to do here or now. Any other is a failure.
set -u
PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
LC_ALL=C TZ=UTC
export PATH LC_ALL TZ
job=$1
folder=/var/lib/zabbixdr
log=$folder/schedule/@deployment@-$job

not_now() {
    echo "$1"
    exit 75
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
