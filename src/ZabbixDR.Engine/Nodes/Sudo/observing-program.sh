#!/bin/sh
# Answers what the Get- and Test- commands of ZabbixDR ask as another user of this node. It changes nothing.
# New-DrSudoRule wrote it. It must belong to root, mode 0755.
# It takes one argument: a question and its fields, divided by slashes. The sudo rules name the same questions.
# sudo compares arguments joined by blanks. An argument without blanks can be read in one way only.
PATH=/usr/sbin:/usr/bin:/sbin:/bin
LC_ALL=C
export PATH LC_ALL
cd / || exit 1

refuse() {
    echo "$0: this question is unknown here. Install the program that New-DrSudoRule writes now." >&2
    exit 127
}

# The command gets nothing of the caller's environment. An ssh that it starts asks nobody for a password.
answer() {
    exec env -i PATH="$PATH" LC_ALL=C TZ=UTC SSH_ASKPASS_REQUIRE=force SSH_ASKPASS=/bin/false "$@"
}

[ $# = 1 ] || refuse
case $1 in
*[!A-Za-z0-9._/-]*) refuse ;;
esac
question=$1
IFS=/
set -f
# shellcheck disable=SC2086 # It is to be divided.
set -- $1
unset IFS

case $question in
@questions@) answer true ;;
*) refuse ;;
esac
