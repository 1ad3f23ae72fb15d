#!/bin/sh
# Saves a snapshot, and keeps those of a week.
set -eu
cd /var/lib/etcd/backup
ETCDCTL_USER='root:{{etcdRootPassword}}' /usr/local/bin/etcdctl snapshot save \
    "etcd-snapshot-$(date +%Y%m%d_%H%M%S).db" --endpoints='https://{{address}}:2379' --dial-timeout=20s \
    --cacert=/etc/etcd/pki/ca.crt --cert=/etc/etcd/pki/server.crt --key=/etc/etcd/pki/server.key
find . -name 'etcd-snapshot-*.db' -mtime +7 -delete
