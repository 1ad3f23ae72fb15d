# Finds ends of transactions, or the restore points, in one WAL segment.
# Input: the segment as od -An -v -tx8 -w8 prints it, 8 bytes a line. Later segments may follow: only the rest of the last record is read from them.
# wanted: "last" for the end with the latest time, "ends" for all of them, "points" for the restore points, or a transaction as 8 hexadecimal digits.
# Output: a line for each: kind, page address, offset in the page, transaction, and the time or name.
#   For one transaction also: its first record in the segment ("begin"), its change of a database ("database"), and each
#   record that names the next transaction ("next").
#   "cut" says that the input ends within a record that may be wanted.
#   The last line is "read". Without it the input was no WAL. The only line is "newer" for an unknown format.
# The layout is that of xlog_internal.h, xlogrecord.h and xact.h, from PostgreSQL 9.5 to 19. A page's magic number
# tells its version: 19 has d122, and has moved a flag at d11c. wal-link.sh has the same numbers.
# Large numbers stay hexadecimal text: awk computes with 53 bits.

function number(digits,    i, sum) {
    if (!(digits in known)) {
        for (i = 1; i <= length(digits); i++) sum = sum * 16 + index("0123456789abcdef", substr(digits, i, 1)) - 1
        known[digits] = sum
    }
    return known[digits]
}

function words(bytes) { return int((bytes + 7) / 8) }

function reversed(text,    i, result) {
    for (i = length(text) - 1; i > 0; i -= 2) result = result substr(text, i, 2)
    return result
}

# Goes to the end of the record, or of the page where that comes first.
function pass_over(    count) {
    count = page_start + page - NR
    if (left < count) count = left
    left -= count
    next_line = NR + count + 1
}

function kind_of(manager, operation) {
    if (wanted == "points") return manager == "00" && operation == "7" ? "point" : ""
    if (manager == "04" && wanted == transaction) return "database"
    if (manager == "08" && operation == "1" && length(wanted) == 8) return "next"
    return manager == "01" && index("02348abc", operation) && (wanted == "last" || wanted == "ends" || wanted == transaction) ? "end" : ""
}

# The main data has its length before it (ff: 1 byte, fe: 4 bytes). An origin (fd) and a top transaction (fc) may come first.
function main_data(text,    id) {
    while ((id = substr(text, 1, 2)) == "fd" || id == "fc") text = substr(text, id == "fd" ? 7 : 11)
    return id == "ff" ? substr(text, 5) : id == "fe" ? substr(text, 11) : ""
}

function report(    data, time) {
    if (kind == "database") { print kind, place, transaction, 0; return }
    data = main_data(body)
    if (kind == "next") { print kind, place, reversed(substr(data, 25, 8)), 0; return }
    time = reversed(substr(data, 1, 16))
    if (kind == "point") {
        if (length(data) >= 144) print "point", place, transaction, substr(data, 17, 128)
    } else if (time !~ /^00/ || length(time) < 16) {
        return
    } else if (wanted != "last") {
        print "end", place, transaction, time
    } else if ("t" time >= latest) {
        latest = "t" time
        answer = "end " place " " transaction " " time
    }
}

BEGIN { page = 1024 }

NR < next_line { next }

# The header of a page has 3 words, that of the first page 5.
NR > page_start + page || NR == 1 {
    page_start = NR - 1
    flags = number(substr($1, 12, 1))
    header = int(flags / 2) % 2 ? 5 : 3
    if (NR == 1) {
        magic = number(substr($1, 13, 4))
        if (magic > number("d122") && magic < number("e000")) { print "newer"; exit }
        if (header == 3) exit
        overwrite_flag = magic < number("d11c") ? 8 : 4
    }
    if (NR > 1 && header == 5) in_next = 1
    next
}
NR == page_start + 2 {
    # A segment is written over an old one. Where the addresses do not go on, the rest is old.
    if ("a" $1 <= "a" address) exit
    address = $1
    next
}
NR == page_start + 3 {
    if (page_start == 0) {
        left = flags % 2 ? words(number(substr($1, 9))) : 0
        word = 3
    } else if (left > 0 && flags % 2 == 0) {
        # The record before is not whole. PostgreSQL goes on only where the page says so.
        left = 0
        if (int(flags / overwrite_flag) % 2 == 0) exit
    } else if (left > 0 && header == 5) {
        # Segments in the middle of a long record may be left out. Each segment says how much of the record is left.
        left = words(number(substr($1, 9)))
    }
}
NR == 5 {
    page = number(substr($1, 1, 8)) / 8
    if (page >= 128 && page <= 8192) is_wal = 1
    else exit
}
NR <= page_start + header {
    # A record's own header can go on here too. Its third word tells its kind.
    if (NR == page_start + header && left > 0 && kind == "" && word >= 3) pass_over()
    next
}

left == 0 {
    size = number(substr($1, 9))
    if (size < 24 || in_next) exit
    left = words(size)
    place = address " " (NR - 1 - page_start) * 8
    transaction = substr($1, 1, 8)
    if (wanted == transaction && !begun) begun = place
    kind = body = ""
    word = 0
}
{
    word++
    left--
    if (word == 3) kind = kind_of(substr($1, 13, 2), substr($1, 15, 1))
    else if (word > 3 && word < 14) body = body reversed($1)
    if (kind != "" && left == 0) report()
    else if (kind == "" && word >= 3) pass_over()
}

END {
    if (answer) print answer
    if (begun) print "begin", begun, wanted, 0
    if (is_wal && NR % page == 0 && left > 0 && (kind != "" || word < 3)) print "cut"
    if (is_wal) print "read"
}
