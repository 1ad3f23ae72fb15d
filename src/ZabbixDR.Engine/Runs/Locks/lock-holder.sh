# shellcheck shell=dash
# Tells who holds the lock: the command, its user and a process. The kernel lists a lock beside the descriptor that it was
# taken with (proc_pid_fdinfo(5)). Among the arguments of a guard of the module stand the folder, its patience, the user,
# what it checks and the command, in this order.
holder() {
    find /proc/[0-9]*/fd -lname "$0/flock" 2>/dev/null | while IFS=/ read -r _ _ process _ descriptor; do
        if grep -qs '^lock:' "/proc/$process/fdinfo/$descriptor"; then
            tr '\n\0' ' \n' <"/proc/$process/cmdline" | awk -v folder="$0" -v process="$process, of $(stat -c %U "/proc/$process")" '
                { all = all " " $0 }
                at { at++ }
                at == 3 { user = $0 }
                at > 4 { command = command " " $0 }
                !at && $0 == folder { at = 1 }
                END { print substr(at > 4 ? command " as " user : all, 2, 300) " (process " process ")" }'
        fi
    done 2>/dev/null | head -n 1
}
