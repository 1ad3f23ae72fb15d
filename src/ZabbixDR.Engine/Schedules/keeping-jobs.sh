# shellcheck shell=dash disable=SC2154
# The expiry of a repository that keeps backups. pgBackRest ignores the marks of kept sets, so it only says which sets
# the retention has passed. Each of those that is not kept is then removed by its label.

# Takes the rules, the time, the output of a dry run of expire, and the output of info.
plan_expiry() {
    # info does not list such a set, so its mark is unknown, and the count of full backups would cost another its WAL.
    case $3 in *'added to backup.info'*)
        echo "ERROR: backup.info lacks a set that is in the repository. Nothing was expired. The next backup adds it."
        return 1
        ;;
    esac
    due=$(printf '%s\n' "$3" | sed -n 's/.* remove expired backup \([0-9FDI_-]*\)$/\1/p' | tr '\n' ' ')
    has_archive=$(printf '%s\n' "$3" | grep -c "command begin.* --repo$repository-retention-archive=")
    read_sets "$4" "$expiry_program" -v rules="$1" -v now="$2" -v has_archive="$has_archive" 3<<DUE
$due
DUE
}

# The command accepts page errors by an option that versions before 2.60 do not know, and warn about.
expire_quietly() {
    said=$(run_expire "$@")
    result=$?
    printf '%s\n' "$said" | grep -v "invalid option 'checksum-page-error'"
    return "$result"
}

# Takes the rules. A set can be protected while another one is being removed, so the marks are read again before each
# step.
expire_unkept() {
    report=$(dry_run) || { printf '%s\n' "$report" && return 1; }
    last_step=
    # Each removal applies the retention of WAL too, so it needs the raised one.
    wal_limit=$(printf '%s\n' "$limits" | grep -oE ' --repo[0-9]+-retention-archive=.*')
    while steps=$(plan_expiry "$1" "$(date +%s)" "$report" "$(read_info)"); do
        step=$(printf '%s\n' "$steps" | head -n 1)
        [ "$step" != "$last_step" ] || { echo "ERROR: pgBackRest's $step had no effect." && return 1; }
        case $step in 'expire --set='*F) record_set "${step#*=}" expired ;; esac
        # shellcheck disable=SC2086 # A step is a command and its options.
        case $step in
        annotate*) run_annotate ${step#annotate} || return 1 ;;
        *) expire_quietly ${step#expire} $wal_limit || return 1 ;;
        esac
        [ "$step" != "$steps" ] || return 0
        last_step=$step
    done
    printf '%s\n' "$steps"
    return 1
}
