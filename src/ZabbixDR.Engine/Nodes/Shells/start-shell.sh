# shellcheck shell=dash
# Becomes a shell that reads standard input, as the leader of a process group. It first says that it is ready: until
# then, sudo might take the input for a password.
for program in base64 grep setsid; do command -v $program >/dev/null || exit 127; done
read -r _ _ _ _ group _ </proc/$$/stat
echo ready
[ "$group" = $$ ] || exec setsid sh -s
exec sh -s
