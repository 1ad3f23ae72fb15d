# shellcheck shell=dash
# Does what xargs does, without its process. `add` collects a path, and `flush` calls the function $each with them all.
# Words are divided only at line ends, and wildcards count only where a script turns them on.
newline='
'
IFS=$newline batch='' batched=0 each=:
set -f

flush() {
    # shellcheck disable=SC2086 # It is to be divided.
    [ -z "$batch" ] || "$each" $batch
    batch='' batched=0
}

add() {
    batch=$batch$1$newline
    [ $((batched += 1)) -lt 400 ] || flush
}
