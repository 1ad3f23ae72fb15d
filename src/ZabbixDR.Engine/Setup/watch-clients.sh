# shellcheck shell=sh
# Prints the addresses that connect to the TCP port $1 within six seconds. HAProxy checks a server every two seconds by
# default. It ends each check with a reset, which leaves no socket in TIME-WAIT, so this has to ask again and again.
PATH=$PATH:/usr/sbin:/sbin
# shellcheck disable=SC2016 # The inner shell expands it.
timeout 6 sh -c 'while ss -Htn state connected "sport = :$1"; do :; done' sh "$1" |
    sed 's/ *$//; s/.* //; s/:[0-9]*$//; s/[][]//g; s/^::ffff://' | sort -u
