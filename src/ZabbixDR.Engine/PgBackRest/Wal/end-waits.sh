# shellcheck shell=dash
# Ends the calls of pgBackRest that PostgreSQL waits for, and those that follow, for some seconds.
# Arguments: the stanza, and an expression for the commands. It runs as their user.
# It prints "killed" for each call that did not end on TERM.
stanza=$1 commands=$2

# A call of less than a second may not handle signals yet. The module's own calls stay (ArchiveCalls.IsOwn).
waiting() {
    ps -ww -C pgbackrest -C timeout -o pid=,ppid=,uid=,etimes=,args= |
        awk -v me="$(id -u)" -v stanza="$stanza" -v commands="$commands" '
            $5 ~ /(^|\/)timeout$/ { limits[$1] = 1; next }
            { gsub(/--stanza /, "--stanza="); $0 = $0 " " }
            $3 != me || $4 < 1 || $0 !~ " (" commands ")[ :]" { next }
            / --stanza=/ && !index($0, " --stanza=" stanza " ") { next }
            !/ --repo[= ]/ || /:(local|async) / { print $1; next }
            !(/ --lock-path=/ && / --pg1-path=/) && !(/ --io-timeout=5 / && / --no-archive-async /) { parents[$1] = $2 }
            END { for (pid in parents) if (!(parents[pid] in limits)) print pid }'
}

# On TERM, pgBackRest exits with 63, which PostgreSQL takes for a file that is not there. A process that waits for NFS
# handles no signal. If it is killed, PostgreSQL ends too, and Patroni starts it again.
asked=''
# shellcheck disable=SC2034 # It only counts.
for round in 1 2 3 4 5 6 7 8 9 10; do
    for pid in $(waiting); do
        case $asked in
            *" $pid "*" $pid "*" $pid "*" $pid "*" $pid "*" $pid "*) kill -s KILL "$pid" && echo killed ;;
            *" $pid "*) ;;
            *) kill -s TERM "$pid" ;;
        esac 2>/dev/null
        asked="$asked $pid "
    done
    sleep 0.4
done
