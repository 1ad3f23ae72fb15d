# shellcheck shell=dash
# Prints the files that match some patterns, as a tar archive. A file that is not in it does not exist, so the script
# fails if it cannot tell.
IFS=
for pattern; do
    shift
    folder=${pattern%/*}
    while [ ! -e "$folder/" ]; do
        [ ! -L "$folder" ] && [ ! -e "$folder" ] || exit 1
        folder=${folder%/*}
    done
    [ -r "$folder/" ] && [ -x "$folder/" ] || exit 1
    for file in $pattern; do
        if [ -e "$file" ] || [ -L "$file" ]; then set -- "$@" "$file"; fi
    done
done
# A directory service gives ids that are too large for .NET's reader.
[ $# = 0 ] || exec tar --create --file=- --blocking-factor=1 --absolute-names --no-recursion --dereference \
    --hard-dereference --numeric-owner --owner=0 --group=0 --mtime=@0 -- "$@"
