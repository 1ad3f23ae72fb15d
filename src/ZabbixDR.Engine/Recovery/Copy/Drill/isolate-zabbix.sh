# shellcheck shell=dash
# Functions for root that run a Zabbix server where it can reach nothing.

# Succeeds if this many bytes of memory are available.
has_memory() {
    available=$(awk '$1 == "MemAvailable:" { print $2 }' /proc/meminfo)
    [ "$((${available:-0} * 1024))" -ge "$1" ]
}

# Runs the program with one option as a transient unit, and waits for its end. Its output goes to zabbix.log in the
# folder. Further arguments are options of systemd-run.
# A private network is not enough: Unix sockets and files lead to production too, and a read-only mount hides no socket.
# So the unit has an account of its own, and an empty root with only the system's programs and settings.
# In a container, systemd skips the isolation that it cannot set up. So the unit checks it before the program runs.
isolated() {
    local folder unit program option sockets guard
    folder=$1 unit=$2 program=$3 option=$4 sockets=$5
    shift 5
    # shellcheck disable=SC2016 # The unit's shell expands these. systemd reads $$ as $.
    guard='net=$$(readlink /proc/self/ns/net) && [ "$$net" != "$$HOST_NET" ] && [ ! -e /var/lib/zabbixdr ] &&
        [ "$$(id -u)" != 0 ] || { echo "systemd has not given it a network and a root of its own"; exit 1; }
        mkdir /tmp/none; printf "%s\n" "$$SETTINGS" >/tmp/zabbix_server.conf
        echo isolated; exec /drill/zabbix_server -c /tmp/zabbix_server.conf "$$1"'
    if context=$(id -Z 2>/dev/null); then set -- -p "SELinuxContext=-$context" "$@"; fi
    install -d -m 755 -- "$folder/root"
    systemd-run --quiet --collect --service-type=oneshot "--unit=$unit" '--description=Zabbix in a drill of ZabbixDR' \
        -p "StandardOutput=append:$folder/zabbix.log" \
        -p DynamicUser=yes -p PrivateNetwork=yes -p PrivateDevices=yes -p PrivateTmp=yes \
        -p 'RestrictAddressFamilies=AF_UNIX AF_INET AF_INET6 AF_NETLINK' \
        -p "RootDirectory=$folder/root" -p MountAPIVFS=yes -p "InaccessiblePaths=-+$sockets" \
        -p "BindReadOnlyPaths=/usr /etc -/bin -/lib -/lib64 -/opt $program:/drill/zabbix_server" \
        -p Nice=5 -p OOMScoreAdjust=1000 -p LimitCORE=0 -p KillSignal=SIGKILL --setenv=TZ=UTC \
        "--setenv=HOST_NET=$(readlink /proc/self/ns/net)" "$@" /bin/sh -c "$guard" sh "$option"
}
