# shellcheck shell=dash
# Starts each program for its version. Prints the exit code, a blank, and the first line of the answer. After a failure
# it prints the last line, where Python and the dynamic loader have the cause. PATH is the unit's, which may
# lack /usr/bin.
for program; do
    case $program in *pgbackrest) ask=version ;; *) ask=--version ;; esac
    if answer=$("$program" "$ask" </dev/null 2>&1); then
        printf '0 %s\n' "$(printf '%s\n' "$answer" |
            command -p grep -m 1 -iE '^[a-z][^:]*(: )?[0-9]+(\.[0-9]|beta|rc|devel)')"
    else
        printf '%s %s\n' "$?" "$(printf '%s\n' "$answer" | command -p tail -n 1)"
    fi
done
