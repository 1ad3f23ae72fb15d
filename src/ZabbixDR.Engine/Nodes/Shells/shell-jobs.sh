# shellcheck shell=dash disable=SC2154 # RemoteShell sets $mark and $functions.
# The first input of a shell that runs many commands at once. Each request defines `job`, and starts it with `run`.
# pgBackRest may start an ssh. On sudo's terminal, that would ask for a password, and wait for ever.
export SSH_ASKPASS_REQUIRE=force SSH_ASKPASS=/bin/false

need() { command -v "$1" >/dev/null || { echo "$1: not found" >&2; exit 127; }; }

# Runs a program with an input, which is escaped for %b. printf is a builtin, so no argument list shows a secret.
feed() { printf %b "$1" 2>/dev/null | { shift; exec "$@"; }; }

# Prints the standard output, a NUL, the standard error, a NUL and the exit code. A variable cannot hold a NUL.
answer() {
    errors=$(job 2>&1 >&3 3>&- 5>&-)
    printf '\0%s\0exit %s.' "$errors" "$?"
}

# The jobs share one pipe. A write of at most 4096 bytes is never mixed with another (pipe(7)). Most answers have one
# line, which needs no further process. No argument list shows the mark, so no file can imitate it.
frame() {
    read -r line
    echo "$mark$1:o:$line"
    [ ${#line} -lt 1000 ] || START=$mark$1:o: awk '{ print ENVIRON["START"] $0; fflush() }'
    echo "$mark$1:x:"
}

# Prints the answer in lines ID:o:BASE64, and then ID:x:, each after the mark. The first line acknowledges the job.
run() {
    echo "$mark$1:o:"
    answer 3>&1 </dev/null | base64 -w 1000 | frame "$1" &
}

# Starting a process costs more than most jobs do. So a second shell, which reads descriptor 5, runs the quick ones
# in turn, and starts nothing but their programs. Its answer is whatever stands outside of the lines with a mark.
queue() {
    echo "$mark$1:o:"
    printf '%s\n' "{ $2; run_queued $1; }" >&5
}

run_queued() {
    answer 3>&1 </dev/null
    echo "$mark$1:q:"
}

# The input ends when the connection breaks too. Jobs that still run get TERM, and KILL 5 s later.
end_jobs() {
    trap '' HUP
    # shellcheck disable=SC2016 # The other shell expands them.
    setsid sh -c 'kill -s TERM -- -$0 || exit
        for _ in 1 2 3 4 5; do sleep 1; kill -s 0 -- -$0 || exit; done
        kill -s KILL -- -$0' "$group" </dev/null >/dev/null 2>&1 5>&- &
}

# Only the first shell calls it. $1 is the process group of both.
begin() {
    group=$1
    trap end_jobs EXIT
    trap exit HUP PIPE
    printf '%s\n' "$functions" >&5
}
