# shellcheck shell=dash
# The restore_command of a copy that is read at several commits. A new recovery target needs a restart, and each restart
# replays the WAL since the last checkpoint again. So the copy is a standby, and gets its WAL only up to the position in
# the file "limit". The rest of that segment is zeros, as if the primary had not written it yet.
set -eu
scratch=$1 fetch=$2 name=$3 path=$4
case $name in *.*) eval "exec $fetch \"\$name\" \"\$path\"" ;; esac
read -r limit size <"$scratch/limit"
digits=${name#????????}
number=$((0x${digits%????????} * (0x100000000 / size) + 0x${digits#????????}))
bytes=$((limit - number * size))
read -r last_limit refusals served <"$scratch/gate" || :
[ "$last_limit" = "$limit" ] || refusals=0 served=

# A standby asks for ever. The count lets move-copy.sh tell that from slow work.
refuse() {
    echo "$limit $((refusals + 1)) $served" >"$scratch/gate"
    [ "$refusals" -lt 200 ] || sleep 1
    exit "$1"
}

if [ "$bytes" -le 0 ] || [ "$served" = "$name" ]; then refuse 1; fi
whole=$scratch/segment.$number.$name
if [ ! -e "$whole" ]; then
    eval "$fetch \"\$name\" \"\$scratch/fetched\"" || refuse $?
    rm -f -- "$scratch"/segment.*
    mv -- "$scratch/fetched" "$whole"
fi
if [ "$bytes" -ge "$size" ]; then
    mv -- "$whole" "$path"
else
    head -c "$bytes" -- "$whole" >"$path"
    truncate -s "$size" -- "$path"
fi
echo "$limit 0 $name" >"$scratch/gate"
