# shellcheck shell=dash disable=SC2034,SC2154
# The history in service: only its server may back up and expire, and only its sets count in the retention.

# Takes the output of info, an awk program that follows info-sets.awk, and options of awk.
read_sets() (
    document=$1 program=$(printf '%s\n' "$sets_program" "$2")
    shift 2
    printf '%s\n' "$document" | grep -aoE '"([^"\\]|\\.)*"|[][{}:]|[^][{}:,"[:space:]]+' | awk "$@" "$program"
)

# Begins the work on a repository. A repository host cannot ask the server, and learns the history from the new backup.
in_service() {
    history=
    [ -z "$has_host" ] || return 0
    if ! history=$(ask_history); then
        failed=1
        echo "ERROR: PostgreSQL does not tell its timeline, so it is unknown whether this server is in service."
        return 1
    fi
    compare_history "$(read_info)"
}

# Takes the output of info, and sets record to what the next set must carry. Ends the job of a replaced server.
compare_history() {
    if compared=$(export history && read_sets "$1" "$history_program" -v most_forks="$most_forks"); then
        record=${compared%% *}
        # shellcheck disable=SC2086
        [ "$record" = "$compared" ] || is_left "$1" ${compared#* } ||
            compared="another timeline in service, which still gets WAL"
        case $compared in '' | version=*) return 0 ;; esac
    fi
    echo "ERROR: another server has replaced this one, or this one is a copy: repository $repository has $compared." \
        "Nothing was expired. Power this host off, or run Get-DrScenario if it is the one in service."
    exit 1
}

# After a failover or a recovery by hand, the former timeline gets no more WAL. After a test restore, it does. WAL from
# before the fork may be archived late, and so may the last WAL of a former primary: it counts for ten minutes.
# Takes the output of info, the recorded timeline and the server's own.
is_left() {
    listing=$(on_files --recurse --output=json "--filter=^${3}[.]history|/($2|$3)[0-9A-F]{16}-" \
        repo-ls "$(archive_of "$1")") || { echo "ERROR: the archive cannot be listed. Nothing was expired." && exit 1; }
    printf '%s\n' "$listing" | tr '}' '\n' | awk -F '"time":' -v own="/$3" '
        { time = $2 + 0; segment = "at" substr($1, index($1, "/") + 9, 16) }
        /[.]history"/ || index($1, own) { now = time > now ? time : now }
        /[.]history"/ { begun = time; next }
        index($1, own) { if (fork == "" || segment < fork) fork = segment; next }
        time > written { written = time; last = segment }
        END { exit (begun && written > begun && written > now - 600 && last > fork) }'
}

outside_sets() {
    read_sets "$1" 'END {
        read_history(recorded_history(), path)
        for (set = 1; set <= sets; set++) if (is_outside(set, path)) printf " %s ", field[set, "label"]
    }'
}

archive_of() {
    echo "archive/$stanza/$(read_sets "$1" 'END { print database["version"] "-" database["id"] }')"
}

# Gives the new set the record. A recovery may have ended during the backup, so the histories are compared again.
# Takes the output of info.
record_history() {
    newest=$(read_sets "$1" 'END { print field[sets, "label"], substr(field[sets, "archive.start"], 1, 8) }')
    if [ -z "$history" ]; then
        history=$(echo "${newest#* }" && on_files --ignore-missing repo-get "$(archive_of "$1")/${newest#* }.history")
        # With 1, pgBackRest says that the file is missing, as that of the first timeline always is.
        [ $? -le 1 ] || { echo "ERROR: the new backup's history cannot be read. Nothing was expired." && return 1; }
    fi
    compare_history "$1"
    [ -z "$record" ] || run_annotate "--set=${newest% *}" "--annotation=zabbixdr-history=$record"
}

# Takes the output of info. Sets limits to the options with which pgBackRest counts only the sets that take a place in
# the retention.
raise_limits() {
    uncounted=$(export options= && read_sets "$1" "$counted_program" -v record="$record")
    [ -n "$uncounted" ] || return 0
    echo "These sets are from a recovery, or outside the history in service, and do not count:$uncounted"
    if ! report=$(dry_run) || ! options=$(printf '%s\n' "$report" | grep 'expire command begin'); then
        printf '%s\n' "$report" "ERROR: the retention cannot be read. Nothing was expired."
        return 1
    fi
    limits=$(export options &&
        read_sets "$1" "$counted_program" -v record="$record" -v repository="$repository" -v now="$(date +%s)")
}
