# shellcheck shell=dash
# Tries whether this node can start a Zabbix server in a drill. The first line of the output is a keyword, and the
# others are details. It follows isolate-zabbix.sh.
set -u
memory=$2 sockets=$3
if ! program=$(PATH=$PATH:/usr/sbin:/usr/local/sbin command -v -- "$1") || [ ! -f "$program" ]; then echo missing; exit; fi
has_memory "$memory" || { echo memory; echo "$((${available:-0} * 1024))"; exit; }
folder=$(mktemp -d /run/zabbixdr-try.XXXXXXXX) || exit
trap 'rm -rf --one-file-system -- "$folder"' EXIT
program=$(readlink -f -- "$program")
printf 'found\n%s\n' "$program"
said=$(isolated "$folder" "zabbixdr-try-${folder##*.}" "$program" -V "$sockets" -p TimeoutStartSec=20 2>&1)
cat -- "$folder/zabbix.log" 2>/dev/null
printf '%s\n' "$said"
