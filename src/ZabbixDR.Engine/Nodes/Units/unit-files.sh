# shellcheck shell=dash
# Prints the host's name and machine id, then path and content of each file of the unit $1. A NUL ends each field.
# systemd lists the files that it has loaded. Those under /etc may be newer than its last reload.
set -eu
own=/etc/systemd/system/$1
loaded=$(systemctl show --value --property=FragmentPath,DropInPaths -- "$1")
host='' machine=''
read -r host </proc/sys/kernel/hostname || host=$(uname -n)
read -r machine </etc/machine-id || true
printf '%s\0' "$host $machine"
for file in $loaded "$own" "$own.d"/*.conf; do
    [ -e "$file" ] || continue
    printf '%s\0' "$file"
    cat -- "$file"
    printf '\0'
done
