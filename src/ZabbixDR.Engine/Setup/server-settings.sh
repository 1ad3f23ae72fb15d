# shellcheck shell=dash
# Prints the directory of programs of the PostgreSQL server that runs in the data directory $1, and then the settings
# that the other arguments name, one on each line. It needs no login. The server's own arguments may name another
# configuration file, as on Debian.
set -e
cd "$1"
shift
read -r pid <postmaster.pid
program=$(readlink "/proc/$pid/exe")
echo "${program%/*}"
for name; do
    tail -z -n +2 "/proc/$pid/cmdline" | grep -z . | PGDATA=$PWD xargs -0 "${program%/*}/postgres" -C "$name"
done
