# shellcheck shell=bash
# The cells of the Zabbix server. See common.sh.

SETTINGS=/etc/zabbix/zabbix_server.conf
SERVER=/usr/sbin/zabbix_server

login_refused_cause_on_servers() { keep_password zabbix; }
login_refused_cause_on_primary() { set_password zabbix other; }
login_refused_activate_on_primary() {
    end_sessions zabbix
    await_log 'password authentication failed'
}
login_refused_undo_on_primary() { restore_password zabbix; }

certificate_expired_cause() {
    keep $SETTINGS
    certificate EXPIRING /etc/zabbix/server zabbix
    printf '%s\n' TLSCAFile=/usr/local/share/ca-certificates/zabbixdr-lab.crt TLSCertFile=/etc/zabbix/server.crt \
        TLSKeyFile=/etc/zabbix/server.key >>$SETTINGS
}
certificate_expired_undo() { restore $SETTINGS && rm /etc/zabbix/server.{crt,key}; }

port_closed_activate() { close_port 10051; }
port_closed_undo() { open_ports; }

configuration_invalid_cause() {
    keep $SETTINGS
    sed -i 's/^StartPollers=.*/StartPollers=many/' $SETTINGS
}
configuration_invalid_activate() {
    restart zabbix-server
    await_log StartPollers
}
configuration_invalid_undo() { restore $SETTINGS; }

cache_too_small_activate_on_zabbix() {
    keep $SETTINGS
    sed -i 's/^CacheSize=.*/CacheSize=128K/' $SETTINGS
    grep -q ^CacheSize= $SETTINGS || echo CacheSize=128K >>$SETTINGS
    restart zabbix-server
}
cache_too_small_activate() { await_log 'please increase'; }
cache_too_small_undo_on_zabbix() { restore $SETTINGS; }

program_missing_cause() { remove $SERVER; }
program_missing_activate() {
    restart zabbix-server
    await_log '203/EXEC'
}
program_missing_undo() { restore $SERVER; }

other_version_cause() { downgrade $SERVER $SERVER; }
other_version_activate() {
    restart zabbix-server
    await_log 'does not match.*database|database version'
}
other_version_undo() { restore $SERVER; }

process_stopped_cause_on_zabbix() { systemctl -q disable zabbix-server; }
process_stopped_activate_on_zabbix() { systemctl stop zabbix-server; }
process_stopped_undo_on_zabbix() { systemctl -q enable zabbix-server && start zabbix-server; }

process_hung_activate() { signal_all zabbix-server STOP; }
process_hung_undo() { signal_all zabbix-server CONT || true; }
