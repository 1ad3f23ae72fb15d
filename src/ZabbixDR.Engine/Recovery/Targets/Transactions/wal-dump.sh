# shellcheck shell=sh
# Runs wal-dump.awk in a scratch directory, at the lowest priority, because the node may be the primary.
# Arguments: the scratch directory, PostgreSQL's programs, the command that fetches a segment, wal-segment.awk, the most
# segments that may be read at once, and the arguments of awk.
set -u
scratch=$1 bin=$2 fetch=$3 condense=$4 most=$5
shift 5
[ -x "$bin/pg_waldump" ] || { echo "there is no $bin/pg_waldump" >&2; exit 4; }

# The directory must always be removed, so its name is known before it exists. sudo sends several TERM signals to the
# whole process group before it kills it, and a closed output sends PIPE: the removal ignores these signals.
trap 'trap "" HUP INT PIPE TERM; rm -rf -- "$scratch"' EXIT
trap 'trap "" HUP INT PIPE TERM; exit 143' HUP INT PIPE TERM
mkdir -m 700 -- "$scratch" || exit

# A worker is two processes, so a large host keeps half of its cores.
workers=$(($(nproc) / 4))
[ "$workers" -ge 2 ] || workers=2
[ "$workers" -le "$most" ] || workers=$most

# pg_waldump spends most of its time on the text of a record, and half of the records are those of indexes. Before
# version 15, it takes only the last of several -r options.
version=$("$bin/pg_waldump" --version)
case $version in
    *') 1'[0-4][!0-9]*) filter='' ;;
    *) filter='-r Heap -r Heap2 -r Transaction -r Storage -r Database -r Standby -r XLOG' ;;
esac
# The layout of the catalog's pages is known up to version 19.
case $version in *'(PostgreSQL) 1'[0-9]*) knows_pages=1 ;; *) knows_pages='' ;; esac
export bin fetch scratch condense workers filter knows_pages LC_ALL=C TZ=UTC
nice -n 19 awk "$@"
