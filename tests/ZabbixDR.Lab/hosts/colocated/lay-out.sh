#!/bin/sh
# Gives a database host the links of a cluster that Pigsty has built. Called as: lay-out.sh MEMBER VERSION
# It runs on the host after its first boot: in the layer of a host that is off, an absolute link leads out of the host.
set -eu
cluster=zabbix-cluster-$2

# Debian's layout, which the files of all generations have made. initdb needs an empty data directory.
rm -r /pg/data/* "/etc/postgresql/${2:?}" "/var/lib/postgresql/${2:?}"

mkdir /data
install -d -o postgres -g postgres -m 0700 /data/postgres /data/backups "/data/backups/$cluster"
mv /pg "/data/postgres/$cluster"
ln -s "/data/postgres/$cluster" /pg
ln -s "/data/backups/$cluster" /pg/backup
ln -s "/usr/lib/postgresql/$2" /usr/pgsql
mv /etc/patroni/config.yml "/pg/conf/$1.yml"
ln -s "/pg/conf/$1.yml" /etc/patroni/config.yml

# An administrator deletes this file when the disk is full.
truncate -s 64M /pg/filler
chown -h postgres:postgres /pg/filler /pg/backup
