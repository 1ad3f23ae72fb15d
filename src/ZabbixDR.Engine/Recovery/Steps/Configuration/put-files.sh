# shellcheck shell=dash
# Puts what lies in one part of a work folder in place, and keeps what was there in another part. It can be repeated
# after a stop at any point: what still lies in the first part is to do, and what was kept once is not kept again.
# The account that owns the folder around the work folder runs this: that of the files, or root in the folder above. In
# the folder of another account, root only renames and links plain names, which follows no link of that account.
set -eu
work=$1 folder=$2 from=$1/$3 kept=$1/$4
umask 077

is_there() { [ -e "$1" ] || [ -L "$1" ]; }
is_folder() { [ -d "$1" ] && [ ! -L "$1" ]; }

# rename(2) alone: mv copies where that fails, and leaves both names when it is broken off.
move() {
    if command -v perl >/dev/null; then
        perl -e 'rename $ARGV[0], $ARGV[1] or die "$ARGV[0] cannot be renamed to $ARGV[1]: $!\n"' "$1" "$2"
    else
        python3 -c 'import os, sys; os.rename(sys.argv[1], sys.argv[2])' "$1" "$2"
    fi
}

# Gives a folder the attributes of another one with the same name, and makes it if it is not there.
copy_attributes() {
    tar --create --file=- --directory="${1%/*}" --no-recursion --acls --xattrs -- "./${1##*/}" |
        tar --extract --file=- --directory="$2" --preserve-permissions --same-owner --acls --xattrs
}

keep() {
    if is_there "$kept/$1" || is_there "$kept-none/$1"; then return; fi
    if ! is_there "./$1"; then
        mkdir -p -- "$kept-none"
        : >"$kept-none/$1"
    elif is_folder "./$1" || is_folder "$from/$1"; then
        move "./$1" "$kept/$1"
    else
        # A link, so that the file is never missing. The kernel refuses it for files of other accounts.
        ln -P -- "./$1" "$kept/$1" 2>/dev/null || move "./$1" "$kept/$1"
    fi
}

put() {
    # An empty folder in place of a folder stands for its attributes.
    if [ "${work%/*}" = "$folder" ] && is_folder "$from/$1" && is_folder "./$1" && [ -z "$(ls -A -- "$from/$1")" ]; then
        is_there "$kept/$1" || copy_attributes "./$1" "$kept"
        copy_attributes "$from/$1" .
        rmdir -- "$from/$1"
        return
    fi
    keep "$1"
    move "$from/$1" "./$1"
    # rename(2) does nothing if both are names of one file: it was kept, and never exchanged.
    rm -rf -- "${from:?}/$1"
}

# Nothing was prepared here.
[ -d "$from" ] || [ -d "$from-none" ] || exit 0
mkdir -p -- "$kept"
cd -P -- "$folder"
for path in "$from"/* "$from"/.[!.]* "$from"/..?*; do
    if is_there "$path"; then put "${path##*/}"; fi
done

# What was not there before is kept too, and leaves its place.
for path in "$from-none"/* "$from-none"/.[!.]* "$from-none"/..?*; do
    if is_there "$path"; then
        name=${path##*/}
        if is_there "./$name"; then move "./$name" "$kept/$name"; fi
        rm -- "$path"
    fi
done
sync -- .
