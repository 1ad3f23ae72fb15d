# shellcheck shell=dash disable=SC2034,SC2154
# What the jobs of pgBackRest need. Commands are given as text for the shell.
failed=0

# Only the running primary takes backups. It is asked itself, so that they go on after a failover.
primary_only() {
    systemctl is-active --quiet "$1" || not_now "$1 does not run here, so this node is not the primary"
    # psql's warnings go to the log, and are no part of its answer.
    case $(eval "$2") in
    f) ;;
    t) not_now "this node is a replica" ;;
    *) echo "ERROR: it is unknown whether this node is the primary: PostgreSQL does not answer." && exit 1 ;;
    esac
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
# could delete the last valid one before it. So no valid set expires while a damaged one would be left as the
# oldest. KeepValidSets has the same rules.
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
    [ -z "$order" ] || record_history "$info" "$7" || { failed=1 && return; }
    case $order in
    *'true ') failed=1 && echo "ERROR: the new backup has page errors: the database is damaged. Nothing was expired." && return ;;
    '') failed=1 && echo "ERROR: the new backup cannot be read. Nothing was expired." && return ;;
    esac
    has_all_files "$info" "$5" "$6" "$7" || { failed=1 && return; }
    # Any full backup may become a weekly, monthly or yearly one. The last argument is a repository that keeps those.
    stop=$(printf '%s\n' "$info" | grep -oE '"stop":[0-9]+' | tail -n 1)
    case ${8:+$label} in *F) record_set "$8" "$label" "${stop#*:} - -" ;; esac
    raise_limits "$info" "$4" || { failed=1 && return; }
    case $order in
    'false ') ;;
    *) oldest_kept_is_valid "$4" "$info" || {
        echo "Nothing was expired: a damaged backup must not become the oldest one." && return
    } ;;
    esac
    [ "$(option expire-auto backup)" = n ] || eval "$3" || failed=1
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
    expired=$(printf '%s\n' "$report" | sed -n 's/.* remove expired backup \(.*\)/"\1"/p' | tr '\n' ' ')
    sets=$(printf '%s\n' "$2" | grep -oE '"error":(true|false|null)|"label":"[^"]*"' | sed -n '/^"error"/{N;s/\n/:/p;}')
    printf '%s\n' "$expired" "$sets" | awk -F : '
        NR == 1 { expired = $0; next }
        index(expired, $4) { takes_valid += $2 != "true"; next }
        oldest == "" { oldest = $2 }
        END { exit (takes_valid && oldest == "true") }'
}

# Takes an option and a command of pgBackRest. Prints the value from the section that the command prefers.
option() {
    # shellcheck disable=SC2086
    grep -hsE "^[[:blank:]]*(\[|${1}[[:blank:]]*=)" $configuration | tr -d ' \t\r' |
        awk -F = -v stanza="$stanza" -v of="$2" '
        /^\[/ { section = $0; next }
        { value[section] = $2 }
        END {
            split("[global] [global:" of "] [" stanza "] [" stanza ":" of "]", sections, " ")
            for (i = 1; i <= 4; i++) if (sections[i] in value) found = value[sections[i]]
            print found
        }'
}

# Appends a fact about a set to the record that KeptRecord.cs reads. Takes the repository, the label and the fact.
record_set() {
    echo "1 $(date +%s) $1 $2 set $3" >>"$folder/kept-$stanza"
}

# Takes the commands for info and for the files of a repository, and its number.
repository_faults() {
    if ! { info=$(eval "$1") && archive=$(eval "$2 --recurse repo-ls archive/\"\$stanza\"") &&
        manifests=$(eval "$2 --recurse --filter=backup.manifest repo-ls backup/\"\$stanza\""); }; then
        echo "ERROR: its files cannot be listed." && return
    fi
    wal_type=$(option "repo$3-retention-archive-type" expire) wal_sets=$(option "repo$3-retention-archive" expire)
    [ "$wal_type" != diff ] || wal_sets=${wal_sets:-$(option "repo$3-retention-diff" expire)}
    members='"(archive|lsn)":[{]"start":"[^"]*","stop":"[^"]*"|"database":[{]"id":[0-9]+|"error":true|"system-id":'
    members=$members'|"(label|zabbixdr-[a-z-]+)":"[0-9FDI_-]*|[0-9][}],"type":"[a-z]+"'
    {
        printf '%s\n' "$info" | grep -aoE "$members" | sed 's/^/info /'
        echo "outside $(outside_sets "$info")"
        printf '%s\n' "$manifests" | sed 's/^/backup /'
        printf '%s\n' "$archive" | sed 's/^/archive /'
        printf '%s\n' "$archive" | grep -oE '^[0-9.-]+/[0-9A-F]{16}/[0-9A-F]{24}-' | sort -u -t / -k 1,1 |
            while IFS=/ read -r id _ segment; do
                echo "size $id $(eval "segment_size archive/\"\$stanza\"/$id ${segment%-} $2" </dev/null)"
            done
        for file in $(printf '%s\n' "$archive" | grep -E '^[0-9.-]+/[0-9A-F]{8}[.]history$'); do
            eval "$2 repo-get archive/\"\$stanza\"/$file" | awk -v file="${file%.history}" '
                BEGIN { sub("/", " ", file) } { print "history", file, $0 }'
        done
    } | awk -v wal_sets="$wal_sets" -v wal_type="$wal_type" "$faults_program" || echo "ERROR: awk failed."
}

# verify ends with 0 also when files are missing or damaged. Its status ignores missing WAL and missing sets.
# Takes the command for verify, and the arguments of repository_faults.
verify() {
    if ! eval "$2" | grep -qE '"key":[0-9]+,"status":[{]"code":[02],'; then
        failed=1
        echo "ERROR: repository $4 cannot be read, or has no stanza. Check that its storage is mounted," \
            "and its passphrase. Test-PgBackRestRepository shows the cause."
        return
    fi
    first=$(($(wc -l <"$log") + 1))
    eval "$1"
    # A backup or an expiry between the listings looks like a fault, but not twice.
    faults=$(repository_faults "$2" "$3" "$4")
    [ -z "$faults" ] || faults=$(repository_faults "$2" "$3" "$4")
    [ -z "$faults" ] || printf '%s\n' "$faults"
    statuses=$(tail -n "+$first" "$log" | grep -oE 'status: (ok|error|invalid|manifest missing)' | sort -u)
    if [ -n "$faults" ] || [ "$statuses" != 'status: ok' ]; then
        failed=1
        fault=$(printf '%s\n' "${faults:-ERROR: verify has not found every file intact.}" | head -n 1)
        echo "ERROR: repository $4:${fault#ERROR:} Test-PgBackRestRepository -Full lists all faults."
    fi
}
