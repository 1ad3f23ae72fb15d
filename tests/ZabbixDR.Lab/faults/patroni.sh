# shellcheck shell=bash
# The cells of Patroni. See common.sh.

login_refused_cause() {
    keep "$PATRONI_FILE"
    sed -i 's/^  password: .*/  password: other/' "$PATRONI_FILE"
}
login_refused_activate() {
    restart patroni
    await_log 'authentication failed|waiting on etcd'
}
login_refused_undo() { restore "$PATRONI_FILE"; }

# The client certificate for etcd.
certificate_expired_cause() {
    keep /etc/patroni/pki/client.crt
    keep /etc/patroni/pki/client.key
    certificate EXPIRING_CLIENT /etc/patroni/pki/client postgres
}
certificate_expired_activate() {
    certificate EXPIRED_CLIENT /etc/patroni/pki/client postgres
    restart patroni
    await_log 'certificate.expired|bad.certificate|Failed to get list of machines'
}
certificate_expired_undo() { restore /etc/patroni/pki/client.{crt,key}; }

rest_certificate_prepare_on_servers() {
    keep "$PATRONI_FILE"
    sed -i 's|^restapi:|&\n  certfile: /etc/patroni/pki/rest.crt\n  keyfile: /etc/patroni/pki/rest.key|' "$PATRONI_FILE"
    sed -i 's|^restapi:|&\n  cafile: /etc/patroni/pki/ca.crt|' "$PATRONI_FILE"
    load_rest_certificate VALID
}
rest_certificate_cause() { load_rest_certificate EXPIRING; }
rest_certificate_activate() { load_rest_certificate EXPIRED; }
rest_certificate_undo() { load_rest_certificate VALID; }
rest_certificate_clean_on_servers() {
    restore "$PATRONI_FILE"
    signal_main patroni HUP
    await curl -sf -m 3 http://127.0.0.1:8008/patroni
    rm /etc/patroni/pki/rest.{crt,key}
}

load_rest_certificate() {
    certificate "$1" /etc/patroni/pki/rest postgres
    signal_main patroni HUP
    await serves_rest_certificate
}

serves_rest_certificate() {
    curl -sk -m 3 -o /dev/null -w '%{certs}' https://127.0.0.1:8008/patroni |
        grep -F "$(tail -n 3 /etc/patroni/pki/rest.crt | head -n 1)" >/dev/null
}

# No connection to the REST API lasts. On the standby, nothing needs the port until a switchover.
port_closed_cause() { close_port 8008; }
port_closed_activate_on_primary() { close_port 8008; }
port_closed_undo_on_servers() { open_ports; }

configuration_invalid_cause() {
    keep "$PATRONI_FILE"
    printf '\tloop_wait: 5\n' >>"$PATRONI_FILE"
}
configuration_invalid_activate() {
    restart patroni
    await_log ScannerError
}
configuration_invalid_undo() { restore "$PATRONI_FILE"; }

program_missing_cause() { remove /usr/bin/patroni; }
program_missing_activate() {
    restart patroni
    await_log '203/EXEC'
}
program_missing_undo() { restore /usr/bin/patroni; }

# Patroni's data is its keys in etcd. This one has the system identifier of the database.
data_damaged_activate_on_etcd() {
    [ "$HOST" = etcd-1 ] || return 0
    etcdctl get --print-value-only /service/zabbix-cluster/initialize >"$STATE/initialize"
    etcdctl put /service/zabbix-cluster/initialize 7000000000000000001
}
data_damaged_activate() { await_log 'system ID mismatch'; }
data_damaged_undo_on_etcd() {
    [ "$HOST" != etcd-1 ] || etcdctl put /service/zabbix-cluster/initialize "$(<"$STATE/initialize")"
}

process_stopped_cause() { systemctl -q disable patroni; }
process_stopped_activate() { systemctl stop patroni; }
process_stopped_undo() { systemctl -q enable patroni && start patroni; }

process_hung_activate() { signal_main patroni STOP; }
process_hung_undo() { signal_main patroni CONT || true; }
