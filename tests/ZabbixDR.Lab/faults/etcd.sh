# shellcheck shell=bash
# The cells of etcd. See common.sh.

PKI=/etc/etcd/pki

disk_full_prepare() {
    create_small_disk "$ETCD_DATA"
    systemctl stop etcd
    mount_small_disk "$ETCD_DATA"
    systemctl start etcd
}
disk_full_cause() { fill_disk 20; }
disk_full_activate() {
    fill_disk 0
    await has_run_out_of_space
}
disk_full_undo() { enlarge_disk; }
disk_full_clean() {
    etcdctl del /ballast
    systemctl stop etcd
    unmount_small_disk "$ETCD_DATA"
    systemctl start etcd
}

has_run_out_of_space() {
    head -c 500K /dev/zero | etcdctl --command-timeout=2s put /ballast || true
    has_logged 'no space left'
}

# Members log in to each other with their certificates. The file of the CA is read at the start.
login_refused_cause() {
    keep $PKI/ca.crt
    printf %s "$OTHER_CA" >$PKI/ca.crt
}
login_refused_activate() {
    restart etcd
    await_log 'unknown authority'
}
# The process that runs has read the wrong file.
login_refused_undo() { restore $PKI/ca.crt && restart etcd; }

# etcd reads its certificates for each new connection.
certificate_expired_cause() { etcd_certificates EXPIRING; }
certificate_expired_activate() {
    etcd_certificates EXPIRED
    restart etcd
    await_log 'expired|bad certificate'
}
certificate_expired_undo() { etcd_certificates VALID; }

etcd_certificates() {
    certificate "$1" $PKI/server etcd
    [ ! -e $PKI/peer.crt ] || certificate "$1" $PKI/peer etcd
}

# A member with a closed peer port still works as long as it can connect to the others.
port_closed_cause_on_etcd() { close_port 2380; }
port_closed_activate() {
    restart etcd
    await_log 'dial tcp.*:2380'
}
port_closed_undo_on_etcd() { open_ports; }

configuration_invalid_cause() {
    keep "$ETCD_FILE"
    sed -i -E 's/^(heartbeat-interval: |ETCD_HEARTBEAT_INTERVAL=).*/\1often/' "$ETCD_FILE"
}
configuration_invalid_activate() {
    restart etcd
    await_log 'heartbeat.interval'
}
configuration_invalid_undo() { restore "$ETCD_FILE"; }

program_missing_cause() { remove "$(command -v etcd)"; }
program_missing_activate() {
    restart etcd
    await_log 'No such file|203/EXEC'
}
program_missing_undo() { restore /usr/{,local/}bin/etcd; }

other_version_cause() { downgrade "$(command -v etcd)" /usr/bin/etcd; }
other_version_activate() {
    restart etcd
    await_log 'cannot be downgraded|invalid downgrade'
}
other_version_undo() { restore /usr/{,local/}bin/etcd; }

# The process goes on writing to the file that it has open.
data_damaged_cause() {
    mkdir "$STATE/wal"
    mv "$ETCD_DATA"/member/wal/*.wal "$STATE/wal"
}
data_damaged_activate() {
    restart etcd
    await_log 'already been bootstrapped'
}
# A member that was rebuilt has a WAL of its own.
data_damaged_undo() {
    compgen -G "$ETCD_DATA/member/wal/*.wal" || mv "$STATE"/wal/* "$ETCD_DATA/member/wal"
    rm -r "$STATE/wal"
}

# A member that is told to join an existing cluster fails to start, and systemd restarts it for ever.
data_wiped_prepare_on_etcd() {
    keep "$ETCD_FILE"
    sed -i -E '/^(initial-cluster-state|ETCD_INITIAL_CLUSTER_STATE)/s/new/existing/' "$ETCD_FILE"
    mkdir -p /run/systemd/system/etcd.service.d
    printf '[Service]\nRestart=always\nRestartSec=10\n' >/run/systemd/system/etcd.service.d/always.conf
    systemctl daemon-reload
}
data_wiped_activate_on_etcd() {
    systemctl kill --signal=KILL etcd
    rm -r "$ETCD_DATA/member"
    await_log 'cannot fetch cluster info'
}
# Only a restore brings the data back.
data_wiped_undo() { :; }
data_wiped_clean_on_etcd() {
    restore "$ETCD_FILE"
    rm /run/systemd/system/etcd.service.d/always.conf
    systemctl daemon-reload
}

process_stopped_cause() { systemctl -q disable etcd; }
process_stopped_activate() { systemctl stop etcd; }
process_stopped_undo() { systemctl -q enable etcd && start etcd; }

process_hung_activate() { signal_main etcd STOP; }
process_hung_undo() { signal_main etcd CONT || true; }
