#!/bin/sh
# Packs those configuration folders that this host has into a plain tar archive.
set -eu
cd /var/backups/zabbix-config
now=$(date +%Y%m%d_%H%M%S)
case $(uname -n) in
    etcd-*) set -- etcd /etc/etcd ;;
    pg-*) set -- patroni /etc/patroni /etc/pgbackrest ;;
    *) set -- zabbix-server /etc/zabbix /usr/lib/zabbix/alertscripts /usr/lib/zabbix/externalscripts ;;
esac
part=$now/$1
shift
mkdir -p "$part"
rsync -a --relative "$@" "$part/"
tar -czf "zabbix-config-$now.tar.gz" --remove-files "$now"
find . -name 'zabbix-config-*.tar.gz' -mtime +30 -delete
