# shellcheck shell=dash
# Functions for the directories of copies of the database. A copy in use has a running unit, also with -Keep.
# Another drill has its directory before its unit runs, and its operator reads what it said after it has ended.
is_old() { [ -d "$1" ] && [ -z "$(find "$1" -maxdepth 1 -mmin -1)" ]; }
is_over() { case $(systemctl show --property=ActiveState --value -- "$1.service") in inactive|failed) return 0 ;; *) return 1 ;; esac; }
is_dead() { is_old "$1" && is_over "zabbixdr-${1##*/zabbixdr-drill-}-drill"; }
size_of() { du -sx --block-size=1 -- "$1" 2>/dev/null | cut -f 1; }
