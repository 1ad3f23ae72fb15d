# shellcheck shell=dash disable=SC2034,SC2154
# The job that verifies a repository.

# verify ends with 0 also when files are missing or damaged. Its status ignores missing WAL and missing sets.
# Takes the command for verify.
verify() {
    if ! read_info | grep -qE '"key":[0-9]+,"status":[{]"code":[02],'; then
        failed=1
        echo "ERROR: repository $repository cannot be read, or has no stanza. Check that its storage is mounted," \
            "and its passphrase. Test-PgBackRestRepository shows the cause."
        return
    fi
    first=$(($(wc -l <"$log") + 1))
    "$@"
    # A backup or an expiry between the listings looks like a fault, but not twice.
    faults=$(repository_faults)
    [ -z "$faults" ] || faults=$(repository_faults)
    [ -z "$faults" ] || printf '%s\n' "$faults"
    statuses=$(tail -n "+$first" "$log" | grep -oE 'status: (ok|error|invalid|manifest missing)' | sort -u)
    if [ -n "$faults" ] || [ "$statuses" != 'status: ok' ]; then
        failed=1
        fault=$(printf '%s\n' "${faults:-ERROR: verify has not found every file intact.}" | head -n 1)
        echo "ERROR: repository $repository:${fault#ERROR:} Test-PgBackRestRepository -Full lists all faults."
    fi
}

# Prints an error for each set and each WAL segment that is missing.
repository_faults() {
    if ! { info=$(read_info) && archive=$(on_files --recurse repo-ls "archive/$stanza") &&
        manifests=$(on_files --recurse --filter=backup.manifest repo-ls "backup/$stanza"); }; then
        echo "ERROR: its files cannot be listed." && return
    fi
    wal_type=$(option "repo$repository-retention-archive-type" expire)
    wal_sets=$(option "repo$repository-retention-archive" expire)
    [ "$wal_type" != diff ] || wal_sets=${wal_sets:-$(option "repo$repository-retention-diff" expire)}
    members='"(archive|lsn)":[{]"start":"[^"]*","stop":"[^"]*"|"database":[{]"id":[0-9]+|"error":true|"system-id":'
    members=$members'|"(label|zabbixdr-[a-z-]+)":"[0-9FDI_-]*|[0-9][}],"type":"[a-z]+"'
    {
        printf '%s\n' "$info" | grep -aoE "$members" | sed 's/^/info /'
        echo "outside $(outside_sets "$info")"
        printf '%s\n' "$manifests" | sed 's/^/backup /'
        printf '%s\n' "$archive" | sed 's/^/archive /'
        printf '%s\n' "$archive" | grep -oE '^[0-9.-]+/[0-9A-F]{16}/[0-9A-F]{24}-' | sort -u -t / -k 1,1 |
            while IFS=/ read -r id _ segment; do
                echo "size $id $(segment_size "archive/$stanza/$id" "${segment%-}" </dev/null)"
            done
        for file in $(printf '%s\n' "$archive" | grep -E '^[0-9.-]+/[0-9A-F]{8}[.]history$'); do
            on_files repo-get "archive/$stanza/$file" | awk -v file="${file%.history}" '
                BEGIN { sub("/", " ", file) } { print "history", file, $0 }'
        done
    } | awk -v wal_sets="$wal_sets" -v wal_type="$wal_type" "$faults_program" || echo "ERROR: awk failed."
}
