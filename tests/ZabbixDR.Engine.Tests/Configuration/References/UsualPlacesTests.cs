using System.Diagnostics;
using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Configuration.References;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Local;
using ZabbixDR.Engine.Nodes.Processes;
using ZabbixDR.Engine.Nodes.Sudo;
using ZabbixDR.Engine.Tests.Recovery.Steps.Hosts;

namespace ZabbixDR.Engine.Tests.Configuration.References;

/// <summary>Searches a host whose files lie over those of this machine, in a mount namespace of each command.</summary>
public sealed class UsualPlacesTests
{
    private const string Files =
        """
        file() { mkdir -p ".${1%/*}"; printf '%s\n' "$2" >".$1"; }
        script() { file "$1" "$(printf '#!/bin/sh\n%s' "$2")"; chmod +x ".$1"; }
        file /etc/passwd "$(printf 'root:x:0:0::/root:/bin/sh\nzabbix:x:990:990::/var/lib/zabbix/:/bin/false')"
        file /etc/shadow 'root:$6$salt$IxDD3jeSOb5eB1CX5LBsqZFVkJdido3OUILO5Ifz5iwMuTS4XMS130MTSuDDl3aC:19000:0::::'
        for name in ssh/ssh_host_rsa_key security/opasswd hosts.allow nslcd.conf selinux/config odbc.ini \
            freetds/freetds.conf sysconfig/certbot; do file "/etc/$name" "$name"; done
        file /var/lib/zabbix/.odbc.ini 'Driver = /opt/driver/driver.conf'; file /opt/driver/driver.conf ''
        script /usr/lib/zabbix/alertscripts/chat '. /opt/chat/common'; file /opt/chat/common ''
        script /var/lib/zabbixsrv/externalscripts/days ''
        file /etc/sudoers.d/rules "$(printf '%s\n' 'zabbix ALL=NOPASSWD: /opt/one/run *, OWN' \
            'Cmnd_Alias OWN = /opt/two/run, \' '    /opt/three/run' 'ann ALL=/opt/ann/run')"
        for name in one two three ann; do script /opt/$name/run ''; done
        file /var/spool/cron/root '0 1 * * * ~/backup/run'
        script /root/backup/run 'tar cf - /etc /root /etc/ssh /etc/shadow /etc/nslcd.conf -T /etc/watched.conf'
        file /etc/watched.conf "$(printf '%s\n' /etc/security/opasswd /etc/hosts.allow /etc/selinux/config)"
        cp etc/ssh/ssh_host_rsa_key root/backup/key; cp etc/shadow root/backup/users
        ln -s /etc root/backup/etc; ln -s /etc/shadow root/backup/link
        """;

    [OverlayFact]
    [Trait("Category", "Root")]
    public async Task The_search_finds_what_Zabbix_needs_in_the_usual_places_and_nothing_of_the_hosts_identity()
    {
        await using var host = new LocalRebuild();
        await host.ShellAsync(Files);
        var settings = host.Session.Topology.Configuration! with { Exclude = [], HostFiles = true };
        var topology = host.Session.Topology with { Configuration = settings };
        await using var overlay = new Overlay(host.Root);
        await using var node = new Node(topology.Nodes[0], topology.Access, overlay, BecomePassword.None);
        var source = ConfigurationSource.Of(node, topology, includeHostKeys: false);

        var found = await new ReferenceSearch(source, topology).RunAsync(default);

        var taken = new PathPatterns(found.Paths.Select(path => path.Path));
        string[] needed =
        [
            "/opt/chat/common", "/var/lib/zabbixsrv/externalscripts/days", "/opt/one/run", "/opt/two/run",
            "/opt/three/run", "/etc/odbc.ini", "/etc/freetds/freetds.conf", "/var/lib/zabbix/.odbc.ini",
            "/etc/sysconfig/certbot", "/var/spool/cron/root", "/root/backup/run", "/etc/watched.conf",
        ];
        string[] unwanted =
        [
            "/opt/ann/run", "/etc/shadow", "/etc/ssh/ssh_host_rsa_key", "/etc/security/opasswd", "/etc/hosts.allow",
            "/etc/nslcd.conf", "/etc/selinux/config", "/root/backup/key", "/root/backup/users",
        ];
        Assert.Equal("", string.Join(' ', needed.Where(path => !taken.Include(path))));
        Assert.Equal("", string.Join(' ', unwanted.Where(taken.Include)));
    }

    private sealed class Overlay(string root) : INodeTransport
    {
        private const string Mount =
            """
            for at in /etc /opt /root /usr/lib /var/lib /var/spool; do
                mount -t overlay -o "lowerdir=$0$at:$at" overlay "$at" || exit
            done
            exec "$@"
            """;

        private readonly LocalTransport _local = new("pg-a");

        public string LoginUser => _local.LoginUser;

        public Task<INodeProcess> StartAsync(
            IReadOnlyList<string> arguments, ChannelUse use, CancellationToken cancellation) =>
            _local.StartAsync(["unshare", "--mount", "sh", "-c", Mount, root, .. arguments], use, cancellation);

        public ValueTask DisposeAsync() => _local.DisposeAsync();
    }

    private sealed class OverlayFactAttribute : FactAttribute
    {
        public OverlayFactAttribute()
        {
            const string Probe = "unshare --mount mount -t overlay -o lowerdir=/etc:/opt overlay /opt 2>/dev/null";
            using var probe = OperatingSystem.IsLinux() ? Process.Start("sh", ["-c", Probe]) : null;
            probe?.WaitForExit();
            Skip = probe?.ExitCode == 0 ? null : "It needs the privilege to mount an overlay.";
        }
    }
}
