# shellcheck shell=bash
# The cells of PgBouncer. See common.sh.

SETTINGS=/etc/pgbouncer/pgbouncer.ini
USERS=/etc/pgbouncer/userlist.txt

login_refused_cause() {
    keep $USERS
    echo '"zabbix" "other"' >$USERS
}
login_refused_activate() {
    restart pgbouncer
    await_log 'authentication failed'
}
login_refused_undo() { restore $USERS && signal_main pgbouncer HUP; }

# libpq verifies the certificate of a server if this file exists.
certificate_expired_prepare_on_zabbix() {
    install -D -m 644 /usr/local/share/ca-certificates/zabbixdr-lab.crt ~zabbix/.postgresql/root.crt
}
certificate_expired_prepare() {
    keep $SETTINGS
    printf '%s\n' 'client_tls_sslmode = require' 'client_tls_cert_file = /etc/pgbouncer/server.crt' \
        'client_tls_key_file = /etc/pgbouncer/server.key' >>$SETTINGS
    load_certificate VALID
}
certificate_expired_cause() { load_certificate EXPIRING; }
certificate_expired_activate() {
    certificate EXPIRED /etc/pgbouncer/server pgbouncer
    restart pgbouncer
    await_log 'certificate expired|SSL required'
}
certificate_expired_undo() { load_certificate VALID; }
certificate_expired_clean_on_zabbix() { rm -r ~zabbix/.postgresql; }
certificate_expired_clean() {
    restore $SETTINGS
    signal_main pgbouncer HUP
}

load_certificate() {
    certificate "$1" /etc/pgbouncer/server pgbouncer
    signal_main pgbouncer HUP
}

port_closed_cause() { close_port 6432; }
port_closed_activate() { restart pgbouncer; }
port_closed_undo() { open_ports; }

configuration_invalid_cause() {
    keep $SETTINGS
    sed -i 's/^pool_mode = .*/pool_mode = sometimes/' $SETTINGS
}
# As on a busy host, journald reads the messages only when the process is gone, and so cannot tell their unit.
configuration_invalid_activate() {
    systemctl stop pgbouncer
    signal_main systemd-journald STOP
    systemctl start pgbouncer || true
    signal_main systemd-journald CONT
    await journalctl -q -t pgbouncer --since "$(<"$STATE/since")" --grep 'cannot load config'
}
configuration_invalid_undo() { restore $SETTINGS; }

program_missing_cause() { remove /usr/sbin/pgbouncer; }
program_missing_activate() {
    restart pgbouncer
    await_log '203/EXEC'
}
program_missing_undo() { restore /usr/sbin/pgbouncer; }

process_stopped_cause() { systemctl -q disable pgbouncer; }
process_stopped_activate() { systemctl stop pgbouncer; }
process_stopped_undo() { systemctl -q enable pgbouncer && start pgbouncer; }

process_hung_activate() { signal_main pgbouncer STOP; }
process_hung_undo() { signal_main pgbouncer CONT || true; }
