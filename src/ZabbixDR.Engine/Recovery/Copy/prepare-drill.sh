# shellcheck shell=dash
# Makes the directories of a restore drill. It first removes what an earlier drill left behind, for example after a power
# failure. What it prints is a warning. It follows dead-copies.sh.
set -eu
scratch=$1 user=$2; shift 2
for old in "${scratch%/*}"/zabbixdr-drill-*; do
    id=${old##*/zabbixdr-drill-}
    if is_dead "$old"; then remove "$old" "/var/lib/zabbixdr/server-$id" || echo "what is left of drill $id could not be removed"; fi
    # A copy that a command reads waits for that command to end it, also if PowerShell was killed.
    if [ -e "$old/read.sql" ] && is_old "$old"; then
        echo "Another temporary copy takes disk space on $(uname -n). If no command uses it any more, run there: sudo systemctl stop zabbixdr-$id-drill.service"
    fi
done
for old in /var/lib/zabbixdr/units/zabbixdr-*-drill; do
    if is_old "$old" && is_over "${old##*/}"; then remove "$old"; fi
done
make_folder "$scratch" "$user" 0700
as_owner "$scratch" mkdir -m 0700 -- "$scratch/data" "$scratch/tablespaces" "$scratch/lock"
exec "$@"
