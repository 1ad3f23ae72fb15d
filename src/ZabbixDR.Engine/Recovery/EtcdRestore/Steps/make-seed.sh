# shellcheck shell=dash
set -eu
socket=$1 pid=; shift
work=$1 copy=$2 folder=$3 identifier=$4 user=$5 patroni=$6 etcd=$7 etcdctl=$8 patience=$9; shift 9
unset ETCDCTL_ENDPOINTS ETCDCTL_USER ETCDCTL_PASSWORD ETCDCTL_CACERT ETCDCTL_CERT ETCDCTL_KEY
export ETCDCTL_API=3
# etcd 3.4 takes a socket only in the form host:port, which is then a name in the current directory.
cd -- "$socket"
ask() { "$etcdctl" --endpoints=unix://client:0 --dial-timeout=30s --command-timeout=60s "$@"; }
login() { [ -z "$user" ] || export ETCDCTL_USER="$user" ETCDCTL_PASSWORD="$ZABBIXDR_PASSWORD"; }
rm -rf -- "$work"
mkdir -m 700 -- "$work"
trap '[ -z "$pid" ] || { kill "$pid" && wait "$pid" || :; }; rm -rf -- "$work"' EXIT
[ $# -eq 0 ] || "$@" >&2
env -i "PATH=$PATH" "$etcd" --name seed --data-dir "$work/data" --quota-backend-bytes 8589934592 \
    --listen-client-urls unix://client:0 --advertise-client-urls http://localhost:1 \
    --listen-peer-urls unix://peer:0 --initial-advertise-peer-urls http://localhost:1 --initial-cluster seed=http://localhost:1 >"$work/log" 2>&1 &
pid=$!
[ $# -eq 0 ] || login
until said=$(ask --command-timeout=5s alarm disarm 2>&1); do
    # shellcheck disable=SC2015 # Either failure ends it.
    kill -0 "$pid" 2>/dev/null && [ "$patience" -gt 0 ] || { printf '%s\n' "$said" >&2; tail -n 5 "$work/log" >&2; exit 1; }
    patience=$((patience - 1))
    sleep 1
done
[ $# -eq 0 ] || ask del '' --from-key=true >/dev/null
ask put "$folder/initialize" "$identifier" >/dev/null
printf '%s' "$ZABBIXDR_CONFIGURATION" | ask put "$folder/config" >/dev/null
if [ $# -eq 0 ] && [ -n "$user" ]; then
    # With --interactive=false, etcdctl would read the password up to its first blank.
    add_user() { printf '%s\n' "$2" "$2" | ask user add "$1"; }
    add_user "$user" "$ZABBIXDR_PASSWORD"
    if [ -n "$patroni" ]; then
        add_user "$patroni" "$ZABBIXDR_PATRONI_PASSWORD"
        ask role add "$patroni"
        ask role grant-permission --prefix=true "$patroni" readwrite "$folder/"
        ask user grant-role "$patroni" "$patroni"
    fi
    ask auth enable
    login
elif [ -n "$patroni" ]; then
    printf '%s\n' "$ZABBIXDR_PATRONI_PASSWORD" "$ZABBIXDR_PATRONI_PASSWORD" | ask user passwd "$patroni"
fi
ask compact --physical=true "$(ask get -w fields "$folder/initialize" | sed -n 's/^"Revision" : //p')" >/dev/null
ask defrag >/dev/null
ask snapshot save "$work/seed.db" >/dev/null
chmod 600 "$work/seed.db"
sync -- "$work/seed.db"
mv -fT -- "$work/seed.db" "$copy"
sync -- "${copy%/*}"
