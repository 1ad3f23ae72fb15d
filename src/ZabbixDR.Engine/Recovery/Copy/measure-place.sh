# shellcheck shell=dash
# Prints the nearest existing directory, the space on its file system, and a line for each missing program. The third
# number is the size of the dead copies there: prepare-drill.sh removes them before the restore. It follows dead-copies.sh.
d=$1; until [ -d "$d" ]; do d=${d%/*}; d=${d:-/}; done
echo "$d"
dead=0
for old in "$d"/zabbixdr-drill-*; do
    if is_dead "$old"; then size=$(size_of "$old"); dead=$((dead + ${size:-0})); fi
done
echo "$(df --block-size=1 --output=avail,size -- "$d" | tail -n 1) $dead"
[ -x "$2/postgres" ] || echo "it has no $2/postgres"
command -v pgbackrest >/dev/null || echo "it has no pgbackrest"
