# shellcheck shell=dash
# Starts etcd once with the flag. The drop-in goes however this ends: a later start with it would remove all other
# members again. It restarts etcd, since after a reboot etcd may run, and wait for a quorum forever.
set -eu
unit=$1 dropin=$2 fence=$3 file=$4 variables=$5 settings=$6
trap 'rm -f -- "$dropin"; systemctl daemon-reload' EXIT
trap 'exit 1' HUP INT TERM
mkdir -p -- "${dropin%/*}"
printf '%s\n' "$variables" >"$file"
printf '%s\n' "$settings" >"$dropin"
rm -f -- "$fence"
systemctl daemon-reload
systemctl reset-failed "$unit" || :
systemctl restart "$unit"
