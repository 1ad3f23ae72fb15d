# shellcheck shell=dash
# Builds SELinux's policy from its store. A reload keeps the running values of booleans, so they are set too.
set -eu
command -v selinuxenabled >/dev/null || exit 0
selinuxenabled || exit 0
restorecon -RF "$1"
semodule --build
grep -hsE '^[A-Za-z0-9_]+=(0|1|true|false)$' "$1"/*/active/booleans.local | xargs --no-run-if-empty setsebool
