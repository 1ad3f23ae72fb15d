# shellcheck shell=dash
# Starts each program for its version. Prints the exit code, a blank, the answer and a NUL. PATH is the unit's, which
# may lack /usr/bin.
for program; do
    case $program in *pgbackrest) ask=version ;; *) ask=--version ;; esac
    answer=$("$program" "$ask" </dev/null 2>&1)
    printf '%s %s\0' "$?" "$answer"
done
