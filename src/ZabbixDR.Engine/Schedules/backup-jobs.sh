# shellcheck shell=dash disable=SC2034,SC2154
# The backup jobs. Old sets expire only after a new one has proved to be valid.

# Takes the command for the backup.
back_up() {
    { take_backup "$@" && check_backup && expire_old_sets; } || failed=1
}

take_backup() {
    # A standby that has lost a file re-creates it with empty pages, which no backup would notice.
    source=
    # shellcheck disable=SC2086
    grep -qs backup-standby $configuration && read_info | grep -q "\"$missing_key\":" && source=--no-backup-standby
    "$@" ${source:+"$source"}
    result=$?
    # The only server that is left needs its backup most.
    unfit='unable to find standby cluster|timeout before standby|standby is on timeline'
    if [ "$result" != 0 ] && grep ERROR "$log" | tail -n 1 | grep -qE "$unfit"; then
        echo "WARN: backup-standby is set, but no standby is usable. The backup is taken from the primary."
        "$@" --no-backup-standby
        result=$?
    fi
    [ "$result" != 50 ] || not_now "another pgBackRest works on the stanza"
    [ "$result" != 0 ] || return 0
    if grep -q FileMissingError "$log" && tail -n 5 "$log" | grep -q 'has a stanza-create been performed'; then
        echo "ERROR: the repository has no stanza. If it had backups, mount its storage: do not run stanza-create."
    fi
    return 1
}

# Checks the new set and records it. Sets info, and damage to "true" or "false" for each run of damaged or valid sets.
check_backup() {
    info=$(read_info | with_missing_as_error)
    damage=$(printf '%s\n' "$info" | grep -o '"error":[a-z]*' | sed 's/.*://; s/null/false/' | uniq | tr '\n' ' ')
    [ -n "$damage" ] || { echo "ERROR: the new backup cannot be read. Nothing was expired." && return 1; }
    record_history "$info" || return 1
    case $damage in
    *'true ') echo "ERROR: the new backup has page errors: the database is damaged. Nothing was expired." && return 1 ;;
    esac
    label=$(printf '%s\n' "$info" | grep -oE '"label":"[0-9FDI_-]+"' | tail -n 1 | cut -d '"' -f 4)
    has_all_files || return 1
    # Any full backup may become a weekly, monthly or yearly one.
    stop=$(printf '%s\n' "$info" | grep -oE '"stop":[0-9]+' | tail -n 1)
    case ${keeps_backups:+$label} in *F) record_set "$label" "${stop#*:} - -" ;; esac
    return 0
}

# In the output of info, each set has its annotations before its error.
with_missing_as_error() {
    awk -F '"error":' -v OFS='"error":' -v key="\"$missing_key\":" '
        { for (i = 2; i <= NF; i++) if (index($(i - 1), key)) sub(/^(false|null)/, "true", $i); print }'
}

# For missing_files.
read_manifest() { on_files repo-get "backup/$stanza/$label/backup.manifest"; }

# Marks the new set if it lacks a file.
has_all_files() {
    if ! files=$(missing_files 1 "$database"); then
        echo "ERROR: it is unknown whether the new backup has the file of each table. Nothing was expired."
        return 1
    fi
    [ -n "$files" ] || return 0
    run_annotate "--set=$label" "--annotation=$missing_key=$files"
    echo "ERROR: the new backup lacks $files: the database is damaged. Nothing was expired. See Get-DrScenario."
    return 1
}
