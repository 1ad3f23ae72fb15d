#!/bin/sh
# Starts pgBackRest's TLS server on a host, from a unit of the administrator. Its configuration is the standard input.
set -eu
cat >/etc/pgbackrest/pgbackrest.conf
rm -f /etc/pgbackrest.conf /etc/cron.d/pgbackrest-*
chown -R postgres: /etc/pgbackrest /etc/ssl/certs/pg_ha
chmod 0640 /etc/pgbackrest/pgbackrest.conf
cat >/etc/systemd/system/pgbackrest.service <<UNIT
[Service]
User=postgres
ExecStart=/usr/bin/pgbackrest server

[Install]
WantedBy=multi-user.target
UNIT
systemctl --quiet enable pgbackrest
systemctl restart pgbackrest
runuser -u postgres -- pgbackrest --log-level-console=warn --tls-server-address=127.0.0.1 server-ping
