# shellcheck shell=dash
# Starts a process group with a shell that reads standard input, and a second one that reads the first one's descriptor
# 5. It first says that it is ready: until then, sudo might take the input for a password.
for program in awk base64 setsid; do command -v $program >/dev/null || exit 127; done
read -r _ _ _ _ group _ </proc/$$/stat
echo ready
# shellcheck disable=SC2016 # The group's leader expands it.
shells='exec 4>&1; sh -s $$ 5>&1 >&4 4>&- | sh -s 4>&-'
[ "$group" = $$ ] || exec setsid sh -c "$shells"
eval "$shells"
