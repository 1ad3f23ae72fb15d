# shellcheck shell=dash disable=SC2154
# Prints the size that the first page of an archived segment states (xlp_seg_size in xlog_internal.h).
# Arguments: the archive's folder in the repository, the segment, and pgBackRest with its options.
# archive-get needs the control file of the database, which a new host and a repository host lack. repo-get does not,
# but it leaves the segment compressed, and pgBackRest's packages bring only the libraries for that.
folder=$1/${2%????????} segment=$2
shift 2

# Each Debian has apt-helper, which tells the format by the file's name. Each Red Hat has Python.
unpack() (
    case $1 in gz | bz2 | lz4 | zst) ;; *) exec head -c 40 ;; esac
    if command -v python3 >/dev/null; then exec python3 -Ic "$unpack_program" "$1"; fi
    work=$(mktemp -d) || exit
    ln -s /dev/stdin "$work/segment.$1" && /usr/lib/apt/apt-helper cat-file "$work/segment.$1"
    rm -r -- "$work"
)

file=$("$@" repo-ls "$folder" | grep -E "^$segment-[0-9a-f]{40}([.](gz|bz2|lz4|zst))?\$" | tail -n 1)
[ -n "$file" ] || exit 1
"$@" repo-get "$folder/$file" | without_warnings | {
    unpack "${file##*.}" | od -An -tu4 -j32 -N4 | tr -d ' '
    cat >/dev/null
}
