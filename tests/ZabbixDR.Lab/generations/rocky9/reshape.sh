#!/bin/bash
# Gives a root tree of Debian 13 the shape of Rocky Linux 9 with the packages of PGDG and Zabbix: their paths, users,
# units and settings, and EL 9's versions of the tools that the module calls. It runs inside the tree, and every path is
# relative to that, so that it does no harm elsewhere.
set -euo pipefail
cd "$(dirname "$0")/.."
files=$(dirname "$0")/root
debs=$(mktemp -d)

# --- From other releases: Patroni 4.1, as PGDG's unit is Type=notify and 4.0 never says READY=1; and Debian 11's tools,
# nearly EL 9's versions (coreutils 8.32, grep 3.6, tar 1.34, sudo 1.9.5p2, Python 3.9), with the libraries they need.
tools=(bash coreutils findutils gawk grep mount sed sudo tar util-linux openssh-{client,server,sftp-server}
    python3.9{,-minimal} libpython3.9-{minimal,stdlib}
    libffi7 libmpdec3 libmpfr6 libnsl2 libpcre3 libsigsegv2 libssl1.1)
archive=$(awk '/^deb / { print $2; exit }' etc/apt/sources.list)
printf "deb $archive %s main\n" bullseye forky >etc/apt/sources.list.d/others.list
apt-get -q update
(cd "$debs" && apt-get -q download patroni/forky "${tools[@]/%//bullseye}")
dpkg --install "$debs"/patroni_*.deb
rm "$debs"/patroni_*.deb

# --- PostgreSQL: its programs find their other folders from their own place, so what is below usr/ moves as it is.
mkdir -p usr/pgsql-17/{lib,share}
mv usr/lib/postgresql usr/pgsql-17/lib/
mv usr/share/postgresql usr/pgsql-17/share/
ln -s lib/postgresql/17/bin usr/pgsql-17/bin
# No wrappers in usr/bin, but what PGDG's alternatives bring: no pg_isready, pg_ctl, pg_controldata or pg_waldump.
find usr/bin -lname '*pg_wrapper' -delete
rm usr/bin/pg_*cluster* usr/bin/pg_{buildext,config,conftool,createconfig_patroni,virtualenv}
for program in psql {cluster,create,drop,reindex,vacuum}db {create,drop}user \
    pg_{basebackup,combinebackup,createsubscriber,dump,dumpall,restore,walsummary}; do
    ln -s "/usr/pgsql-17/bin/$program" "usr/bin/$program"
done

# --- Users: postgres has 26, which is tape's on Debian.
groupmod --gid 9926 tape
groupmod --gid 26 postgres
usermod --uid 26 --home /var/lib/pgsql postgres
usermod --home /var/lib/zabbix zabbix

# --- What only Debian's packages have goes, and what the others have comes.
rm -r etc/debian_version etc/default/etcd etc/patroni/* etc/postgresql{,-common} \
    etc/zabbix/{alert.d,zabbix_server.conf.d} usr/lib/systemd/system/{patroni@,postgresql,postgresql@}.service \
    usr/lib/systemd/system-generators/postgresql-generator usr/lib/tmpfiles.d/postgresql-common.conf \
    usr/share/postgresql-common var/{lib,log}/postgresql var/log/zabbix-server
cp --recursive "$files"/. .
# An etcd that no package installed has no unit either.
[ -e usr/bin/etcd ] || rm usr/lib/systemd/system/etcd.service
ln -s rocky-release etc/redhat-release
ln -sf bash usr/bin/sh
mkdir -p etc/etcd etc/zabbix/zabbix_server.d usr/lib/zabbix/{alert,external}scripts
install --directory --owner=zabbix --group=zabbix var/{lib,log}/zabbix
chown -R postgres:postgres var/lib/pgsql var/{lib,log,spool}/pgbackrest
chmod 700 var/lib/pgsql

# --- The older tools, last: they replace those that work here. Patroni keeps its Python: it has one of its own there.
grep -lIs '^#!.*python3$' usr/bin/* usr/sbin/* | xargs sed -i '1s/python3$/python3.13/'
for deb in "$debs"/*.deb; do dpkg-deb --extract "$deb" "$debs/files"; done
for folder in bin lib sbin; do cp -a "$debs/files/$folder"/. "$debs/files/usr/$folder"; done
rm -r "$debs"/files/usr/{share,lib/systemd,lib/tmpfiles.d}
cp -a --remove-destination "$debs"/files/usr/. usr/
ln -sf python3.9 usr/bin/python3
# A package's own scripts would do this. Without bytecode, Python compiles each module that it imports at every start.
usr/bin/python3.9 -m compileall -q usr/lib/python3.9
ln -sf gawk usr/bin/awk
rm -r "$debs" usr/bin/{apt,dpkg}*
