# shellcheck shell=dash
# Describes each component of the paths on standard input, which may have wildcards. They are not arguments, because a
# password in a configuration file can look like a path. Each line begins with its use, as in PathUse.
length=$1 storage=$2

# Prints the components that the kernel passes, and leaves the last one in $at. Fails where one is missing. A look
# into storage may hang, so it ends there unless a service needs the path itself.
walk() {
    rest=$1/ at='' links=0
    while [ -n "$rest" ]; do
        part=${rest%%/*} rest=${rest#*/}
        case $part in
            '' | .) continue ;;
            ..) at=${at%/*}; continue ;;
            *[[:cntrl:]\|\*\?\[\\]*) return 1 ;;
        esac
        case $use in Links | Sibling) case $storage in *"|$at/$part|"*) return 1 ;; esac ;; esac
        [ -L "$at/$part" ] || [ -e "$at/$part" ] || return
        echo "passed|$at/$part"
        case $use$at/$part in
            Package*) echo "ask|$at/$part" ;;
            "$use"/usr/local | "$use"/usr/local/*) ;;
            "$use"/usr/*) echo "ask|$at/$part" ;;
        esac
        if [ -L "$at/$part" ]; then
            [ $((links += 1)) -le 40 ] || return
            rest=$(readlink -- "$at/$part")/$rest
            case $rest in /*) at='' ;; esac
        else
            at=$at/$part
        fi
    done
}

describe() {
    case $1 in *[[:cntrl:]\|\*\?\[\\]*) return ;; esac
    if walk "$1"; then
        if [ -f "$at" ] && [ -x "$at" ]; then
            read -r start <"$at"
            case $start in ?ELF*) printf '%s\n' "program|$at" "ask|$at" ;; esac
        fi
    elif [ "$use" != Links ] && [ "$use" != Sibling ]; then
        return
    fi
    echo "match|$number|$1"
}

lines_of() { printf '%s\n' "$found" | sed -n "s/^$1|//p"; }

# With merged /usr, a package may list /bin/x for /usr/bin/x.
packages() {
    if command -v dpkg-query >/dev/null; then
        sed -E 'p; s,^/usr(/(s?bin|lib[^/]*)/),\1,' | uniq | xargs -rd '\n' dpkg-query --search
    elif command -v rpm >/dev/null; then
        xargs -rd '\n' rpm --query --file --queryformat '[%{=NAME}: %{FILENAMES}\n]'
    else
        sed -n '\,^/usr/local/,d; s,^/usr/,unknown: &,p'
    fi 2>/dev/null
}

IFS=
number=0
found=$(head -c "$length" | while read -r line; do
    use=${line%% *}
    for path in ${line#* }; do describe "$path"; done
    number=$((number + 1))
done | sort -u)
printf '%s\n' "$found" | grep -E '^(match|program)[|]'
lines_of passed | xargs -rd '\n' sh -c 'find "$@" -maxdepth 0 -printf "entry|%y|%m|%s|%u|%g|%U|%G|%p|%l\n"' sh
asked=$(lines_of ask | grep -vxE '/usr/(s?bin|lib|lib64|share)') || exit 0
{ echo "$asked"; echo "$asked" | packages; } | awk -F ': ' '
    /^\// { asked[$0]; next }
    $1 !~ /diversion/ { if (!($2 in asked)) $2 = "/usr" $2; if ($2 in asked) print "package|" $2 "|" $1 }'
