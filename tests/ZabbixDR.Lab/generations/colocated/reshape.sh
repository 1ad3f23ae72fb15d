#!/bin/bash
# What the colocated cluster installs differently from the packages. It runs inside the tree.
set -euo pipefail
cd "$(dirname "$0")/.."

# etcd is two programs of its release archive, with a unit of the administrator. Only the lab finds etcdutl.
systemctl --quiet disable etcd pgbouncer keepalived
mkdir -p opt/lab/bin
mv usr/bin/etcd usr/bin/etcdctl usr/local/bin
mv usr/bin/etcdutl opt/lab/bin
rm -r etc/default/etcd etc/init.d/etcd usr/lib/systemd/system/etcd.service var/lib/etcd

echo 'en_US.UTF-8 UTF-8' >etc/locale.gen
locale-gen

# These hosts apply /etc/sysctl.d at boot.
rm etc/systemd/system/systemd-sysctl.service
