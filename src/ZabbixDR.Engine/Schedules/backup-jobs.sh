# shellcheck shell=dash disable=SC2034,SC2154
# What the jobs of pgBackRest need. Commands are given as text for the shell.
failed=0 verified=0

# Only the running primary takes backups. It is asked itself, so that they go on after a failover.
primary_only() {
    systemctl is-active --quiet "$1" || not_now "$1 does not run here, so this node is not the primary"
    answer=$(eval "$2" 2>&1) || not_now "PostgreSQL does not answer: $answer"
    [ "$answer" = f ] || not_now "this node is a replica"
}

# After a boot, several jobs can be due at once. A full backup would stand back for a differential one, and not be taken
# for a week. So they run one after the other.
take_turns() {
    (umask 077 && : >>"$folder/catch-up")
    exec 8<"$folder/catch-up"
    flock 8
}

no_recovery() {
    [ ! -s "$folder/lock" ] || not_now "recovery run $(sed 's/.*"run":"\([^"]*\)".*/\1/' "$folder/lock") holds this node"
}

# No recovery run begins until the job ends. Only root can open the file of the lock.
hold_lock() {
    (umask 077 && : >>"$folder/flock")
    exec 9<"$folder/flock"
    flock -s -w 30 9 || not_now "a recovery run is taking the lock of this node"
    no_recovery
}

# Tells if a file system is mounted on a directory. The pattern is that of its type and source. The kernel's table does
# not block while a file server hangs.
mounted() {
    found=$(awk -v at="$1" '$5 == at { i = 7; while ($i != "-") i++; found = $(i + 1) " " $(i + 2) } END { print found }' /proc/self/mountinfo)
    # shellcheck disable=SC2254
    case $found in $2) return 0 ;; esac
    echo "ERROR: the file system of the repository is not mounted on $1 (expected: $2; found: ${found:-none})"
    failed=1
    return 1
}

# Takes a backup, reads the sets, and expires the old ones. The retention counts a damaged set like any other, and
# could delete the last valid one before it. So nothing expires while a damaged set would become the oldest one.
back_up() {
    # A standby that has lost a file re-creates it with empty pages, which no backup would notice.
    source=
    # shellcheck disable=SC2086
    grep -qs backup-standby $configuration && eval "$2" | grep -q "\"$missing_key\":" && source=--no-backup-standby
    eval "$1 $source"
    result=$?
    # The only server that is left needs its backup most.
    unfit='unable to find standby cluster|timeout before standby|standby is on timeline'
    if [ "$result" != 0 ] && grep ERROR "$log" | tail -n 1 | grep -qE "$unfit"; then
        echo "WARN: backup-standby is set, but no standby is usable. The backup is taken from the primary."
        eval "$1 --no-backup-standby"
        result=$?
    fi
    case $result in
    0) ;;
    50) not_now "another pgBackRest works on the stanza" ;;
    *)
        if grep -q FileMissingError "$log" && tail -n 5 "$log" | grep -q 'has a stanza-create been performed'; then
            echo "ERROR: the repository has no stanza. If it had backups, mount its storage: do not run stanza-create."
        fi
        failed=1 && return
        ;;
    esac
    info=$(eval "$2" | with_missing_as_error)
    order=$(printf '%s\n' "$info" | grep -o '"error":[a-z]*' | sed 's/.*://; s/null/false/' | uniq | tr '\n' ' ')
    case $order in
    *'true ') failed=1 && echo "ERROR: the new backup has page errors: the database is damaged. Nothing was expired." && return ;;
    '') failed=1 && echo "ERROR: the new backup cannot be read. Nothing was expired." && return ;;
    esac
    has_all_files "$info" "$5" "$6" "$7" || { failed=1 && return; }
    case $order in
    'false ' | 'true false ') ;;
    *) oldest_kept_is_valid "$4" "$info" || {
        echo "Nothing was expired: a damaged backup must not become the oldest one." && return
    } ;;
    esac
    [ "$(expire_auto)" = n ] || eval "$3" || failed=1
}

# A job from before the repository kept backups must not let pgBackRest remove them. Reads the info of back_up.
keeps_nothing() {
    case $info in *'"zabbixdr-retention":'*) ;; *) return 0 ;; esac
    echo "ERROR: the backup is complete, but nothing was expired: repository $1 keeps backups, and this job's" \
        "retention lacks keep. Connect with the current topology file, and run Install-PgBackRestConfiguration" \
        "-Merge and Install-DrSchedule."
    return 1
}

# In the output of info, each set has its annotations before its error.
with_missing_as_error() {
    awk -F '"error":' -v OFS='"error":' -v key="\"$missing_key\":" '
        { for (i = 2; i <= NF; i++) if (index($(i - 1), key)) sub(/^(false|null)/, "true", $i); print }'
}

# Marks the newest set if it lacks a file. Takes the output of info, and the commands for the manifest of @label@, for
# the catalog and for annotate. A repository host cannot ask the catalog, and reads the log of the backup instead.
has_all_files() {
    label=$(printf '%s\n' "$1" | grep -oE '"label":"[0-9FDI_-]+"' | tail -n 1 | cut -d '"' -f 4)
    if ! files=$(missing_files "${2%@label@*}$label${2##*@label@}" "${3:-cat \"\$log\"}" 1 "$database"); then
        echo "ERROR: it is unknown whether the new backup has the file of each table. Nothing was expired."
        return 1
    fi
    [ -n "$files" ] || return 0
    eval "$4 --set=$label \"--annotation=$missing_key=\$files\""
    echo "ERROR: the new backup lacks $files: the database is damaged. Nothing was expired. See Get-DrScenario."
    return 1
}

# Takes the command for a dry run of expire, and the output of info. There, each set has its error before its label.
oldest_kept_is_valid() {
    if ! report=$(eval "$1"); then
        failed=1
        printf '%s\n' "$report"
        return 1
    fi
    expired=$(printf '%s\n' "$report" | sed -n 's/.* remove expired backup \(.*\)/"\1"/p')
    [ -n "$expired" ] && printf '%s\n' "$2" | grep -oE '"error":(true|false|null)|"label":"[^"]*"' |
        sed -n '/^"error"/{N;s/\n/ /p;}' | grep -vF -e "$expired" | head -n 1 | grep -qv '^"error":true'
}

# Prints expire-auto from the section that pgBackRest's backup prefers.
expire_auto() {
    # shellcheck disable=SC2086
    grep -hsE '^[[:blank:]]*(\[|expire-auto)' $configuration | tr -d ' \t\r' | awk -F = -v stanza="$stanza" '
        /^\[/ { section = $0; next }
        { value[section] = $2 }
        END {
            split("[global] [global:backup] [" stanza "] [" stanza ":backup]", sections, " ")
            for (i = 1; i <= 4; i++) if (sections[i] in value) found = value[sections[i]]
            print found
        }'
}

# verify ends with 0 also when files are missing or damaged. Only its report tells.
verify() {
    eval "$1"
    verified=$((verified + 1))
    if [ "$(grep -c 'status: ok' "$log")" != "$verified" ]; then
        failed=1
        echo "ERROR: pgBackRest's verify found missing or damaged files. Test-PgBackRestRepository -Full lists them."
    fi
}
