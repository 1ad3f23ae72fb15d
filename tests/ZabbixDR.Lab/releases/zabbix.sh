#!/bin/sh
# Changes the major version of Zabbix on a host with Debian 13. Tests call it through ZabbixReleases.
#
# By hand, first copy the packages (lab test fetches them) and this script to each host:
#   tar -c -C /var/lib/zabbixdr-lab/tools zabbix-releases -C "$PWD/tests/ZabbixDR.Lab/releases" zabbix.sh |
#       lab exec HOST -- tar -x -C /var/tmp
# Then: lab exec HOST -- sh /var/tmp/zabbix.sh COMMAND
#   install 6.0|7.0        installs the package, and neither starts nor stops Zabbix
#   unpack 6.0|7.0 FOLDER  unpacks it; the program is FOLDER/usr/sbin/zabbix_server
#   stop                   stops Zabbix
#   database               on the primary: replaces the database zabbix with a new one of 6.0
#   start                  starts Zabbix, and waits until it is active or a standby
# A single server becomes a Zabbix 6.0 with: stop, install 6.0, database, start. On a cluster, run each of these on
# all of its hosts before the next.
set -eu
cd /
packages=/var/tmp/zabbix-releases
settings=/etc/zabbix/zabbix_server.conf

sql() { runuser -u postgres -- psql -qAt -v ON_ERROR_STOP=1 "$@"; }

install_release() {
    export DEBIAN_FRONTEND=noninteractive UCF_FORCE_CONFFOLD=1
    if [ "$1" = 6.0 ]; then
        dpkg --install "$packages"/libraries/*/*.deb
        # Zabbix 6.0.14 accepts PostgreSQL up to 15.
        grep -q '^AllowUnsupportedDBVersions=1' $settings || echo AllowUnsupportedDBVersions=1 >>$settings
    fi
    # Debian's package would start the server, and with it the upgrade.
    printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d
    chmod +x /usr/sbin/policy-rc.d
    dpkg --force-confold --install "$packages/$1"/*.deb
    rm /usr/sbin/policy-rc.d
    systemctl daemon-reload
}

create_database() {
    schema=$(sql -c "SELECT schemaname FROM pg_tables WHERE tablename = 'dbversion'" zabbix)
    sql -c 'DROP DATABASE zabbix WITH (FORCE)' -c 'CREATE DATABASE zabbix OWNER zabbix' postgres
    sql -c "CREATE SCHEMA IF NOT EXISTS $schema AUTHORIZATION zabbix" zabbix
    for part in schema images data; do
        dpkg-deb --fsys-tarfile "$packages"/6.0/*.deb | tar -xO "./usr/share/zabbix-server-pgsql/$part.sql.gz" | zcat
    done | sql -c "SET ROLE zabbix; SET search_path = $schema; SET synchronous_commit = off" -f - zabbix >/dev/null
    sql -c "UPDATE $schema.config SET ha_failover_delay = '10s'" zabbix
}

start_server() {
    systemctl start zabbix-server
    for _ in $(seq 600); do
        if pgrep -f '^[^ ]*zabbix_server: history syncer' >/dev/null; then return; fi
        if zabbix_server -R ha_status 2>&1 | grep -q 'only in active mode'; then return; fi
        sleep 0.2
    done
    tail "$(sed -n 's/^LogFile=//p' $settings)" >&2
    return 1
}

case $1 in
    install) install_release "$2" ;;
    unpack) mkdir -p "$3" && dpkg -x "$packages/$2"/*.deb "$3" ;;
    stop) systemctl stop zabbix-server ;;
    database) create_database ;;
    start) start_server ;;
    *) echo "unknown command: $1" >&2 && exit 2 ;;
esac
