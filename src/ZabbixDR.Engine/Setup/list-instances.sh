# shellcheck shell=dash
# Prints one line for each PostgreSQL server of this user: version, port, socket directory, unit, directory of programs
# and data directory, with a tab between them. A postmaster works in its data directory, whose postmaster.pid names it
# (pidfile.h). That of a container has another number there, and is left out.
grep -lxsE 'postgres|postmaster' /proc/[0-9]*/comm | while read -r name; do
    process=${name%/comm}
    { read -r pid && read -r data && read -r _ && read -r port && read -r socket; } 2>/dev/null \
        <"$process/cwd/postmaster.pid" || continue
    [ "/proc/$pid" = "$process" ] || continue
    read -r version <"$process/cwd/PG_VERSION" || continue
    program=$(readlink "$process/exe")
    # A server that was started with pg_ctl belongs to the unit of whoever started it, such as ssh.service.
    unit=$(sed -n 's|^[0-9]*:\(name=systemd\)\{0,1\}:.*/\([^/]*\.service\)$|\2|p' "$process/cgroup" | head -n 1)
    [ -z "$unit" ] || [ "$(systemctl show -p MainPID --value -- "$unit")" = "$pid" ] || unit=
    printf '%s\t%s\t%s\t%s\t%s\t%s\n' "$version" "$port" "$socket" "$unit" "${program%/*}" "$data"
done
