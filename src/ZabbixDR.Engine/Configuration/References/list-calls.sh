# shellcheck shell=dash disable=SC2154,SC2034,SC2317 # It follows path-batches.sh and list-own-files.sh.
# The arguments are a regular expression for the paths to skip, and find-calls.awk. Each line of the input is
# "root PATH" for list_own, "text PATH" for files with commands, "line COMMAND", or "keys". The last line is "end".
skipped=$1 calls=$2 roots='' texts='' lines=''
export LC_ALL=C
while IFS= read -r line || exit; do
    case $line in
        root\ *) roots=$roots${line#* }$newline ;;
        text\ *) texts=$texts${line#* }$newline ;;
        line\ *) lines=$lines${line#* }$newline ;;
        keys) set +f; sha256sum /etc/ssh/*_key /etc/dropbear/*_key 2>/dev/null; set -f; echo keys ;;
        end) break ;;
    esac
done

# A script that backs up /etc keeps its copies beside itself, under any name. Prints those of the paths that have a line
# of shadow(5) or opasswd, or are an archive that may have them, and the SHA-256 of those that may be a host key.
# shellcheck disable=SC2016 # It is a regular expression.
secrets() {
    find "$@" -maxdepth 0 -type f -regextype posix-extended \
        \( -regex '.*(/dropbear_[^/]*_key|\.(tar|t?[gx]z|t?bz2?|zst|lz4|zip|7z))' -print -o -size -257k \
        -exec grep -alE '^[^: ]+:(!*[$][0-9a-z]+[$][^:]{20,}:[0-9]*:|[0-9]+:[0-9]+:[$])' {} + \
        -size -17k -exec sha256sum {} + \) 2>/dev/null
}

commands() {
    find "$@" -regextype posix-extended \
        \( -regex "$skipped" -o -name '*-packages' -o -name node_modules -o -name .git \) -prune -o \
        -type f -size -1025k ! -regex '.*(\.(crt|key|pem|psk|bak|old|orig|in|rpm[a-z]+|dpkg-[a-z]+)|~)' \
        -exec grep -IHZvE '^[[:space:]]*(#[^!]|#?$)' -- {} +
}

own=
[ -z "$roots" ] || own=$(list_own 2>/dev/null </dev/null)
printf '%s\n' "$own"

# Libraries need their own archives.
each=secrets
for path in $texts $own; do
    case $path in
        *-packages/* | */node_modules/*) ;;
        own\|f\|*) add "${path#own|f|*|}" ;;
        /*) [ ! -f "$path" ] || add "$path" ;;
    esac
done
flush

[ -n "$texts$lines" ] || exit 0
{
    getent passwd
    find /usr/sbin/ /usr/bin/ /usr/local/sbin/ /usr/local/bin/ -maxdepth 1 ! -type d -printf 'program\001%f\001%p\n'
    for line in $lines; do printf '\001%s\n' "$line"; done
    each=commands
    for path in $texts; do add "$path"; done
    flush
} 2>/dev/null | tr '\0' '\001' | awk "$calls"
