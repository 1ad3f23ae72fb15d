# shellcheck shell=dash
# The first input of a shell that runs many commands at once. Each request defines `job`, and starts `run ID`.
# pgBackRest may start an ssh. On sudo's terminal, that would ask for a password, and wait for ever.
export SSH_ASKPASS_REQUIRE=force SSH_ASKPASS=/bin/false
exec 3>&1

# The jobs share one pipe. A write of at most 4096 bytes is never mixed with another (pipe(7)).
frame() { base64 -w 3000 | grep --line-buffered -H --label="$1" '' >&3; }

need() { command -v "$1" >/dev/null || { echo "$1: not found" >&2; exit 127; }; }

# Runs a program with an input, which is given in Base64. printf is a builtin, so no argument list shows a secret.
feed() { printf %s "$1" 2>/dev/null | base64 -d 2>/dev/null | { shift; exec "$@"; }; }

# Prints lines ID:o:BASE64 of the standard output, ID:e:BASE64 of the standard error, and then ID:x:EXIT_CODE.
# The first line has no data, and acknowledges the job.
run() {
    local rest
    echo "$1:o:"
    rest=$({ { (job) 2>&4 3>&- 4>&-; echo " $?" >&4; } | frame "$1:o"; } 4>&1 </dev/null)
    [ -z "${rest% *}" ] || printf %s "${rest% *}" | frame "$1:e"
    echo "$1:x:${rest##* }"
}

# The input ends when the connection breaks too. Jobs that still run get TERM, and KILL 5 s later.
end_jobs() {
    trap '' HUP
    # shellcheck disable=SC2016 # The other shell expands them.
    setsid sh -c 'kill -s TERM -- -$0 || exit
        for _ in 1 2 3 4 5; do sleep 1; kill -s 0 -- -$0 || exit; done
        kill -s KILL -- -$0' $$ </dev/null >/dev/null 2>&1 3>&- &
}
trap end_jobs EXIT
trap exit HUP PIPE
