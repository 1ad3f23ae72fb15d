# shellcheck shell=dash
# Functions for a script that runs a temporary PostgreSQL server. They keep its process id in the variable server.

# Starts the server in the background. Takes its owner, its data directory and its command. Only root needs to name the
# owner, because root must not follow a link of that user.
start_server() {
    server_owner=$1 server_data=$2
    shift 2
    earlier_server=$(server_status)
    "$@" &
    server=$!
}

# Prints the process id, the start time and the status from postmaster.pid (src/include/utils/pidfile.h).
server_status() {
    ${server_owner:+as_user "$server_owner"} sed -n '1p; 3p; 8p' "$server_data/postmaster.pid" 2>/dev/null || :
}

is_server_running() { kill -0 "$server" 2>/dev/null; }

# A connection attempt would write an error to the server's log. A server that has crashed leaves its status behind.
is_server_ready() {
    case $(server_status) in
    "$earlier_server") return 1 ;;
    *ready*) return 0 ;;
    *) return 1 ;;
    esac
}

# Waits until the server accepts connections, and fails if it ends. Takes an optional function, which gets the number of
# each unsuccessful attempt, twice a second. The wait fails if that function does.
await_server() {
    local attempts=0
    until is_server_ready; do
        attempts=$((attempts + 1))
        { is_server_running && "${1:-true}" "$attempts"; } || return 1
        sleep 0.5
    done
}
