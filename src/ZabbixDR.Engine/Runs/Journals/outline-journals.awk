# Prints the outline of each journal, as JournalOutline.Of does: the file's path, a tab, and a line of the journal.
index($0, "\"event\":\"Planned\"") {
    steps = index($0, ",\"steps\":[")
    if (steps) print FILENAME "\t" substr($0, 1, steps - 1) ",\"steps\":[]}}"
    next
}
index($0, "\"event\":\"Taken\"") || index($0, "\"event\":\"Closed\"") { print FILENAME "\t" $0 }
