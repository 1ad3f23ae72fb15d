# The beginning of each program that reads the sets of a repository. HistoryRecord and TimelinePath have the same rules.
# Input: the JSON of pgbackrest info for the repository, with one token on each line.
# Fills field[SET, NAME] for each of the sets, oldest first, and database[NAME] for the stanza's newest database.
$0 == "{" || $0 == "[" {
    name[++depth] = ""
    is_value = 0
    if (depth == 4 && name[2] == "backup") sets++
    next
}
$0 == "}" && depth == 4 && name[2] == "db" && listed["id"] + 0 > database["id"] + 0 {
    for (member in listed) database[member] = listed[member]
}
$0 == "}" || $0 == "]" { depth--; next }
$0 == ":" { name[depth] = text; is_value = 1; next }
{
    text = $0
    gsub(/^"|"$/, "", text)
    if (is_value && depth >= 4 && name[2] == "backup") field[sets, depth == 4 ? name[4] : name[4] "." name[5]] = text
    if (is_value && depth == 4 && name[2] == "db") listed[name[4]] = text
    is_value = 0
}

# Takes the name of a WAL segment, or its first eight digits.
function timeline_of(segment,    digit, number) {
    if (segment !~ /^[0-9A-F]+$/) return 0
    for (digit = 1; digit <= 8; digit++) number = number * 16 + index("123456789ABCDEF", substr(segment, digit, 1))
    return number
}

# Returns a text that sorts as the LSN does.
function position(lsn,    half) {
    split(lsn, half, "/")
    return "at" substr("00000000", length(half[1]) + 1) half[1] substr("00000000", length(half[2]) + 1) half[2]
}

# Returns the record of the history in service; empty if the newest database has none. The backup of a recovery names
# its timeline even without one.
function recorded_history(    set, found, own) {
    for (set = 1; set <= sets; set++) {
        if (field[set, "database.id"] != database["id"]) continue
        own = "version=1,timeline=" timeline_of(field[set, "archive.start"])
        if ((set, "annotation.zabbixdr-history") in field) found = field[set, "annotation.zabbixdr-history"]
        else if ((set, "annotation.zabbixdr-run") in field && index(found ",", own ",") != 1) found = own
    }
    return found
}

# Reads a record into a path: its first and last timeline, and where each timeline begins and ends. Returns 0 if the
# record cannot be read. A timeline ends at the lowest fork after it (tliOfPointInHistory in PostgreSQL).
function read_history(record, path,    words, word, next_timeline, lowest) {
    if (record !~ /^version=1,timeline=[1-9][0-9]*(,[1-9][0-9]*=[0-9A-F]+\/[0-9A-F]+)*$/) return 0
    word = split(record, words, /[,=]/)
    next_timeline = path["last"] = words[4] + 0
    for (path[next_timeline, "end"] = lowest = "never"; word > 4; word -= 2) {
        if (words[word - 1] + 0 >= next_timeline) return 0
        path[next_timeline, "begin"] = position(words[word])
        path[next_timeline, "parent"] = words[word - 1] + 0
        if (position(words[word]) < lowest) lowest = position(words[word])
        next_timeline = words[word - 1] + 0
        path[next_timeline, "end"] = lowest
    }
    return path["first"] = next_timeline
}

# A record omits the oldest timelines, and says nothing about their sets, or about those of an earlier database.
function is_outside(set, path,    timeline, stop) {
    timeline = timeline_of(field[set, "archive.start"])
    if (!("first" in path) || field[set, "database.id"] != database["id"] || timeline < path["first"]) return 0
    if (field[set, "lsn.stop"] == "") return timeline != path["last"]
    if (!((timeline, "end") in path)) return 1
    stop = position(field[set, "lsn.stop"])
    return stop > path[timeline, "end"] || ((timeline, "begin") in path && stop < path[timeline, "begin"])
}
