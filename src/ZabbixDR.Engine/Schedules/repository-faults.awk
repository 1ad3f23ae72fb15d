# Finds the faults that pgBackRest's verify does not report. Backups/Faults has the same rules.
# Input: lines that begin with their kind: info (one member of the JSON), backup and archive (a path of the listing),
# history (the archive, the timeline, and one line of its history file), size (the archive, and the size that one of its
# segments states), and outside (the labels of the sets outside the history in service, each between spaces).
# Variables: wal_sets and wal_type (the options retention-archive and retention-archive-type).
# Output: one line for each fault.

function hex(digits,    i, number) {
    for (i = 1; i <= length(digits); i++) number = number * 16 + index("123456789ABCDEF", substr(digits, i, 1))
    return number + 0
}
function position(lsn,    half) { split(lsn, half, "/"); return hex(half[1]) * 2 ^ 32 + hex(half[2]) }
function number_of(segment) { return hex(substr(segment, 9, 8)) * (2 ^ 32 / size) + hex(substr(segment, 17, 8)) }
function name_of(timeline, number) {
    return sprintf("%08X%08X%08X", timeline, int(number / (2 ^ 32 / size)), number % (2 ^ 32 / size))
}
function has(database, segment) { return (database, segment) in archived }
function fault(text) { if (!said[text]++) print "ERROR: " text }

$1 == "info" {
    split($0, word, "\"")
    n = sets + 1
    if (word[2] == "zabbixdr-past-retention") past[n] = 1
    if (word[2] == "zabbixdr-keep") marked[n] = 1
    if (word[2] == "zabbixdr-run") of_run[n] = 1
    if (word[2] == "archive") { start[n] = word[6] ""; stop[n] = word[10] "" }
    if (word[2] == "database") { db[n] = substr(word[5], 2) + 0 }
    if (word[2] == "error" || word[2] == "zabbixdr-missing-files") damaged[n] = 1
    if (word[2] == "label") label[n] = word[4]
    if (word[2] == "lsn") { lsn_start[n] = position(word[6]); lsn_stop[n] = position(word[10]) }
    if (word[2] == "type") type[++sets] = word[4]
    if (word[2] == "system-id") databases++
}
# The copy does not count: pgBackRest deletes a set that has only that.
$1 == "backup" && split($2, part, "/") == 2 && part[2] == "backup.manifest" { manifest[part[1]] = 1 }
$1 == "archive" && split($2, part, "/") == 3 && substr(part[3], 25, 1) == "-" {
    sub(/.*-/, "", part[1])
    archived[part[1], substr(part[3], 1, 24)] = 1
    key = part[1] SUBSEP hex(substr(part[3], 1, 8))
    if (substr(part[3], 1, 24) > newest[key] "") newest[key] = substr(part[3], 1, 24)
    paths[key] += 0
}
$1 == "outside" { outside = $0 }
$1 == "size" && $3 >= 2 ^ 20 { sub(/.*-/, "", $2); stated[$2] = $3 }
$1 == "history" && $4 ~ /^[0-9]+$/ {
    sub(/.*-/, "", $2)
    key = $2 SUBSEP hex($3)
    ancestor[key, ++paths[key]] = $4
    fork[key, paths[key]] = position($5)
}

# The segment that a recovery along a path reads: that of the newest timeline that had begun by then.
function on_path(key, number,    i) {
    for (i = paths[key]; i > 0 && int(fork[key, i] / size) > number; i--) continue
    return name_of(ancestor[key, i + 1], number)
}

# A timeline ends at the lowest fork after it.
function passes(key, set,    i, found) {
    for (i = 1; i <= paths[key] + 1; i++) {
        if (ancestor[key, i] == hex(substr(start[set], 1, 8)) && lsn_stop[set] >= fork[key, i - 1] + 0) found = 1
        if (found && i <= paths[key] && lsn_stop[set] > fork[key, i]) return 0
    }
    return found
}

function follow(key, set,    database, number, last, i, gap, end) {
    database = db[set]
    for (i = 1; i <= paths[key] + 1; i++) {
        if ((number = number_of(newest[database, ancestor[key, i]])) > last) last = number
    }
    for (number = number_of(stop[set]) + 1; has(database, on_path(key, number)); number++) continue
    end = on_path(key, number - 1)
    # If a timeline begins in the segment in which the set ends, the later segments count only with its own copy.
    if (!has(database, on_path(key, number_of(stop[set])))) {
        if (number > number_of(stop[set]) + 1) end = on_path(key, number = number_of(stop[set]))
    }
    gap = on_path(key, number)
    # The WAL after a set past the retention has expired. A recovery from it begins a timeline whose WAL must stay.
    if (past[set] && (substr(end, 1, 8) == substr(stop[set], 1, 8) ||
        (database in retained ? gap < retained[database] : database < databases))) return
    while (++number <= last) if (has(database, on_path(key, number))) return fault("the WAL has a gap at " gap ".")
}

END {
    for (set = sets; set > 0; set--) {
        if (!size_in[db[set]] && start[set]) size_in[db[set]] = size_from(set)
        is_outside = index(outside, " " label[set] " ")
        if ((skipped[set] = is_outside && !past[set] && !marked[set])) continue
        without_wal[set] = wal_sets > 0 && counted >= wal_sets + 0
        counted += !is_outside && !of_run[set] && (type[set] == "full" || wal_type == "incr" || type[set] == wal_type)
        if (!past[set] && start[set] && (!(db[set] in retained) || start[set] < retained[db[set]])) {
            retained[db[set]] = start[set]
        }
        if (db[set] >= databases) { current++; recent += !past[set] }
        valid += !past[set] && !damaged[set]
        any_damaged += damaged[set]
    }
    if (current && !recent) fault("only backup sets past the retention are left.")
    if (any_damaged && !valid) fault("each backup set within the retention is damaged.")
    for (set = 1; set <= sets; set++) {
        if (skipped[set]) continue
        if (!(label[set] in manifest)) fault(label[set] " has lost its folder or its manifest.")
        if (!start[set]) continue
        if (!(size = size_in[db[set]] ? size_in[db[set]] : stated[db[set]])) {
            if (has(db[set], start[set])) fault("the size of the WAL segments cannot be read.")
            else fault(label[set] " has lost its WAL segment " start[set] ".")
            continue
        }
        for (number = number_of(start[set]); number <= number_of(stop[set]); number++) {
            segment = name_of(hex(substr(start[set], 1, 8)), number)
            if (!has(db[set], segment)) fault(label[set] " has lost its WAL segment " segment ".")
        }
        if (without_wal[set] && !past[set]) continue
        for (key in paths) {
            split(key, part, SUBSEP)
            ancestor[key, paths[key] + 1] = part[2] + 0
            if (part[1] + 0 != db[set]) continue
            if (passes(key, set)) follow(key, set)
            if (!past[set] && !paths[key] && part[2] + 0 > hex(substr(start[set], 1, 8))) {
                fault(sprintf("%08X.history is missing.", part[2]))
            }
        }
    }
}

# The segment size with which a set's start position is in its first segment, or 0 if several sizes fit.
function size_from(set,    bytes, found, count) {
    for (bytes = 2 ^ 20; bytes <= 2 ^ 30; bytes *= 2) {
        if (int(lsn_start[set] % 2 ^ 32 / bytes) == hex(substr(start[set], 17, 8))) { found = bytes; count++ }
    }
    return count == 1 ? found : 0
}
