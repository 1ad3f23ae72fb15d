# shellcheck shell=dash
# Prints what stops the PgBouncer $1 with the configuration $2 and the auth_file $3, which may be empty. The further
# arguments are the names of its settings. It refuses an unknown one, and its program contains all names that it knows.
program=$1
for file in "$2" "$3"; do
    [ -z "$file" ] || [ -r "$file" ] || echo "$file does not exist, or $(id -un) may not read it"
done
file=$2
shift 3
grep -qsF listen_port -- "$program" || exit 0
for name; do
    grep -qF -e "$name" -- "$program" || echo "$file has the unknown parameter $name"
done
