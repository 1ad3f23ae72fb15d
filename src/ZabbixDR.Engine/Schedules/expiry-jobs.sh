# shellcheck shell=dash disable=SC2034,SC2154
# The expiry that follows a backup. It reads the variables info and damage of check_backup.

# The retention counts a damaged set like any other, and could delete the last valid one before it. So no valid set
# expires while a damaged one would be left as the oldest. KeepValidSets has the same rules.
expire_old_sets() {
    raise_limits "$info" || return 1
    if [ "$damage" != 'false ' ] && ! oldest_kept_is_valid; then
        echo "Nothing was expired: a damaged backup must not become the oldest one."
        return 0
    fi
    [ "$(option expire-auto backup)" = n ] || apply_retention
}

# The variable limits has options for the retention, which replace those of the configuration.
dry_run() {
    # shellcheck disable=SC2086
    try_expire $limits
}

# In the output of info, each set has its error before its label.
oldest_kept_is_valid() {
    if ! report=$(dry_run); then
        failed=1
        printf '%s\n' "$report"
        return 1
    fi
    expired=$(printf '%s\n' "$report" | sed -n 's/.* remove expired backup \(.*\)/"\1"/p' | tr '\n' ' ')
    sets=$(printf '%s\n' "$info" | grep -oE '"error":(true|false|null)|"label":"[^"]*"' |
        sed -n '/^"error"/{N;s/\n/:/p;}')
    printf '%s\n' "$expired" "$sets" | awk -F : '
        NR == 1 { expired = $0; next }
        index(expired, $4) { takes_valid += $2 != "true"; next }
        oldest == "" { oldest = $2 }
        END { exit (takes_valid && oldest == "true") }'
}

# The apply_retention of a repository that keeps no backups. That of the others is in keeping-jobs.sh.
expire_by_pgbackrest() {
    # A job from before the repository kept backups must not let pgBackRest remove them.
    case $info in *'"zabbixdr-retention":'*)
        echo "ERROR: the backup is complete, but nothing was expired: repository $repository keeps backups, and this" \
            "job's retention lacks keep. Connect with the current topology file, and run" \
            "Install-PgBackRestConfiguration -Merge and Install-DrSchedule."
        return 1
        ;;
    esac
    # shellcheck disable=SC2086
    run_expire $limits
}
