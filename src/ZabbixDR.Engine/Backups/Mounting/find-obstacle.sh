# shellcheck shell=dash
# Finds what keeps this user from working in a repository. It prints nothing, "stale", "missing", "closed" with the
# number of the owner and the folder, or "unclaimed" for an empty one of another owner. It runs as that user, since a
# file server may not let root in.
path=$1
until said=$(stat -L -- "$path" 2>&1); do
    case $said in *'Stale file handle') echo stale; exit ;; esac
    path=${path%/*}
    path=${path:-/}
done
# The attributes may be those in the client's cache.
case $(ls -- "$path" 2>&1 >/dev/null) in *'Stale file handle') echo stale; exit ;; esac
if [ "$path" != "$1" ] && [ -x "$path" ]; then
    echo missing
    exit
fi
for folder in "$path" "$path/archive" "$path/backup"; do
    if [ -e "$folder" ] && ! { [ -w "$folder" ] && [ -x "$folder" ]; }; then
        stat -L -c 'closed %u %n' -- "$folder"
        exit
    fi
done
[ -O "$path" ] || [ -n "$(ls -A -I lost+found -- "$path")" ] || echo unclaimed
