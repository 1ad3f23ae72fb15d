# shellcheck shell=dash
# Prints what stops the PgBouncer $1 with the configuration $2 and the auth_file $3, which may be empty. The further
# arguments are the names of its settings. It refuses an unknown one, and its program contains all names that it knows.
program=$1 file=$2
[ -z "$3" ] || [ -r "$3" ] || echo "auth_file $3 does not exist, or $(id -un) may not read it"
shift 3
grep -qsF listen_port -- "$program" || exit 0
for name; do
    grep -qF -e "$name" -- "$program" || echo "$file has the unknown parameter $name"
done
