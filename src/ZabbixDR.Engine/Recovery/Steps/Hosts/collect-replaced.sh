# shellcheck shell=dash
# Packs the work folders of a run, which have the files that it has replaced, and removes them. Prints those that stay.
# Arguments: the beginning of their names; the folder for the tar files; the folders in which they may be.
set -eu
umask 077
name=$1 target=$2
shift 2
make_folder "$target" root 700

# The first tar file of a folder is the complete one, also if its removal was interrupted.
collect() {
    file=$target/$(printf %s "${1#/}" | tr / _).tar
    if [ ! -e "$file" ]; then
        as_owner "$1" tar --create --file=- --directory="$1" --acls --xattrs . >"$file.new" || return
        rename "$file.new" "$file" || return
    fi
    remove "$1"
}

for base; do
    for work in "${base%/}/$name"*; do
        if [ -d "$work" ] && [ ! -L "$work" ]; then
            (collect "$work") || printf '%s\n' "$work"
        fi
    done
done
