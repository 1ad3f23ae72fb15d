namespace ZabbixDR.Lab.Tests;

/// <summary>
/// The recoveries of etcd with settings that no generation of the lab has: etcd-1 has flags behind a shell, etcd-2 a
/// JSON file by --config-file, and both a WAL directory of their own and Type=simple. The module has SSH alone.
/// </summary>
[Collection(LabTestGroup.Name)]
[Trait("Category", "Extended")]
public sealed class EtcdSettingsTests(LabFixture fixture) : IAsyncLifetime
{
    private const string Wal = "/srv/etcd/wal";
    private const string Mark = "/service/zabbix-cluster/marked";
    private const string Reshape =
        """
        name=$0 url=https://$1 data=$2 wal=$3 etcd=$(command -v etcd) pki=/etc/etcd/pki
        systemctl stop etcd
        install -d -o etcd -g etcd "${wal%/*}"
        mv "$data/member/wal" "$wal"
        all=etcd-1=https://10.77.1.11:2380,etcd-2=https://10.77.2.12:2380,etcd-3=https://10.77.2.13:2380
        own="name $name data-dir $data wal-dir $wal initial-cluster $all initial-cluster-state new
            listen-peer-urls $url:2380 initial-advertise-peer-urls $url:2380 advertise-client-urls $url:2379
            listen-client-urls https://0.0.0.0:2379"
        tls="cert-file $pki/server.crt key-file $pki/server.key trusted-ca-file $pki/ca.crt"
        if [ "$name" = etcd-1 ]; then
            flags=$(printf ' --%s %s' $own $tls; printf ' --peer-%s=%s' $tls)
            start="/bin/sh -c 'exec $etcd --client-cert-auth$flags'"
        else
            section="{$(printf '"%s": "%s", ' $tls) \"client-cert-auth\": true}"
            echo "{$(printf '"%s": "%s", ' $own) \"force-new-cluster\": false, \"enable-grpc-gateway\": true,
                \"client-transport-security\": $section, \"peer-transport-security\": $section}" >/etc/etcd/etcd.json
            start="$etcd --config-file /etc/etcd/etcd.json"
        fi
        printf '[Service]\nUser=etcd\nExecStart=%s\n' "$start" >/etc/systemd/system/etcd.service
        systemctl daemon-reload
        systemctl start etcd
        """;

    private readonly string _topology = fixture.TopologyWithSshAlone();

    private TwoSiteLab Lab => fixture.Lab;

    public async ValueTask InitializeAsync()
    {
        foreach (var member in new[] { "etcd-1", "etcd-2" })
        {
            var address = Lab.Plan.Host(member).Address;
            await Lab.ExecCheckedAsync(member, "sh", "-ec", Reshape, member, address, Lab.HostPaths.EtcdData, Wal);
            await Lab.WaitHealthyAsync();
        }

        await EtcdctlAsync("put", Mark, "first");
    }

    public async ValueTask DisposeAsync() => await Lab.ResetAsync();

    [Fact]
    public async Task A_snapshot_is_restored_and_undone_and_a_fresh_cluster_is_made()
    {
        await EtcdctlAsync("del", "--prefix", "/zabbixdr");
        var snapshot = Assert.Single(Run("Save-EtcdSnapshot").As<EtcdSnapshot>()).Path;
        await EtcdctlAsync("put", Mark, "later");

        var run = Assert.Single(Run($"Restore-EtcdSnapshot '{snapshot}' -Confirm:$false").As<DrRun>());
        Assert.Equal("first", await MarkAsync());
        await Lab.ExecCheckedAsync("etcd-2", "test", "-d", $"{Wal}.before-{run.Id}");

        Run($"Undo-DrRun {run.Id} -Confirm:$false");
        Assert.Equal("later", await MarkAsync());

        Run($"Restore-EtcdSnapshot '{snapshot}' -Fresh -Confirm:$false");
        Assert.Equal("", await MarkAsync());
    }

    [Fact]
    public async Task The_quorum_is_repaired_and_a_Patroni_that_cannot_log_in_is_restarted()
    {
        await RepairFromAsync("etcd-1", "etcd-2", "etcd-3");

        // Only a new process reads the new login, and the old password is gone.
        var user = Lab.Plan.Generation.IsReference ? "patroni" : "root";
        foreach (var server in Lab.Hosts.Where(host => host.Has("postgres")))
        {
            const string Edit = "/^etcd3:/,/^[a-z]/s/^  password: .*/  password: another/";
            await Lab.ExecCheckedAsync(server.Name, "sed", "-i", Edit, Lab.HostPaths.PatroniFile);
        }

        await Lab.ExecCheckedAsync(
            "etcd-3", ["etcdctl", "user", "passwd", user, "--interactive=false"], input: "another\n");
        var run = await RepairFromAsync(
            "etcd-2", "etcd-1", "etcd-3", fixture.TopologyWith(LabFixture.WithRootCertificate));

        Assert.Equal(2, run.Warnings.Count(text => text.Contains("Restarting patroni", StringComparison.Ordinal)));
    }

    private async Task<ScriptRun> RepairFromAsync(string survivor, string one, string other, string? topology = null)
    {
        await Task.WhenAll(new[] { one, other }.Select(
            lost => Lab.ExecCheckedAsync(lost, "sh", "-c", "systemctl kill -s KILL etcd; systemctl stop etcd")));

        var run = Run("Repair-EtcdQuorum -Confirm:$false", topology);

        await Lab.ExecCheckedAsync(survivor, "test", "-d", $"{Wal}.before-{Assert.Single(run.As<DrRun>()).Id}");
        await Lab.ExecCheckedAsync(survivor, "systemctl", "restart", "etcd");
        Assert.Equal("first", await MarkAsync());
        Assert.Equal(3, (await EtcdctlAsync("member", "list")).Split('\n').Length);
        return run;
    }

    private ScriptRun Run(string command, string? topology = null) =>
        fixture.Session.Run($"param($t) {command} -Topology $t", topology ?? _topology).Require();

    private async Task<string> MarkAsync()
    {
        await Lab.WaitHealthyAsync();
        return await EtcdctlAsync("get", "--print-value-only", Mark);
    }

    private async Task<string> EtcdctlAsync(params string[] arguments) =>
        (await Lab.ExecCheckedAsync("etcd-3", ["etcdctl", .. arguments])).Output.Trim();
}
