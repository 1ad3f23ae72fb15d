# shellcheck shell=dash
# Takes back what startup files, PAM and sudo have set, as far as it could end a command or change its output. Other
# variables stay: a proxy, a library path or a repository's key may be needed.
set +euvxfC
# bash hands its options and exported functions on to each further bash.
# shellcheck disable=SC2046,SC3028,SC3044,SC3045
[ -z "$BASH_VERSION" ] || { export -n SHELLOPTS BASHOPTS; unset -f $(compgen -A function); }
# TMOUT also limits `read` in a script. It is read-only in the login shell alone.
unset TMOUT BASH_ENV CDPATH POSIXLY_CORRECT LANGUAGE GREP_OPTIONS TAR_OPTIONS GZIP QUOTING_STYLE TIME_STYLE
unset BLOCKSIZE BLOCK_SIZE DF_BLOCK_SIZE DU_BLOCK_SIZE COLUMNS PS_PERSONALITY SYSTEMD_COLORS PYTHONINSPECT PERL_UNICODE
# libpq sends these after the options of a connection, so they would win.
unset PGTZ PGDATESTYLE PGCLIENTENCODING PGHOSTADDR PGTARGETSESSIONATTRS PG_COLOR
# These would choose another role, or hide backups.
unset PGUSER PGSERVICE PGBACKREST_TYPE PGBACKREST_SET PGBACKREST_FILTER
# etcdctl refuses an option that is set by a variable too.
unset ETCDCTL_API ETCDCTL_ENDPOINTS ETCDCTL_USER ETCDCTL_PASSWORD ETCDCTL_CACERT ETCDCTL_CERT ETCDCTL_KEY
unset ETCDCTL_WRITE_OUT
export LC_ALL=C TZ=UTC
umask 022
