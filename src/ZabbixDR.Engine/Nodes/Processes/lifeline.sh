# shellcheck shell=dash
# Runs a command until it ends or standard input closes.
# In bash, TMOUT would end the `read` below as if the input had closed.
unset TMOUT
command -v "$1" >/dev/null || { echo "$1: not found" >&2; exit 127; }
exec 3<&0 </dev/null
# The watcher is a child of init, not of the command. It waits with the shell's builtin `read`: no extra process. It
# keeps only the input open, so that the channel closes with the command.
( (trap '' HUP INT TERM
# shellcheck disable=SC2034 # Only the end of the input counts.
while read -r line; do :; done
exec </dev/null
# sshd also closes the input after the command has ended and was reaped (session.c, session_exit_message). Then the
# watcher does nothing, and what the command left running on purpose stays.
[ -e /proc/$$ ] || exit
# TERM goes to the command's process group, since a shell does not pass it on to its children. KILL follows 5 s later.
# `kill -s`: dash takes the -- in `kill -TERM --` for a number. The number of a group is not reused while the group has
# a member.
kill -s TERM -- -$$ || kill -s TERM $$
# shellcheck disable=SC2034 # It only counts.
for second in 1 2 3 4 5; do sleep 1; kill -s 0 -- -$$ || exit; done
kill -s KILL -- -$$) <&3 >/dev/null 2>&1 &)
exec 3<&-
# If the command leads its process group already (due to sshd or sudo's use_pty), the watcher is in the same group and
# is killed last. Otherwise setsid (util-linux) creates the group, without a fork. The shell becomes the command (exec):
# no extra process waits, and the channel ends with the command.
# shellcheck disable=SC2034 # The names say what the fields are.
read -r pid name state parent group rest </proc/$$/stat
[ "$group" = $$ ] || exec setsid "$@"
exec "$@"
