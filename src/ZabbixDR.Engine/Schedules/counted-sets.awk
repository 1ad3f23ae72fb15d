# Raises the retention by the sets that take no place in it. It follows info-sets.awk. CountedSets has the same rules.
# Variables: record (the history in service), repository (its number), and now (Unix time).
# The environment variable "options" has the options that a dry run of expire has listed.
# Output: pgBackRest's options for the raised retention. If "options" is empty, the labels of those sets instead.
function counts(set) { return !is_outside(set, path) && !((set, "annotation.zabbixdr-run") in field) }

function given(option) {
    if (!match(ENVIRON["options"], " --repo" repository "-retention-" option "=[^ ]+")) return ""
    option = substr(ENVIRON["options"], RSTART, RLENGTH)
    return substr(option, index(option, "=") + 1)
}

# Counts the sets of some types back to the oldest one that the retention needs: the one that fills its places, or the
# first one from before a time.
function raised(types, places, before,    set, total) {
    for (set = sets; set > 0 && places != ""; set--) {
        if (field[set, "type"] !~ types) continue
        total++
        if (counts(set) && (before == "" ? --places == 0 : field[set, "timestamp.stop"] + 0 < before)) return total
    }
    return 9999999
}

END {
    read_history(record, path)
    if (ENVIRON["options"] == "") {
        for (set = 1; set <= sets; set++) if (!counts(set)) printf " %s", field[set, "label"]
        exit
    }
    option = " --repo" repository "-retention-"
    before = given("full-type") == "time" ? now - given("full") * 86400 : ""
    printf "%sfull=%d%sfull-type=count", option, raised("full", given("full"), before), option
    printf "%sdiff=%d", option, raised("full|diff", given("diff"), "")
    if (given("archive") == "") exit
    type = given("archive-type") == "" ? "full" : given("archive-type")
    printf "%sarchive=%d", option, raised(type == "incr" ? "." : "full|" type, given("archive"), "")
    printf "%sarchive-type=%s", option, type
}
