# shellcheck shell=sh
# Prints what exists of some paths, each after its number. The paths may have the shell's wildcards.
# dash's echo would interpret a backslash in a name.
found() { printf '%s\n' "$number $1 $2"; }

IFS=
number=0
for pattern; do
    number=$((number + 1))
    # shellcheck disable=SC2086 # Wildcards are meant, and without IFS nothing is divided.
    for path in $pattern; do
        if [ -L "$path" ] && [ -e "$path" ]; then
            found link "$path"
            # tar stores a link without its target. A masked unit is a link to /dev/null, which is not wanted.
            if [ -f "$path" ] || [ -d "$path" ]; then found target "$(readlink -f -- "$path")"; fi
        elif [ -L "$path" ]; then found dangling "$path"
        elif [ -e "$path" ]; then found present "$path"
        fi
    done
done
