# shellcheck shell=dash
# Prints "known" if this user's ssh knows one of a host's keys. With "replace", these replace the keys that it had.
set -eu
action=$1 host=$2 port=$3 keys=$4
settings=$(ssh -G ${port:+-p "$port"} -- "$host")
setting() { printf '%s\n' "$settings" | awk -v name="$1" '$1 == name { print $2 }'; }
name=$(setting hostname) file=$(setting userknownhostsfile) alias=$(setting hostkeyalias)
[ "$(setting port)" = 22 ] || name="[$name]:$(setting port)"
name=${alias:-$name}
case $file in
    \~/*) file=$(getent passwd "$(id -u)" | cut -d : -f 6)/${file#??} ;;
    /dev/null | none) echo known && exit ;;
esac
if ssh-keygen -F "$name" -f "$file" 2>/dev/null | grep -qF -e "$keys" -e @cert-authority; then
    echo known
elif [ "$action" = replace ]; then
    [ ! -e "$file" ] || ssh-keygen -R "$name" -f "$file" >/dev/null
    printf '\n%s\n' "$keys" | while read -r key; do printf '%s\n' "${key:+$name $key}"; done >>"$file"
fi
