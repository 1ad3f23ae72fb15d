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

# Notes a rename. A process for each would take minutes for some thousand files.
move() { printf '%s\0%s\0' "$1" "$2"; }

# rename(2) alone: mv copies where that fails, and leaves both names when it is broken off. rename(2) does nothing if
# both are names of one file, which was kept and never exchanged. So the first name is removed if it is still there.
move_all() {
    if command -v perl >/dev/null; then
        perl -0 -ne 'chomp; chomp($to = <STDIN>); rename $_, $to or die "$_ cannot be renamed to $to: $!\n"; unlink'
    else
        python3 -c 'import os, sys
names = sys.stdin.buffer.read().split(b"\0")
for old, new in zip(names[::2], names[1::2]):
    os.rename(old, new)
    if os.path.lexists(old): os.unlink(old)'
    fi
}

# Calls a function with each name in a folder.
each() {
    for path in "$2"/* "$2"/.[!.]* "$2"/..?*; do
        if is_there "$path"; then "$1" "${path##*/}"; fi
    done
}

# Gives a folder the attributes of another one with the same name, and makes it if it is not there.
copy_attributes() {
    tar --create --file=- --directory="${1%/*}" --no-recursion --acls --xattrs -- "./${1##*/}" |
        tar --extract --file=- --directory="$2" --preserve-permissions --same-owner --acls --xattrs
}

is_kept() { is_there "$kept/$1" || is_there "$kept-none/$1"; }

print_linkable() {
    is_kept "$1" || ! is_there "./$1" || is_folder "./$1" || is_folder "$from/$1" || printf './%s\0' "$1"
}

keep() {
    if is_kept "$1"; then return; fi
    if is_there "./$1"; then
        move "./$1" "$kept/$1"
    else
        [ -d "$kept-none" ] || mkdir -- "$kept-none"
        : >"$kept-none/$1"
    fi
}

put() {
    # An empty folder in place of a folder stands for its attributes.
    if [ "${work%/*}" = "${folder%/}" ] && is_folder "$from/$1" && is_folder "./$1" &&
        [ -z "$(ls -A -- "$from/$1")" ]; then
        is_there "$kept/$1" || copy_attributes "./$1" "$kept"
        copy_attributes "$from/$1" .
        rmdir -- "$from/$1"
        return
    fi
    keep "$1"
    move "$from/$1" "./$1"
}

# What was not there before is kept too, and leaves its place.
withdraw() { if is_there "./$1"; then move "./$1" "$kept/$1"; fi; }

# Nothing was prepared here.
[ -d "$from" ] || [ -d "$from-none" ] || exit 0
mkdir -p -- "$kept"
cd -P -- "$folder"

# A file is kept as a hard link, so that it is never missing. The kernel refuses that for files of other accounts.
each print_linkable "$from" | xargs -0r ln -P -t "$kept" -- 2>/dev/null || :
{ each put "$from"; each withdraw "$from-none"; } >"$work/renames"
move_all <"$work/renames"
rm -rf -- "$work/renames" "$from-none"
sync -- .
