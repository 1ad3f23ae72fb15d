function hex(value, width,  text) {
    do { text = substr("0123456789ABCDEF", value % 16 + 1, 1) text; value = int(value / 16) } while (value > 0)
    while (length(text) < width) text = "0" text
    return text
}
function number(text,  at, value) {
    for (at = 1; at <= length(text); at++) value = value * 16 + index("0123456789ABCDEF", substr(text, at, 1)) - 1
    return value
}
function place(line,  rest) { rest = substr(line, index(line, ", lsn: ") + 7); return substr(rest, 1, index(rest, ",") - 1) }
function segmentOf(lsn,  half) { split(lsn, half, "/"); return number(half[1]) * per + int(number(half[2]) / size) }
function nameOf(prefix, segment) { return prefix hex(int(segment / per), 8) hex(segment % per, 8) }
function local(segment) { return nameOf(hex(timeline, 8), segment) }
# pg_waldump gets the names of the first and the last segment. Without them, it would open any file of the directory to
# learn the size of a segment, also one that is still being fetched.
function dump(options, from, to) { return "\"$bin/pg_waldump\" -p . " options " " local(from) " " local(to) }

# base/DATABASE/FILE, global/FILE, pg_tblspc/TABLESPACE/VERSION/DATABASE/FILE; a temporary one has t and a number before its own.
function fileOf(path,  part, count) {
    count = split(path, part, "/")
    if (part[count] !~ /^[0-9]+$/) return ""
    if (part[1] == "base") return "1663/" part[2] "/" part[3]
    if (part[1] == "pg_tblspc") return part[2] "/" part[4] "/" part[5]
    return "1664/0/" part[2]
}
function section(text, title,  at, end) {
    at = index(text, "; " title ":")
    if (at == 0) return ""
    text = substr(text, at + length(title) + 3)
    end = index(text, ";")
    return end == 0 ? text : substr(text, 1, end - 1)
}
function relation(text) { return match(text, /rel [0-9]+\/[0-9]+\/[0-9]+/) ? substr(text, RSTART + 4, RLENGTH - 4) : "" }
function note(xid, file) {
    if (!((xid, file) in rows)) { rows[xid, file] = 1; touched[xid] = touched[xid] " " file }
}
function forget(xid,  list, count, i) {
    count = split(touched[xid], list, " ")
    for (i = 1; i <= count; i++) { delete rows[xid, list[i]]; delete inserted[xid, list[i]]; delete updated[xid, list[i]]; delete deleted[xid, list[i]] }
    count = split(made[xid], list, " ")
    for (i = 1; i <= count; i++) { delete fresh[list[i]]; delete filled[list[i]] }
    delete touched[xid]; delete made[xid]; delete databases[xid]; delete former[xid]
}
function merge(into, xid,  list, count, i, file) {
    count = split(touched[xid], list, " ")
    for (i = 1; i <= count; i++) {
        file = list[i]
        note(into, file)
        inserted[into, file] += inserted[xid, file]; updated[into, file] += updated[xid, file]; deleted[into, file] += deleted[xid, file]
    }
    made[into] = made[into] " " made[xid]
    databases[into] = databases[into] databases[xid]
    former[into] = former[into] former[xid]
    made[xid] = ""
    forget(xid)
}
function begunBefore(xid,  distance) {
    if (next_xid == "") return 1
    distance = xid - next_xid
    if (distance > 2147483648) distance -= 4294967296
    if (distance < -2147483648) distance += 4294967296
    return distance < 0
}
# A rewrite creates its file for a transient relation, whose OID is the number of the file. That tells VACUUM FULL from
# TRUNCATE also if there is no page to copy, as in a hypertable itself or in a compressed chunk.
function isOfNewRelation(file, text,  part) {
    split(file, part, "/")
    return index(section(text, "inval msgs") " ", " relcache " part[3] " ")
}
function tell(xid, lsn, text, time,  list, count, i, file, own, lost, created, changes, dead, most, drops) {
    count = split(made[xid], list, " ")
    for (i = 1; i <= count; i++) own[list[i]] = 1
    count = split(section(text, "rels"), list, " ")
    for (i = 1; i <= count; i++) {
        file = fileOf(list[i])
        if (file in own) delete own[file]
        else if (file != "") lost = lost " " file
    }
    count = split(made[xid], list, " ")
    for (i = 1; i <= count; i++) if (list[i] in own) created = created " " list[i] ((list[i] in filled) || (lost != "" && isOfNewRelation(list[i], text)) ? "+" : "")
    count = split(touched[xid], list, " ")
    for (i = 1; i <= count; i++) {
        file = list[i]
        changes = changes " " file ":" inserted[xid, file] + 0 ":" updated[xid, file] + 0 ":" deleted[xid, file] + 0
        split(file, part, "/")
        if (part[3] >= 16384) {
            dead += deleted[xid, file]
            most += inserted[xid, file] + updated[xid, file] + deleted[xid, file]
        }
    }
    drops = lost != "" || former[xid] ~ / p/
    if (drops || databases[xid] != "" || dead > 0 || (all && most >= minimum))
        print "T", xid, lsn, time, begunBefore(xid), lost, created, databases[xid], changes (drops ? OFS former[xid] : "")
}
# VACUUM FULL or CLUSTER of a catalog invalidates that catalog as a whole (finish_heap_swap). Prints its OID, and its old
# and new files, each with the table's own first. True if the transaction has only replaced files.
function rewroteCatalog(xid, text,  oid, list, count, i, old) {
    if (!match(section(text, "inval msgs"), / catalog [0-9]+/)) return 0
    oid = substr(section(text, "inval msgs"), RSTART + 9, RLENGTH - 9)
    count = split(section(text, "rels"), list, " ")
    for (i = 1; i <= count; i++) old = old " " fileOf(list[i])
    if (split(made[xid], list, " ") < count && !begunBefore(xid)) return 0
    print "M", oid, old, made[xid]
    return 1
}
# A transaction that changed pg_inherits: its files, the relations that it invalidated, and its rows of pg_inherits and pg_type.
function regrouped(xid, text,  list, count, i, file, links, types, files, seen, oids) {
    count = split(touched[xid], list, " ")
    for (i = 1; i <= count; i++) {
        if (list[i] ~ ("/(" inherits_files ")$")) links += inserted[xid, list[i]] + deleted[xid, list[i]]
        if (list[i] ~ ("/(" type_files ")$")) types += inserted[xid, list[i]] + deleted[xid, list[i]]
    }
    if (links == 0) return
    count = split(section(text, "rels"), list, " ")
    for (i = 1; i <= count; i++) if ((file = fileOf(list[i])) != "") files = files " " file
    count = split(section(text, "inval msgs"), list, " ")
    for (i = 1; i < count; i++) if (list[i] == "relcache" && !(list[i + 1] in seen)) { seen[list[i + 1]] = 1; oids = oids " " list[i + 1] }
    print "K", xid, files made[xid], oids, links, types + 0
}
# The first change of a page after a checkpoint puts the whole page into the WAL. Before PostgreSQL 16, pg_waldump cannot
# save it. Gives its words, and by the number of each row the word at which its data begins. The line pointers begin at
# word 6. Byte 18 of a row has the number of its columns, and byte 22 the length of its header (bufpage.h, htup_details.h).
function image(line, name, word, row, columns,  command, text, part, count, words, i, at) {
    if (ENVIRON["knows_pages"] == "") return
    command = "cd \"$scratch\" && " dump("-q -s " place(line) " -n 1 --save-fullpage=page", segmentOf(place(line)), current) " >/dev/null 2>&1 && od -An -v -tu4 page/*." name "_main 2>/dev/null; rm -rf \"$scratch/page\""
    while ((command | getline text) > 0) { count = split(text, part, " "); for (i = 1; i <= count; i++) word[words++] = part[i] }
    close(command)
    for (i = 6; i < word[3] % 65536 / 4 && i < words; i++) {
        at = word[i] % 32768 / 4
        if (int(word[i] / 32768) % 4 == 1 && (at + 7) in word) {
            row[i - 5] = at + int(word[at + 5] / 65536) % 256 / 4
            columns[i - 5] = int(word[at + 4] / 65536) % 2048
        }
    }
}
# A page of pg_inherits has the parents of partitions that are dropped later.
function inherits(line,  file, word, row, columns, i, pair) {
    split(relation(line), file, "/")
    image(line, file[3] ".*", word, row, columns)
    for (i in row) {
        pair = file[2] OFS word[row[i]] OFS word[row[i] + 1]
        if (!(pair in told)) { told[pair] = 1; print "I", pair }
    }
}
# A row of pg_class has the name in words 1 to 16, the schema in 17, the row type in 18 and the file in 22 (pg_class.h).
# Only a table has both a row type and a file. A partitioned one has no file, and is told by its OID. Its relkind, p, ends
# word 28, and PostgreSQL 18 has a column more before it. The file may be only a guess: no other catalog has 33 columns.
function tables(line, file, block,  word, row, columns, part, i, at, name, k) {
    split(file, part, "/")
    image(line, part[3] "." block, word, row, columns)
    for (i in row) {
        at = row[i]
        if (columns[i] < 33 || word[at + 18] + 0 == 0) continue
        if (word[at + 22] + 0 != 0) name = word[at + 22]
        else if (int(word[at + columns[i] - 5] / 16777216) == 112) name = "p" word[at]
        else continue
        name = name ":" word[at + 17]
        for (k = 1; k <= 16 && word[at + k] + 0 != 0; k++) name = name ":" word[at + k]
        classes[file, block, i] = name
    }
}
function field(text, name) { return match(text, " " name ": [0-9]+") ? substr(text, RSTART + length(name) + 3) + 0 : 0 }
# A page may also have a table's row from before a rename. So only the row that a transaction itself replaces or deletes
# gives it a name. A record lists the page of its new row first, and that of its old row last.
function classChanged(line, xid, operation,  file, blocks, count, i, block, old) {
    file = relation(line)
    count = split(line, blocks, classPage)
    if (operation ~ /^INSERT|UPDATE/) { delete classes[file, blocks[2] + 0, field(line, "off") + field(line, "new_off")]; delete imaged[file, blocks[2] + 0] }
    for (i = 2; i <= count; i++) {
        block = blocks[i] + 0
        if (blocks[i] ~ /^[0-9]+ FPW/ && !((file, block) in imaged)) { imaged[file, block] = 1; tables(line, file, block) }
    }
    old = field(line, "off") + field(line, "old_off")
    if (operation !~ /^DELETE|UPDATE/ || !((file, block, old) in classes)) return
    if (operation ~ /^DELETE/ || classes[file, block, old] !~ /^p/) former[xid] = former[xid] " " classes[file, block, old]
}
function isLate(xid, time) {
    if (time >= after && time <= before && begunBefore(xid)) carried = OFS 1
    if (first == "") first = time
    if (time > newest) newest = time
    return done = time > stop
}
function ends(xid, operation, line, text,  time, list, count, i) {
    if (match(text, /[0-9]+-[0-9][0-9]-[0-9][0-9] [0-9:.]+/) == 0) return
    time = substr(text, RSTART, RLENGTH)
    if (operation ~ /_PREPARED$/) xid = substr(text, length(operation) + 2) + 0
    if (isLate(xid, time)) return
    count = split(section(text, "subxacts"), list, " ")
    if (operation ~ /^COMMIT/) {
        for (i = 1; i <= count; i++) merge(xid, list[i])
        regrouped(xid, text)
        if (!rewroteCatalog(xid, text) && time >= after && time <= before) tell(xid, place(line), text, time)
    }
    else for (i = 1; i <= count; i++) forget(list[i])
    forget(xid)
}
function read(line,  manager, xid, text, operation, file) {
    manager = substr(line, 7, 5)
    if (manager !~ /^(Heap|Trans|Stora|XLOG|Stand|Datab)/) return
    if (line ~ inheritsPage) inherits(line)
    xid = substr(line, index(line, ", tx:") + 5) + 0
    text = substr(line, index(line, ", desc: ") + 8)
    operation = substr(text, 1, index(text " ", " ") - 1)
    if (text ~ classPage) classChanged(line, xid, operation)
    if (manager == "Stand" || manager == "XLOG ") {
        if (operation == "RUNNING_XACTS" && next_xid == "" && match(text, /nextXid [0-9]+/)) next_xid = substr(text, RSTART + 8, RLENGTH - 8) + 0
        if (operation == "RUNNING_XACTS" && match(text, /oldestRunningXid [0-9]+/)) running_xid = substr(text, RSTART + 17, RLENGTH - 17) + 0
        if (operation == "FPI" && xid && (file = relation(text)) in fresh) filled[file] = 1
        return
    }
    if (manager == "Trans") { if (operation ~ /^(COMMIT|ABORT)/) ends(xid, operation, line, text); return }
    if (xid == 0) return
    if (manager == "Stora") {
        if (operation == "CREATE" && (file = fileOf(substr(text, 8))) != "") { made[xid] = made[xid] " " file; fresh[file] = 1 }
        return
    }
    if (manager == "Datab") { if (operation == "DROP") databases[xid] = databases[xid] substr(text, 9); return }
    if (operation !~ /^(INSERT|MULTI_INSERT|UPDATE|HOT_UPDATE|DELETE)/ || (file = relation(text)) == "") return
    note(xid, file)
    if (operation ~ /^DELETE/) deleted[xid, file]++
    else if (operation ~ /UPDATE/) updated[xid, file]++
    else if (operation ~ /^MULTI/) inserted[xid, file] += match(text, /ntuples: [0-9]+/) ? substr(text, RSTART + 9, RLENGTH - 9) : match(text, /[0-9]+ tuples/) ? substr(text, RSTART, RLENGTH - 7) : 1
    else inserted[xid, file]++
}
function addCounts(xid, text,  list, count, i) {
    count = split(text, list, " ")
    for (i = 1; i < count; i += 4) {
        note(xid, list[i])
        inserted[xid, list[i]] += list[i + 1]
        updated[xid, list[i]] += list[i + 2]
        deleted[xid, list[i]] += list[i + 3]
    }
}
# A line of wal-segment.awk. A commit without details matters only if the transaction has done more before.
function take(line,  part, xid) {
    if (substr(line, 1, 6) == "rmgr: ") { read(line); return }
    split(line, part, "\t")
    if (part[1] == "L") { tail = part[2]; return }
    xid = part[2] + 0
    if (part[1] == "N") addCounts(xid, part[3])
    else if (all || (xid in touched) || (xid in made) || (xid in databases) || (xid in former)) {
        addCounts(xid, part[3])
        ends(xid, "COMMIT", ", lsn: " part[4] ",", part[5])
    }
    else isLate(xid, substr(part[5], 8, 26))
}
# Starts the job that fetches and condenses a segment. A pipe to it makes it run in the background, and close() waits
# for it. If the filter passes no record, the first one shows where the segment begins. The job's files have its name.
function start(segment,  name, condense) {
    name = local(segment)
    condense = " | awk -v 'catalogs=/(" class_files "|" inherits_files ") blk ' \"$condense\""
    job[segment] = "exec >\"$scratch/" name ".log\" 2>&1; " ENVIRON["fetch"] " " archived[segment] " \"$scratch/" name "\" && cd \"$scratch\" && " \
        "{ " dump(filter, segment, segment) " 2>" name ".complaint || : >" name ".broken; }" condense " >" name ".txt && " \
        "{ [ -s " name ".txt ] || " dump("-n 1", segment, segment) " 2>/dev/null" condense " | sed -n /^L/p >" name ".txt; } && " \
        "{ [ ! -e " name ".broken ] || echo X >>" name ".txt; } && echo complete >" name ".end"
    printf "" | job[segment]
}
function contentOf(file,  line, text) {
    file = ENVIRON["scratch"] "/" file
    while ((getline line <file) > 0) text = text " " line
    close(file)
    return text
}
# A record can be longer than a segment, which then has no beginning of one.
function complain(file,  text) {
    text = contentOf(file)
    if (text ~ /could not find a valid record/) return
    if (complained != current "") print "W", archived[current], text
    complained = current ""
    tail = ""
}
# No job sees the record that begins in an earlier segment and ends in this one. It follows the last one that was read.
function bridge(  command, line, from, isBroken) {
    from = tail
    command = "cd \"$scratch\"; " dump(filter " -n 2 -s " from, segmentOf(from), current) " 2>bridge.log || echo X"
    while ((command | getline line) > 0) {
        if (line == "X") isBroken = 1
        else if (line ~ /^rmgr: / && place(line) != from && segmentOf(place(line)) < current) { tail = place(line); read(line) }
    }
    close(command)
    if (isBroken && !done) complain("bridge.log")
}
function finish(  name, file, line, old) {
    close(job[current])
    delete job[current]
    name = local(current)
    if (contentOf(name ".end") == "") {
        print substr(contentOf(name ".log"), 2) "\n" archived[current] " could not be fetched" >"/dev/stderr"
        exit 3
    }
    if (current + workers <= lastSegment) start(current + workers)
    if (tail != "") bridge()
    file = ENVIRON["scratch"] "/" name ".txt"
    while (!done && (getline line <file) > 0) { if (line == "X") complain(name ".complaint"); else take(line) }
    close(file)
    for (; oldest <= current && (tail == "" || oldest < segmentOf(tail)); oldest++) old = old " " local(oldest) "*"
    if (old != "") system("cd \"$scratch\" && rm -f" old)
}
BEGIN {
    OFS = "\t"
    CONVFMT = OFMT = "%.0f"
    per = 4294967296 / size
    classPage = "/(" class_files ") blk "
    inheritsPage = "/(" inherits_files ") blk [0-9]+ FPW"
    filter = ENVIRON["filter"]
    workers = ENVIRON["workers"] + 0
    for (r = 1; r < ARGC; r++) {
        split(ARGV[r], range, ":")
        if (r == 1) oldest = range[2] + 0
        lastSegment = range[3] + 0
        for (current = range[2] + 0; current <= lastSegment; current++) archived[current] = nameOf(range[1], current)
    }
    for (current = oldest; current < oldest + workers && current <= lastSegment; current++) start(current)
    for (current = oldest; current <= lastSegment && !done; current++) {
        finish()
        print "P", ++count, newest
        fflush()
    }
    if (excerpt && running_xid != "") print "R", next_xid, running_xid
    print "E", done + 0, first, newest carried
    exit
}
# The jobs must have ended before their directory is removed.
END { for (current in job) close(job[current]) }
