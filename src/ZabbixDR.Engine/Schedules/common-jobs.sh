# shellcheck shell=dash disable=SC2034,SC2154
# What all jobs of pgBackRest share. A job works on one repository at a time, and first calls its use_repository_N.
# JobPrograms.cs writes that function. It sets the variables of the repository, and defines its commands as functions.
failed=0

# Only the running primary takes backups. It is asked itself, so that they go on after a failover.
# Takes Patroni's unit, and the command that asks whether the server is in recovery.
primary_only() {
    systemctl is-active --quiet "$1" || not_now "$1 does not run here, so this node is not the primary"
    shift
    # psql's warnings go to the log, and are no part of its answer.
    case $("$@") in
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

# Appends a fact about a set to the record that KeptRecord.cs reads. Takes the label and the fact.
record_set() {
    echo "1 $(date +%s) $repository $1 set $2" >>"$folder/kept-$stanza"
}
