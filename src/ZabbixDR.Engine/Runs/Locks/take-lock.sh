# shellcheck shell=dash
# Takes the lock of the deployment on this node. Exit codes: 16 if another run holds it, 17 if the fencing number is too
# low, 75 if a command holds it for too long. The run that this one undoes may hold it already.
set -eu
run=$1 number=$2 owner=$3 instead=$4
umask 022; mkdir -p "$0/runs"; cd "$0"
(umask 077; : >>flock)
exec 9<flock
flock -w 30 9 || { holder; exit 75; }
if [ -s lock ] && ! grep -qF -e "\"run\":\"$run\"" -e "\"run\":\"${instead:-$run}\"" lock; then cat lock; exit 16; fi
now=0
if [ -e fence ]; then read -r now <fence || :; fi
[ "$number" -gt "${now:-0}" ] || { echo "$now"; exit 17; }
printf '%s\n' "$owner" >lock.new; sync lock.new; mv -f lock.new lock
printf '%s\n' "$number" >fence; sync fence .
