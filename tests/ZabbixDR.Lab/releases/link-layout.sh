#!/bin/sh
# Runs in a root tree that has got other packages than Debian's. Where these have the layout of Zabbix's own packages,
# links lead from the paths of Debian's.
set -eu
systemctl --quiet disable zabbix-server zabbix-agent
install -d -o zabbix -g zabbix /var/log/zabbix-server

# Zabbix has one file for the schema and the data.
sql=/usr/share/zabbix-server-pgsql
for whole in /usr/share/zabbix-sql-scripts /usr/share/zabbix/sql-scripts; do
    [ -f $whole/postgresql/server.sql.gz ] || continue
    mkdir -p $sql
    ln -sf $whole/postgresql/server.sql.gz $sql/schema.sql.gz
    gzip </dev/null | tee $sql/images.sql.gz >$sql/data.sql.gz
done

# The frontend is in the folder ui since Zabbix 7.2.
cd /usr/share/zabbix
if [ -d ui ]; then
    for entry in ui/*; do
        rm -rf "${entry#ui/}"
        ln -s "$entry" .
    done
fi
if [ -d /etc/zabbix/web ]; then ln -sf ../zabbix.conf.php /etc/zabbix/web/; fi
