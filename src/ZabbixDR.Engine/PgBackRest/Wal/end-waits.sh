# shellcheck shell=dash
# Ends the calls of pgBackRest that PostgreSQL waits for, and those that follow, for some seconds.
# Arguments: the stanza, and an expression for the commands. It runs as their user.
stanza=$1 commands=$2

# A call of less than a second may not handle signals yet. The module's own calls stay (ArchiveCalls.IsOwn).
waiting() {
    ps -ww -C pgbackrest -o pid=,uid=,etimes=,args= | awk -v me="$(id -u)" -v stanza="$stanza" -v commands="$commands" '
        { gsub(/--stanza /, "--stanza="); $0 = $0 " " }
        $2 == me && $3 >= 1 && index($0, " --stanza=" stanza " ") && $0 ~ " (" commands ")[ :]" \
            && ($0 !~ / --repo[= ]/ || $0 !~ / --(no-archive-async |lock-path=)/ || $0 ~ /:(local|async) /) \
            { print $1 }'
}

# On TERM, pgBackRest exits with 63, which PostgreSQL takes for a file that is not there. A process that waits for NFS
# handles no signal. If it is killed, PostgreSQL ends too, and Patroni starts it again.
asked=''
# shellcheck disable=SC2034 # It only counts.
for round in 1 2 3 4 5 6 7 8 9 10; do
    for pid in $(waiting); do
        case $asked in
            *" $pid "*" $pid "*" $pid "*" $pid "*" $pid "*" $pid "*) kill -s KILL "$pid" ;;
            *" $pid "*) ;;
            *) kill -s TERM "$pid" ;;
        esac 2>/dev/null
        asked="$asked $pid "
    done
    sleep 0.4
done
