# shellcheck shell=dash
# Copies a timeline out of pgBackRest's archive. Arguments: the archive's folder in the repository, the timeline in eight
# digits, the folder to write to, and then pgBackRest with its options. A copy that was interrupted is begun again.
# It follows ConsoleLine.WithoutWarnings.
set -eu
archive=$1 timeline=$2 to=$3
shift 3
"$@" --recurse --filter="^$timeline" repo-ls "$archive" >"$to/$timeline.files"
without_warnings -i -- "$to/$timeline.files"
while read -r name; do
    case $name in
        *.history) ;;
        */*) mkdir -p -- "$to/${name%/*}" ;;
        *) continue ;;
    esac
    "$@" repo-get "$archive/$name" >"$to/$name" </dev/null
    without_warnings -i -- "$to/$name"
done <"$to/$timeline.files"
sync -f -- "$to"
: >"$to/$timeline.complete"
sync -- "$to/$timeline.complete" "$to"
