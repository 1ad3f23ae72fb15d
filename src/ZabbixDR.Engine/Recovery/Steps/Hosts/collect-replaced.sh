# shellcheck shell=dash
# Packs the work folders of a run, which have the files that it has replaced, and removes them. Prints those that stay.
# Arguments: the beginning of their names; the folder for the tar files; the folders in which they may be.
set -eu
umask 077
name=$1 target=$2
shift 2
make_folder "$target" root 700

# The first tar file of a folder is the complete one, also if its removal was interrupted.
# The restore may have given the folder above to another account. So a work folder is entered first, and then judged.
collect() {
    file=$target/$(printf %s "${1#/}" | tr / _).tar
    cd -P -- "$1" && [ "${PWD##*/}" = "${1##*/}" ] || return
    user=$(stat -c %u .) inside=$1
    [ "$user" != 0 ] || inside=.
    if [ ! -e "$file" ]; then
        as_user "$user" tar --create --file=- --directory="$inside" --acls --xattrs . >"$file.new" || return
        rename "$file.new" "$file" || return
    fi
    as_user "$user" find "$inside" -mindepth 1 -delete && cd / && as_owner "${1%/*}" rmdir -- "$1"
}

for base; do
    for work in "${base%/}/$name"*; do
        if [ -d "$work" ] && [ ! -L "$work" ]; then
            (collect "$work") || printf '%s\n' "$work"
        fi
    done
done
