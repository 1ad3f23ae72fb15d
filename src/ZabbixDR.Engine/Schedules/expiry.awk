# Plans the expiry of a repository that keeps backups. KeptSets, ExpiryPlan and RetentionRecord have the same rules.
# It follows info-sets.awk.
# Variables: rules (such as repo=1,full=2,monthly=12), now (Unix time), and has_archive (1 if pgbackrest.conf has a
# retention for WAL). Descriptor 3 has a line with the labels that the retention has passed: they may be too many for
# an argument.
# Output: one step on each line: annotate or expire, and its options.
function fail(reason) {
    print "ERROR: " reason " Nothing was expired."
    exit 1
}

# Months are counted from January of the year 0.
function days_in(month,    year) {
    year = int(month / 12)
    if (month % 12 != 1) return substr("303232332323", month % 12 + 1, 1) + 28
    return year % 4 == 0 && (year % 100 != 0 || year % 400 == 0) ? 29 : 28
}

# Numbers the periods of the calendar in UTC. The first of January 1970 was a Thursday.
function period_of(tier, time,    day, month) {
    day = int(time / 86400)
    if (tier == "weekly") return int((day + 3) / 7)
    for (month = 1970 * 12; day >= days_in(month); month++) day -= days_in(month)
    return tier == "monthly" ? month : int(month / 12)
}

# Returns the Unix time at which a mark ends, or -1 if it cannot be read.
function end_of(mark,    part, month, day) {
    if (mark == "forever") return now
    if (length(mark) == 10) mark = mark "T23:59:59Z"
    if (mark !~ /^[0-9][0-9][0-9][0-9]-(0[1-9]|1[0-2])-[0-3][0-9]T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9]Z$/) return -1
    split(mark, part, /[-T:Z]/)
    month = part[1] * 12 + part[2] - 1
    day = part[3] - 1
    if (month < 12 || day < 0 || day >= days_in(month)) return -1
    while (--month >= 1970 * 12) day += days_in(month)
    return day * 86400 + part[4] * 3600 + part[5] * 60 + part[6]
}

function keep_marked(set,    until, needed) {
    until = end_of(field[set, "annotation.zabbixdr-keep"])
    if (until < 0) {
        fail("the mark of " label[set] " cannot be read in repository " rule["repo"] ". Correct it with " \
            "Protect-PgBackRestBackup or Unprotect-PgBackRestBackup.")
    }
    if (until < now + 0) return
    for (needed = label[set]; needed in prior; needed = prior[needed]) kept[needed] = 1
}

# A set outside the history in service takes no other set's place. But it stays: a rollback must not cost kept backups.
function keep_periods(tier) {
    keep_first_sets(tier, 1)
    keep_first_sets(tier, 0)
}

function keep_first_sets(tier, with_outside,    set, period, first, other, newer) {
    for (set = 1; set <= sets; set++) {
        if (field[set, "type"] != "full" || field[set, "error"] == "true") continue
        if ((set, "annotation.zabbixdr-missing-files") in field || (!with_outside && is_outside(set, path))) continue
        period = period_of(tier, stop[set])
        if (period <= period_of(tier, now) && (!(period in first) || stop[set] < stop[first[period]])) first[period] = set
    }
    for (period in first) {
        newer = 0
        for (other in first) newer += other + 0 > period + 0
        if (newer < rule[tier] + 0) kept[label[first[period]]] = 1
    }
}

# pgBackRest removes the segments whose names sort before the start of the oldest backup within the retention. After a
# restore by hand onto a lower timeline, that is all WAL of the newer backups.
function starts_lower(set,    database, start) {
    database = field[set, "database.id"]
    start = "WAL " field[set, "archive.start"]
    if (!(database in first_start)) first_start[database] = start == "WAL null" ? "" : start
    return start < first_start[database]
}

# Either of full and days can keep more than the other. Without diff, all differential backups stay.
function keeps_less(record,    count, words, limit, key) {
    if (record !~ /^version=1(,(full|days|diff|weekly|monthly|yearly)=[1-9][0-9]*)+$/) return 1
    count = split(record, words, /[,=]/)
    for (key = 3; key < count; key += 2) limit[words[key]] = words[key + 1]
    for (key in limit) if (key != "diff" && rule[key] + 0 < limit[key] + 0) return 1
    return rule["diff"] + 0 > 0 && (limit["diff"] + 0 == 0 || rule["diff"] + 0 < limit["diff"] + 0)
}

# The newest full backup gets a copy of the recorded retention before any set is removed. If the repository had no set
# when the job was installed, there is no record yet.
function heed_record(    set, record, newest) {
    record = "version=1" substr(rules, index(rules, ","))
    for (set = 1; set <= sets; set++) {
        if (field[set, "type"] == "full") newest = set
        if (!((set, "annotation.zabbixdr-retention") in field)) continue
        record = field[set, "annotation.zabbixdr-retention"]
        if (keeps_less(record)) {
            fail("the backup is complete, but this job's retention (" rules ") keeps less than the repository has " \
                "recorded (" record "). Connect with the current topology file, and run Install-DrSchedule.")
        }
    }
    if (!((newest, "annotation.zabbixdr-retention") in field)) {
        print "annotate --set=" label[newest] " --annotation=zabbixdr-retention=" record
    }
}

function expires(one) { return (one in is_due) && !(one in kept) }

END {
    if (depth != 0 || sets == 0) fail("the list of backups cannot be read.")
    for (count = split(rules, words, /[,=]/); count > 0; count -= 2) rule[words[count - 1]] = words[count]
    if ((getline due < "/dev/fd/3") != 1) fail("the list of expired backups cannot be read.")
    for (count = split(due, words, " "); count > 0; count--) is_due[words[count]] = 1
    for (set = 1; set <= sets; set++) {
        label[set] = field[set, "label"]
        stop[set] = field[set, "timestamp.stop"] + 0
        prior[label[set]] = field[set, "prior"]
        if (label[set] !~ /^[0-9-]+F(_[0-9-]+[DI])?$/ || stop[set] == 0) fail("the list of backups cannot be read.")
    }
    for (set = 1; set <= sets; set++) if ((set, "annotation.zabbixdr-keep") in field) keep_marked(set)
    heed_record()
    read_history(recorded_history(), path)
    keep_periods("weekly")
    keep_periods("monthly")
    keep_periods("yearly")

    for (set = 1; set <= sets; set++) {
        is_past = substr(label[set], 1, 16) in is_due
        fulls += field[set, "type"] == "full" && !is_past
        if (!is_past && starts_lower(set)) keeps_wal = 1
        if (is_past && (label[set] in kept) && !((set, "annotation.zabbixdr-past-retention") in field)) {
            print "annotate --set=" label[set] " --annotation=zabbixdr-past-retention=y"
        }
    }
    for (set = sets; set > 0; set--) {
        if (expires(label[set]) && !expires(prior[label[set]])) print "expire --set=" label[set]
    }
    option = " --repo" rule["repo"] "-retention-archive"
    print "expire" (has_archive + 0 || keeps_wal || fulls == 0 ? "" : option "=" fulls option "-type=full")
}
