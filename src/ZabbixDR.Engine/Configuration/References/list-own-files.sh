# shellcheck shell=dash disable=SC2154 # It follows path-batches.sh, and list-calls.sh sets the variables.
# Defines list_own. It prints the files and links below some paths that no package has, or that were changed in /etc.
#   root|NUMBER|PATH        the following lines are below this match of the path with that number
#   own|TYPE|SIZE|PATH      a file (f) or link (l) of the administrator
#   mixed|PATH              a folder that a package has, or has files in
#   skipped|PATH            a folder with a path that fits the regular expression in $skipped
#   more                    the root has too many files to list
if [ -s /var/lib/dpkg/status ]; then sum=md5sum; else sum=sha256sum; fi

# Prints the paths of all packages as md5sum does. Outside /etc, the checksum is left out.
packaged() {
    if [ "$sum" = md5sum ]; then
        set +f
        sed -nE 's,^/,  /,p; t; /^\w{32}  \//p; /^Conffiles:/,/^[^ ]/s,^ (/.*) (\w{32})( [a-z-]+)*$,\2  \1,p' \
            /var/lib/dpkg/info/*.list /var/lib/dpkg/status /var/lib/ucf/hashfile
        set -f
    else
        rpm --query --all --queryformat '[%{FILEDIGESTS}  %{FILENAMES}\n]' | sed '\,^[^/]*/etc/,!s/^[^ ]*//'
    fi
}

# Each line has the depth, which is 0 for a root. The links in PHP's conf.d enable the modules that the host has. The
# packages of a new host make their own.
entries() {
    find -H "$@" -xdev -regextype posix-extended -name '*[[:cntrl:]]*' -prune -o \
        \( -regex "$skipped" -o -lname '*/mods-available/*' \) -prune -printf '%d|%H\nskipped|%h\n' -o \
        -printf '%d|%H\nentry|%y|%s|%p\n'
}

settings() {
    echo sums
    find -H "$@" -xdev -type f -size -1025k -exec "$sum" {} +
    echo entries
    entries "$@"
}

# One find lists all roots in /etc. Any other folder may be huge, so it gets a find of its own that can be ended.
# shellcheck disable=SC2034 # flush calls it.
list_roots() {
    number=0 each=settings
    for pattern in $roots; do
        case $pattern in \~*)
            home=$(getent passwd zabbix)
            home=${home%:*} home=${home##*:}
            case $home in /*/?*) ;; *) home= ;; esac
            pattern=$home${pattern#\~}
        esac
        set +f
        for root in $pattern; do
            set -f
            case $root in /.*) continue ;; esac
            [ -e "$root" ] || continue
            printf 'root|%s|%s\n' "$number" "$root"
            case $root in /etc/*) add "$root" ;; *) entries "$root" | head -n 40002 ;; esac
        done
        set -f
        number=$((number + 1))
    done
    flush
}

list_own() {
    { packaged; echo entries; list_roots; } | awk -F '|' '
        /^(sums|entries)$/ { part = $0; next }
        part == "" { known[$0]; next }
        part == "sums" { if ($0 in known) same[substr($0, index($0, "/"))]; next }
        { path = substr($0, index($0, "/")) }
        $1 == "root" { roots[path, ++named[path]] = $0; next }
        $1 == "0" { split("", seen); count = 0; print roots[path, ++listed[path]] }
        $1 ~ /^[0-9]/ { if (++count == 20001) print "more"; next }
        count > 20000 { next }
        $1 == "skipped" { if (!seen[$0]++) print; next }
        $2 == "f" && path ~ /^\/etc\// ? path in same : ("  " path) in known {
            if ($2 != "d") sub(/\/[^\/]*$/, "", path)
            if (!seen[path]++) print "mixed|" path
            next
        }
        $2 ~ /[fl]/ { print "own" substr($0, 6) }'
}
