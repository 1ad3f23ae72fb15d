# shellcheck shell=dash
# Runs a command, and gives it each message of the input only when all of it has arrived. A line with its length in
# bytes precedes each message. The loop runs in the background, so that this script ends as soon as the command does.
exec 3<&0
{
    while read -r length; do
        dd bs="$length" count=1 iflag=fullblock status=none || exit
    done <&3 2>/dev/null &
} | "$@"
