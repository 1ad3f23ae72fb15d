# shellcheck shell=dash
# Describes each component of the paths on standard input, which may have wildcards. They are not arguments, because a
# password in a configuration file can look like a path. Each line begins with its use, as in PathUse.
length=$1 storage=$2

# Prints the components that the kernel passes, and leaves the last one in $at. Fails where one is missing. A look
# into storage may hang, so it ends there unless a service needs the path itself. Descriptor 3 gets the components
# that may belong to a package.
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
        echo "$at/$part"
        case $use$at/$part in
            "$use"/usr/bin | "$use"/usr/sbin | "$use"/usr/lib | "$use"/usr/lib64 | "$use"/usr/share) ;;
            Package*) echo "$at/$part" >&3 ;;
            "$use"/usr/local | "$use"/usr/local/*) ;;
            "$use"/usr/*) echo "$at/$part" >&3 ;;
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
            case $start in ?ELF*) echo "program|$at" >&4; echo "$at" >&3 ;; esac
        fi
    elif [ "$use" != Links ] && [ "$use" != Sibling ]; then
        return
    fi
    echo "match|$number|$1" >&4
}

# With merged /usr, a package may list /bin/x for /usr/bin/x.
packages() {
    if command -v dpkg-query >/dev/null; then
        sed -E 'p; s,^/usr(/(s?bin|lib[^/]*)/),\1,' | sort -u | xargs -rd '\n' dpkg-query --search
    elif command -v rpm >/dev/null; then
        sort -u | xargs -rd '\n' rpm --query --file --queryformat '[%{=NAME}: %{FILENAMES}\n]'
    else
        sed -n '\,^/usr/local/,d; s,^/usr/,unknown: &,p'
    fi 2>/dev/null
}

IFS=
number=0
exec 4>&1
asked=$(exec 3>&1; head -c "$length" | while read -r line; do
    use=${line%% *}
    for path in ${line#* }; do describe "$path"; done
    number=$((number + 1))
done | sort -u | xargs -rd '\n' sh -c 'exec find "$@" -maxdepth 0 -printf "entry|%y|%m|%s|%u|%g|%U|%G|%p|%l\n"' sh >&4)
[ -n "$asked" ] || exit 0
{ echo "$asked"; echo "$asked" | packages; } | awk -F ': ' '
    /^\// { asked[$0]; next }
    $1 !~ /diversion/ { if (!($2 in asked)) $2 = "/usr" $2; if ($2 in asked) print "package|" $2 "|" $1 }'
