# shellcheck shell=dash
# Prints what stops the PgBouncer $1 with the configuration $2. The further arguments after $3 are the names of its
# settings. It refuses an unknown one, and its program contains all names that it knows.
# The first line is about the auth_file $3, and is "-" if that can be read or is not set.
program=$1 file=$2
if [ -z "$3" ] || [ -r "$3" ]; then echo -; else echo "auth_file $3 does not exist, or $(id -un) may not read it"; fi
shift 3
grep -qsF listen_port -- "$program" || exit 0
for name; do
    grep -qF -e "$name" -- "$program" || echo "$file has the unknown parameter $name"
done
