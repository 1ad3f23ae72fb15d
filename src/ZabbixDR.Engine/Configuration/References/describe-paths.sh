# shellcheck shell=dash disable=SC2153,SC2154,SC2034,SC2317 # It follows path-batches.sh.
# Describes each component of the paths in $ASKED, which may have wildcards. They are not arguments, because a password
# in a configuration file can look like a path. Each begins with its use, as in PathUse. $KNOWN has the links that were
# read already, as PATH*TARGET. A "|" ends each item of both.
storage=$1 asked=$ASKED previous='' packaged=''
unset ASKED
IFS='|'
links=
for link in $KNOWN; do links=$links$link$newline; done
unset KNOWN
# shellcheck disable=SC2086 # It is to be divided.
set -- $asked
IFS=$newline

read_link() {
    for link in $links; do
        case $link in "$1*"*) target=${link#"$1*"} && return ;; esac
    done
    target=$(readlink -- "$1")
    case $target in *"$newline"*) ;; *) links="$links$1*$target$newline" ;; esac
}

# With merged /usr, a package may list /bin/x for /usr/bin/x.
ask_package() {
    echo "asked|$1"
    case $newline$packaged in *"$newline$1$newline"*) return ;; esac
    case $1 in /usr/bin/* | /usr/sbin/* | /usr/lib*/*) packaged=$packaged${1#/usr}$newline ;; esac
    packaged=$packaged$1$newline
    [ ${#packaged} -lt 10000 ] || packages
}

# Prints lines of the form PACKAGE: PATH.
# shellcheck disable=SC2086 # It is to be divided.
packages() {
    if [ -z "$packaged" ]; then
        return
    elif command -v dpkg-query >/dev/null; then
        dpkg-query --search $packaged
    elif command -v rpm >/dev/null; then
        rpm --query --file --queryformat '[%{=NAME}: %{FILENAMES}\n]' $packaged |
            PATHS=$packaged awk -F ': ' 'BEGIN { for (n = split(ENVIRON["PATHS"], all, "\n"); n; n--) asked[all[n]] }
                $2 in asked && !seen[$0]++'
    else
        for one in $packaged; do case $one in /usr/local/*) ;; /usr/*) echo "unknown: $one" ;; esac; done
    fi 2>/dev/null
    packaged=
}

entries() { find "$@" -maxdepth 0 -printf 'entry|%y|%m|%s|%u|%g|%U|%G|%p|%l\n'; }

# Collects the components that the kernel passes, and leaves the last one in $at. Fails where one is missing. A look
# into storage may hang, so it ends there unless a service needs the path itself.
walk() {
    rest=$1/ at='' followed=0
    while [ -n "$rest" ]; do
        part=${rest%%/*} rest=${rest#*/}
        case $part in
            '' | .) continue ;;
            ..) at=${at%/*}; continue ;;
            *[[:cntrl:]\|\*\?\[\\]*) return 1 ;;
        esac
        case $use in Links | Sibling) case $storage in *"|$at/$part|"*) return 1 ;; esac ;; esac
        [ -L "$at/$part" ] || [ -e "$at/$part" ] || return
        case $previous/ in "$at/$part/"*) ;; *) add "$at/$part" && previous=$at/$part ;; esac
        case $use$at/$part in
            "$use"/usr/bin | "$use"/usr/sbin | "$use"/usr/lib | "$use"/usr/lib64 | "$use"/usr/share) ;;
            Package*) ask_package "$at/$part" ;;
            "$use"/usr/local | "$use"/usr/local/*) ;;
            "$use"/usr/*) ask_package "$at/$part" ;;
        esac
        if [ -L "$at/$part" ]; then
            [ $((followed += 1)) -le 40 ] || return
            read_link "$at/$part"
            rest=$target/$rest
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
            case $start in ?ELF*) echo "program|$at"; ask_package "$at" ;; esac
        fi
    elif [ "$use" != Links ] && [ "$use" != Sibling ]; then
        return
    fi
    echo "match|$number|$1"
}

each=entries number=0
for line; do
    use=${line%% *}
    set +f
    for path in ${line#* }; do set -f; describe "$path"; done
    set -f
    number=$((number + 1))
done
packages
flush
exit 0
