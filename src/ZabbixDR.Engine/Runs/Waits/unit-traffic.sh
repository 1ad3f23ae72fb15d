# shellcheck shell=dash
# Prints the id of each process of the units whose names begin with $1, and the bytes that it has read and written.
# The threads are added up, since the file of a process also counts its ended children: a crash loop is no progress.
grep -lsF -- "/$1" /proc/[0-9]*/cgroup | while IFS=/ read -r _ _ process _; do
    line=$(tr '\0' ' ' 2>/dev/null <"/proc/$process/cmdline")
    case $line in
    postgres:*' startup '* | postgres:*' checkpointer '*) ;;
    # Nor are the queries of a service's clients.
    postgres:*) [ "${1#zabbixdr-}" != "$1" ] || continue ;;
    esac
    # Patroni repeats a failed start without a pause, and reads and logs megabytes for it. Only its children move data.
    read -r first second third _ <<END
$line
END
    case "${first##*/} ${second##*/} ${third##*/} " in
    'patroni '* | *python*' patroni '* | *python*' patroni.py '*) continue ;;
    esac
    cat "/proc/$process"/task/*/io 2>/dev/null |
        awk -v id="$process" '/^[rw]char:/ { bytes += $2 } END { printf "%s %.0f\n", id, bytes }'
done
