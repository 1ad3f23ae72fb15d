#!/bin/bash
# What the reference deployment installs differently from the packages. It runs inside the tree, before rocky9's script.
set -euo pipefail
cd "$(dirname "$0")/.."

# Zabbix's script for TimescaleDB is only in Debian's source package.
source=$(mktemp -d)
sed 's/^deb /deb-src /' etc/apt/sources.list >etc/apt/sources.list.d/sources.list
apt-get -q update
(cd "$source" && apt-get -q source --download-only zabbix)
tar --extract --to-stdout --wildcards --occurrence --file "$source"/zabbix_*.orig.tar.* \
    '*/database/postgresql/timescaledb/schema.sql' >usr/share/zabbix-server-pgsql/timescaledb.sql
rm -r "$source" etc/apt/sources.list.d/sources.list

# etcd is two programs of its release archive. Only the lab's own commands find etcdutl.
mkdir -p opt/lab/bin
mv usr/bin/etcd usr/bin/etcdctl usr/local/bin
mv usr/bin/etcdutl opt/lab/bin
systemctl --quiet disable etcd pgbouncer
rm -r etc/init.d/{etcd,pgbouncer} var/lib/etcd etc/pgbouncer/*
usermod --shell /sbin/nologin --home /home/etcd etcd

# PGDG's package runs PgBouncer as a user of its own.
useradd --system pgbouncer
sed -i 's/^User=.*/User=pgbouncer/' usr/lib/systemd/system/pgbouncer.service

# A login as hardening baselines leave it. rocky9's script adds bash as sh, and a .bashrc that prints. sudo sets TMOUT
# and the umask again.
echo 'Authorized use only. All activity is logged.' >etc/issue.net
echo 'Banner /etc/issue.net' >etc/ssh/sshd_config.d/banner.conf
sed -i '1i [[ $- == *i* ]] || declare -rx TMOUT=3; umask 077' etc/bash.bashrc
echo 'TMOUT=3' >>etc/environment
install -m 0440 /dev/null etc/sudoers.d/hardening
printf '%s\n' 'Defaults umask=0077' 'Defaults env_file=/etc/environment' >etc/sudoers.d/hardening
