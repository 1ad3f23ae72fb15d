#!/bin/sh
# Does what Debian's packages do when they are installed; called as: install-debian.sh VERSION
set -eu
mv /etc/postgresql-common/createcluster.conf.ucf-dist /etc/postgresql-common/createcluster.conf
LC_ALL=C.UTF-8 pg_createcluster "$1" main
systemctl daemon-reload
systemctl --quiet enable --now postgresql

cat >/etc/pgbackrest.conf <<'EXAMPLE'
[global]
repo1-path=/var/lib/pgbackrest
#repo1-retention-full=2
#repo1-cipher-pass=...
#repo1-cipher-type=aes-256-cbc

#[main]
#pg1-path=/var/lib/postgresql/13/main
EXAMPLE
chown postgres:postgres /etc/pgbackrest.conf
chmod 640 /etc/pgbackrest.conf
