# shellcheck shell=sh
# Usage: host-services.sh FOLDER SERVICE...
# FOLDER has the units of the administrator. Each SERVICE is a unit and the paths of its settings, separated by spaces.
# All may have wildcards. Prints:
#   service UNIT     it is enabled, and has settings that are not those of a package, or it needs none
#   default SHA256   a file of an enabled service that is as its package installed it
#   daemon UNIT      the administrator has written and enabled it, and systemd restarts it
folder=$1 conffiles=''
shift

# Debian's packages enable and start their services with a sample configuration, so a new host has them too.
is_default() {
    if md5=$(md5sum 2>/dev/null <"$1") && command -v dpkg-query >/dev/null; then
        [ -n "$conffiles" ] || conffiles=$(dpkg-query --show --showformat='${Conffiles}\n' 2>/dev/null)
        case $conffiles in *" $1 ${md5%% *}"*) return ;; esac
    fi
    [ -f /var/lib/ucf/hashfile ] && grep -qsxF "${md5%% *}  $1" /var/lib/ucf/hashfile && return
    command -v rpm >/dev/null && rpm --query --file --dump "$1" 2>/dev/null | cut -d ' ' -f 1,4 | grep -qxF "$1 $2"
}

# The profile Observe cannot read a file with passwords, or enter its directory. It counts as the administrator's.
has_own_settings() {
    status=$(($# > 0))
    for path; do
        if [ -d "${path%/*}" ] && [ ! -x "${path%/*}" ]; then status=0; fi
        [ -f "$path" ] || continue
        if sum=$(sha256sum 2>/dev/null <"$path") && is_default "$(readlink -f -- "$path")" "${sum%% *}"; then
            echo "default ${sum%% *}"
        else
            status=0
        fi
    done
    return "$status"
}

for service; do
    settings=${service#"${service%% *}"}
    # shellcheck disable=SC2231 # The unit is a pattern.
    for link in "$folder"/*.wants/${service%% *}; do
        # shellcheck disable=SC2086 # The settings are patterns.
        if [ -e "$link" ] && has_own_settings $settings; then echo "service ${link##*/}"; fi
    done
done
for link in "$folder"/*.wants/*.service; do
    unit=$folder/${link##*/}
    [ -f "$unit" ] || continue
    if [ ! -L "$unit" ] && grep -qsE '^ *Restart *= *(always|on-)' "$unit"; then echo "daemon ${link##*/}"; fi
done
