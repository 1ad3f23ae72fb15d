# shellcheck shell=dash
# Puts one kind of restored files into effect, as a boot would. The arguments are the kind, and its files or its unit.
# Prints what failed, and exits with 1 then.
# With in-effect before these arguments, it changes nothing, and succeeds only if there is nothing to apply.
PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin
export LC_ALL=C
set -uf
kind=$1 pending=/run/zabbixdr-rollback
shift

# Schedules a rollback on the host itself, for the case that nobody can log in any more. Of the timer and keep,
# only the one that removes the file acts.
schedule_rollback() {
    systemctl stop zabbixdr-rollback.timer 2>/dev/null
    : >"$pending"
    systemd-run --quiet --collect --unit=zabbixdr-rollback --on-active=60 --timer-property=AccuracySec=1s \
        sh -c "rm $pending && { $1; }"
}

keep() {
    rm "$pending" 2>/dev/null || return
    systemctl stop zabbixdr-rollback.timer 2>/dev/null
    rm -f "$pending.sysctl"
}

# Prints "key value" for each assignment. Keys with a wildcard, and those whose failure is to be ignored, are left out.
assignments() {
    xargs -rd '\n' sed -sn 's/^[[:space:]]*\([A-Za-z][^*=[:space:]]*\)[[:space:]]*=/\1 /p' -- 2>/dev/null
}

# sysctl skips unknown and read-only keys without failing, so each restored key is read back. A later file may
# override its value.
kernel_settings() {
    local files all key wanted now status=0
    (umask 077 && sysctl --all --pattern '^net\.' >"$pending.sysctl" 2>/dev/null)
    schedule_rollback "sysctl --all | grep -vxFf - $pending.sysctl | sysctl --load=-" || return
    files=$(sysctl --system 2>/dev/null | sed -n 's/^\* Applying \(.*\) \.\.\.$/\1/p')
    all=$(printf '%s\n' "$files" | assignments)
    for key in $(printf '%s\n' "$@" | assignments | cut -d ' ' -f 1 | sort -u); do
        wanted=$(printf '%s\n' "$all" | awk -v key="$key" '$1 == key { $1 = ""; v = substr($0, 2) } END { print v }')
        case $wanted in 0x*) wanted=$(printf %d "$wanted") ;; esac
        if ! now=$(sysctl --values "$key" 2>/dev/null); then
            sysctl --values "$key"
            status=1
        elif now=$(printf '%s\n' "$now" | awk '{ $1 = $1; print }') && [ "$now" != "$wanted" ]; then
            echo "$key is $now instead of $wanted"
            status=1
        fi
    done
    return "$status"
}

kernel_modules() {
    sed -s 's/[#;].*//' -- "$@" | awk 'NF { print $1 }' | xargs -r modprobe --all --use-blacklist --
}

# A rule for network interfaces could rename the one in use. It waits for the next boot.
device_rules() { udevadm control --reload && udevadm trigger --settle --subsystem-nomatch=net; }

firewall() {
    schedule_rollback "systemctl disable --now $1" || return
    systemctl reset-failed "$1" 2>/dev/null
    systemctl restart "$1" 2>/dev/null && return
    echo "$1 does not start"
    journalctl --quiet --output=cat --lines=3 "_SYSTEMD_UNIT=$1"
    return 1
}

certificates() {
    if command -v update-ca-trust >/dev/null; then update-ca-trust extract; else update-ca-certificates; fi >/dev/null
}

# A key with a wildcard cannot be compared, and the values of an interrupted attempt may be about to be rolled back.
kernel_settings_in_effect() {
    local lines
    [ ! -e "$pending" ] && lines=$(sed -s '/^[[:space:]]*\([#;]\|$\)/d' -- "$@") || return
    [ -z "$lines" ] || printf '%s\n' "$lines" | while IFS='=' read -r key wanted; do
        case $key in -* | *[*?]*) exit 1 ;; esac
        # shellcheck disable=SC2086,SC2116 # Splitting removes the blanks that do not count.
        now=$(sysctl --values -- $key) && [ "$(echo $now)" = "$(echo $wanted)" ] || exit 1
    done
}

# Debian gives each certificate a link, and a copy in the bundle. RHEL has no such links, and is always updated.
certificates_in_effect() {
    local file name
    for file; do
        name=${file##*/}
        [ ! -d "$file" ] || continue
        [ "$(readlink "/etc/ssl/certs/${name%.crt}.pem")" = "$file" ] || return
        [ "$(grep -cvxFf /etc/ssl/certs/ca-certificates.crt -- "$file")" = 0 ] || return
    done
}

in_effect() {
    case $1 in
        KernelSettings) shift && kernel_settings_in_effect "$@" ;;
        Certificates) shift && certificates_in_effect "$@" ;;
        *) false ;;
    esac
}

case $kind in
    in-effect) in_effect "$@" ;;
    KernelModules) kernel_modules "$@" ;;
    DeviceRules) device_rules ;;
    Firewall) firewall "$1" ;;
    KernelSettings) kernel_settings "$@" ;;
    TemporaryFiles) systemd-tmpfiles --create -- "$@" ;;
    Certificates) certificates ;;
    Locales) locale-gen --keep-existing >/dev/null ;;
    keep) keep ;;
    *) false ;;
esac 2>&1 || exit 1
