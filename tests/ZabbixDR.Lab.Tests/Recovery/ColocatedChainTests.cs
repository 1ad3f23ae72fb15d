namespace ZabbixDR.Lab.Tests;

[Collection(LabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "colocated")]
[Trait("Category", "Extended")]
[Trait(TestMethod.MinutesTrait, "15")]
public sealed class ColocatedChainTests(LabFixture fixture) : RecoveryChain(fixture)
{
    private const string Refusal = "NewAddressNotAccepted";
    private const string OldNetwork = "10.77.0.0/16";

    private static readonly string[] s_certificates =
        ["/etc/etcd/pki/server.crt", "/data/postgres/zabbix-cluster-17/cert/server.crt"];

    private readonly List<AddressChange> _moves = [];

    private ColocatedHosts Hosts => new(Lab);

    private TlsRepository Repository => new(Lab);

    [Fact]
    public async Task Each_recovery_runs_unaided_after_discovery_and_every_confirmed_row_is_accounted_for()
    {
        await Repository.StartAsync();

        // Patroni has Restart=no and no watchdog, which readiness rightly reports.
        var found = await AdoptAsync(
            $$"""

            readiness:
              accepted:
                patroni.restart: { status: fail, reason: "as in Pigsty", until: {{DateTime.UtcNow.Year + 1}}-01-31 }

            """);
        Assert.Equal(
            Lab.Hosts.Select(host => (host.Site, host.Roles.Length + (host.Name == Repository.Host ? 1 : 0))).Order(),
            found.Nodes.Select(node => (node.Site, node.Roles.Count)).Order());
        RequireNoFailure("Test-DrNode");
        Run("Install-PgBackRestConfiguration -Merge; Invoke-PgBackRestBackup Diff; Backup-DrConfiguration");

        await RecoverToPointInTimeAsync();
        await RestoreEtcdAsync();
        await MoveSiteBAsync();
        await MoveEverythingAsync();
    }

    // The subnet stays, so the networks of pg_hba.conf admit the new hosts.
    private async Task MoveSiteBAsync()
    {
        const string Rebuild = "Restore-DrSite B";
        var layout = await Hosts.LayoutAsync();
        await LoseSiteBAsync(await WaitForReplicationAsync(), async () =>
        {
            EditTopology(await Lab.ReplaceAtNewAddressAsync("B"));
            await RequireNoChangeAsync(
                () => Assert.DoesNotContain(OldNetwork, Refuse(Rebuild, Refusal, s_certificates)));
            await Lab.SupplyCertificatesAsync("B");
            await RequireNoChangeAsync(() => RequirePreview(Rebuild));
            Run(Rebuild);
            await RequireRebuiltAsync(layout);
        });
    }

    private async Task MoveEverythingAsync()
    {
        var layout = await Hosts.LayoutAsync();
        await LoseEverythingAsync(PrepareAsync, async () =>
        {
            await Repository.SaveDiskAsync();
            EditTopology(await Lab.ReplaceInNewNetworkAsync());
            await Repository.PutDiskBackAsync();
        });
        await RequireRebuiltAsync(layout);

        async Task<string> PrepareAsync(string rebuild)
        {
            var admitting = $"{rebuild} -AdmitNewAddress";
            await RequireNoChangeAsync(() => Refuse(rebuild, Refusal, [OldNetwork, .. s_certificates]));
            await Task.WhenAll(Lab.Plan.Sites.Select(site => Lab.SupplyCertificatesAsync(site)));
            await RequireNoChangeAsync(() =>
            {
                Refuse(rebuild, Refusal, OldNetwork);
                RequirePreview(admitting);
            });
            return admitting;
        }
    }

    private void EditTopology(AddressChange move)
    {
        _moves.Add(move);
        ChangeTopology(move.ApplyTo);
    }

    private void RequirePreview(string rebuild)
    {
        var shown = Preview(rebuild);
        Assert.Contains($"connect_address: {Lab.Plan.FirstServer.Address}:8008", shown);
        Assert.Contains($"NodeAddress={Lab.Plan.Host("zabbix01").Address}:10051", shown);
    }

    private async Task RequireNoChangeAsync(Action act)
    {
        string[] before = [.. await Hosts.LayoutAsync(), .. await Hosts.SettingsAsync()];
        act();
        RequireSame(before, [.. await Hosts.LayoutAsync(), .. await Hosts.SettingsAsync()]);
    }

    private async Task RequireRebuiltAsync(string[] layout)
    {
        await Lab.WaitHealthyAsync();
        RequireSame(layout, await Hosts.LayoutAsync());
        var settings = await Hosts.SettingsAsync();

        // A promoted server keeps this line without using it. Patroni writes it anew before the server follows again.
        var unused = $"{await Lab.LeaderAsync()} /pg/data/postgresql.conf: primary_conninfo";
        var inUse = settings.Where(line => !line.StartsWith(unused, StringComparison.Ordinal));
        RequireNone("Old addresses", inUse.Where(line => _moves.Any(move => move.ApplyTo(line) != line)));
        var address = Lab.Plan.FirstServer.Address;
        Assert.Contains(settings, line => line.Contains("dynamic:") && line.Contains($"postgres@{address}"));
        Assert.Contains(settings, line => line.Contains("member:") && line.Contains($"https://{address}:2380"));
        // As the rebuild advises.
        Run("Backup-DrConfiguration; Invoke-PgBackRestBackup Diff; Save-EtcdSnapshot");
        RequireNoFailure("Test-DrReadiness");
    }

    private static void RequireSame(string[] before, string[] after) => RequireNone(
        "Differences",
        before.Except(after).Select(line => "- " + line).Concat(after.Except(before).Select(line => "+ " + line)));

    // Assert.Empty cuts each line after 50 characters.
    private static void RequireNone(string title, IEnumerable<string> lines)
    {
        var text = string.Join('\n', lines);
        Assert.True(text.Length == 0, $"{title}:\n{text}");
    }

    private async Task RestoreEtcdAsync()
    {
        RunReadiness();
        var snapshot = Run("(Save-EtcdSnapshot).Path").Output[0];
        await Task.WhenAll(Lab.Plan.WithRole(LabPlan.EtcdRole).Select(member => Lab.DestroyEtcdAsync(member.Name)));
        Run($"Restore-EtcdSnapshot '{snapshot}'");
        await RequireServiceAsync(site: "B");
    }

    // Replication is asynchronous: only the rows that site A has received must survive the loss of site B.
    private async Task<int> WaitForReplicationAsync()
    {
        var (count, standby) = (Rows.Count, Lab.Plan.WithRole(LabPlan.PostgresRole).Single(host => host.Site == "A"));
        await Wait.UntilAsync(
            $"row {count} on {standby.Name}",
            TimeSpan.FromMinutes(1),
            async _ => await Rows.IsOnAsync(standby.Name, count) ? null : "not yet",
            default);
        return count;
    }
}
