# shellcheck shell=dash
# The first input of a shell that runs many commands at once. Each request defines `job`, and starts `run ID`.
# pgBackRest may start an ssh. On sudo's terminal, that would ask for a password, and wait for ever.
export SSH_ASKPASS_REQUIRE=force SSH_ASKPASS=/bin/false

# The jobs share one pipe. A write of at most 4096 bytes is never mixed with another (pipe(7)). Most answers have one
# line, which needs no further process.
frame() {
    read -r line
    echo "$1:o:$line"
    [ ${#line} -lt 1000 ] || grep --line-buffered -H --label="$1:o" ''
    echo "$1:x:"
}

need() { command -v "$1" >/dev/null || { echo "$1: not found" >&2; exit 127; }; }

# Runs a program with an input, which is given in Base64. printf is a builtin, so no argument list shows a secret.
feed() { printf %s "$1" 2>/dev/null | base64 -d 2>/dev/null | { shift; exec "$@"; }; }

# Prints the standard output, a NUL, the standard error, a NUL and the exit code. A variable cannot hold a NUL.
answer() {
    errors=$(job 2>&1 >&3 3>&-)
    printf '\0%s\0exit %s.' "$errors" "$?"
}

# Prints the answer in lines ID:o:BASE64, and then ID:x:. The first line has no data, and acknowledges the job.
# Starting a process costs more than most jobs do, so there are as few as possible.
run() {
    echo "$1:o:"
    answer 3>&1 </dev/null | base64 -w 1000 | frame "$1" &
}

# The input ends when the connection breaks too. Jobs that still run get TERM, and KILL 5 s later.
end_jobs() {
    trap '' HUP
    # shellcheck disable=SC2016 # The other shell expands them.
    setsid sh -c 'kill -s TERM -- -$0 || exit
        for _ in 1 2 3 4 5; do sleep 1; kill -s 0 -- -$0 || exit; done
        kill -s KILL -- -$0' $$ </dev/null >/dev/null 2>&1 &
}
trap end_jobs EXIT
trap exit HUP PIPE
