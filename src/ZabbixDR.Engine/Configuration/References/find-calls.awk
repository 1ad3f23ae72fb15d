# Prints what scripts and commands use without an absolute path, and what sudo allows to Zabbix, as
# "use|PathUse|path|file with the command". The paths need not exist. The input has the accounts and programs of the
# host, and then each line after the path of its file.
function use(kind, path) { if (path !~ /[|]/ && !seen[kind path]++) print "use|" kind "|" path "|" file }

function begin(    words) {
    file = $1
    base = file
    sub(/\/[^\/]*$/, "", base)
    own = home["zabbix"]
    if (file ~ /^\/var\/spool\/cron\//) base = own = home[substr(file, length(base) + 2)]
    isShell = file == "" || file ~ /cron|\.(ba)?sh$/ || $2 ~ /^#!.*[\/ ][a-z]*sh( |$)/
    isScript = isShell || $2 ~ /^#!/ || file ~ /\.(py|pl|pm|php|rb)$/
    if (file != "" && $2 ~ /^#! *\//) {
        split(substr($2, 3), words, " ")
        use("Command", file)
        use("Command", words[1])
        if (words[1] ~ /\/env$/ && words[2] in program) use("Command", program[words[2]])
    }
}

function imports(line,    names, count, i, name) {
    sub(/^[ \t]*(import|from)[ \t]+\.*/, "", line)
    sub(/[ \t]import[ \t].*/, "", line)
    count = split(line, names, /,[ \t]*/)
    for (i = 1; i <= count; i++) {
        name = names[i]
        sub(/[^[:alnum:]_].*/, "", name)
        if (name == "") continue
        use("Sourced", base "/" name ".py")
        use("Sourced", base "/" name "/__init__.py")
        use("Command", "/usr/lib*/python3*/*-packages/" name "/__init__.py")
        use("Command", "/usr/local/lib*/python3*/*-packages/" name)
        use("Command", "/usr/local/lib*/python3*/*-packages/" name ".py")
    }
}

BEGIN { FS = "\001"; file = "none"; blanks = "[][ \t;|&()<>`\"',{}:=]+" }
NF == 1 { if (split($0, words, ":") == 7) home[words[1]] = words[6]; next }
$1 == "program" { program[$2] = $3; next }
$1 != file { begin() }
file ~ /^\/etc\/sudoers/ {
    if ($2 !~ /^(%?zabbix(srv)?[ \t,]|Cmnd_Alias|[ \t]+\/)/) next
    for (i = split($2, words, blanks); i > 0; i--) if (words[i] ~ /^\/[^*]+$/) use("Command", words[i])
    next
}
!isScript && $2 !~ /^[ \t]*(UserParameter|traphandle|perl|exec|extend|pass|[a-z]+_hook|Exec[A-Za-z]+=)/ { next }
isScript && !isShell && $2 ~ /^[ \t]*(import|from)[ \t]/ { imports($2); next }
{
    # Many programs have ordinary words as their names. So the text of a message or a variable's name is no call.
    calls = $2
    sub(/[ \t]#.*/, "", calls)
    if (isShell) gsub(/"[^"(`]*"|'[^']*'|[[:alnum:]_]+=/, " ", calls)
    else if (isScript && calls !~ /subprocess|system|[Pp]open|exec|qx|`|(run|call|output)\(/) calls = ""
    gsub(blanks, " ", calls)
    count = split($2, words, blanks)
    for (i = 1; i <= count; i++) {
        word = words[i]
        if (word in program) {
            if (program[word] ~ /local/ || (word != "as" && index(" " calls " ", " " word " ")))
                use("Command", program[word])
        } else if (word ~ /[*?]/ && word !~ /\.(ba)?sh$/) {
            # A wildcard selects the data of a backup or a cleanup, such as all files in /etc.
            continue
        } else if (sub(/^(~|[$]HOME)\//, "", word)) {
            use("Command", own "/" word)
        } else if (words[i - 1] == "cd" && word ~ /^\//) {
            base = word
        } else if (word ~ /^\.\/|\.(sh|bash|py|p[lm]|php|conf|cfg|ini|json|ya?ml|toml|env)$/ && file != "") {
            sub(/^([$][^\/]*|\.)?\//, "", word)
            use("Sourced", base "/" word)
        }
    }
}
