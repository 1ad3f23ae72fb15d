namespace ZabbixDR.Lab.Tests;

/// <summary>Reads the hosts of a colocated lab without the module. Each line begins with its host's name.</summary>
internal sealed class ColocatedHosts(TwoSiteLab lab)
{
    private const string Layout =
        """
        for top in /pg /data /usr/pgsql /etc/profile.d /etc/patroni/config.yml; do
            [ -e "$top" ] || [ -L "$top" ] || continue
            find "$top" -regextype posix-extended \
                \( -name '.zabbixdr*' -o -name '*.before-*' -o -name filler \) -prune \
                -o -printf '%p %y %u:%g %m %l\n' -regex '/data/postgres/[^/]+/(data|log|spool)' -prune
        done
        """;

    // HAProxy does not run on the Zabbix hosts, and its file there names the hosts of another generation.
    private const string Settings =
        """
        set -- /etc/hosts /etc/etcd/etcd.conf /etc/zabbix/zabbix_server.conf /etc/patroni/config.yml \
            /pg/data/*.conf /etc/pgbouncer/*.ini /etc/pgbouncer/*.conf /etc/keepalived/keepalived.conf
        case $0 in pgnode*) set -- "$@" /etc/haproxy/haproxy.cfg ;; esac
        for file; do
            [ ! -e "$file" ] || awk '!/^[ \t]*[#;]/ { print FILENAME ": " $0 }' "$file"
        done
        if systemctl -q is-active etcd; then
            export ETCDCTL_ENDPOINTS=https://127.0.0.1:2379
            etcdctl member list | sed 's/^/member: /'
            etcdctl get --print-value-only /percona_lab/zabbix-cluster/config | sed 's/^/dynamic: /'
        fi
        """;

    /// <summary>Each link, folder and file, with owner and mode, but no content of data, log and spool.</summary>
    public Task<string[]> LayoutAsync() => ReadAsync(Layout);

    /// <summary>The services' settings, etcd's member list, and Patroni's dynamic configuration.</summary>
    public Task<string[]> SettingsAsync() => ReadAsync(Settings);

    private async Task<string[]> ReadAsync(string script)
    {
        var answers = await Task.WhenAll(lab.Hosts.Select(async host =>
            (await lab.ExecCheckedAsync(host.Name, "bash", "-o", "pipefail", "-ec", script, host.Name)).Output
                .Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => $"{host.Name} {line}")));
        return [.. answers.SelectMany(lines => lines)];
    }
}
