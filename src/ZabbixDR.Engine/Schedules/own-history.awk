# Compares a server's history with the one that the repository has in service. It follows info-sets.awk.
# The environment variable "history" has the server's timeline and system identifier, and then its history file.
# Output: the record for the server's next backup, and the recorded timeline if the server has left it. Nothing for a
# server of another database, which pgBackRest refuses itself. Exit code 1 if another server is in service.
function record_of(lines, count, timeline,    line, words, forks, kept, fork, record) {
    for (line = 2; line <= count; line++) {
        if (split(lines[line], words, " ") < 2 || words[1] !~ /^[0-9]+$/) continue
        sub(/\/0+/, "/", words[2])
        sub(/\/$/, "/0", words[2])
        forks[++kept] = "," words[1] "=" words[2]
        all_forks = all_forks forks[kept]
    }
    for (fork = kept; fork > 0 && fork > kept - most_forks; fork--) record = forks[fork] record
    return "version=1,timeline=" timeline record
}

function refuse(finding) {
    print finding
    exit 1
}

END {
    count = split(ENVIRON["history"], lines, "\n")
    split(lines[1], server, " ")
    if (server[2] != "" && "id" server[2] != "id" database["system-id"]) exit
    timeline = timeline_of(server[1])
    own = record_of(lines, count, timeline)
    recorded = recorded_history()
    if (recorded == "") { print own; exit }
    if (!read_history(recorded, theirs)) refuse("a record of the history in service that this job cannot read")
    last = theirs["last"]

    # Without its history file, as after pg_resetwal, only the number of the server's timeline is known.
    if (all_forks == "" && timeline == last) { print recorded; exit }
    read_history("version=1,timeline=" timeline all_forks, mine)
    has_other_begin = (last, "begin") in mine && (last, "begin") in theirs && \
        mine[last, "parent"] mine[last, "begin"] != theirs[last, "parent"] theirs[last, "begin"]
    if (all_forks == "" ? timeline < last : !((last, "end") in mine) || has_other_begin) {
        refuse("timeline " last " in service, and this server is on " (timeline == last ? "another " : "") \
            "timeline " timeline)
    }
    print own (timeline == last ? "" : sprintf(" %08X %08X", last, timeline))
}
