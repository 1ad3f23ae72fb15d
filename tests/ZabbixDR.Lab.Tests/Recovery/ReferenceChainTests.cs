namespace ZabbixDR.Lab.Tests;

/// <summary>
/// The reference deployment is adopted and goes through each disaster, with no reset and no step by hand between them.
/// A writer keeps its record outside of the cluster.
/// </summary>
[Collection(LabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "reference")]
public sealed class ReferenceChainTests(LabFixture fixture) : IAsyncLifetime, IDisposable
{
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(2);
    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-chain-").FullName;
    private readonly string? _stateHome = Environment.GetEnvironmentVariable("XDG_STATE_HOME");
    private readonly ModuleSession _session = ModuleSession.Open();

    // The rows that a recovery was asked to leave out, or that were never archived.
    private int[] _lost = [];

    private TwoSiteLab Lab => fixture.Lab;

    public async Task InitializeAsync()
    {
        Environment.SetEnvironmentVariable("XDG_STATE_HOME", _folder);
        await Lab.WaitHealthyAsync();
    }

    public async Task DisposeAsync()
    {
        Environment.SetEnvironmentVariable("XDG_STATE_HOME", _stateHome);
        Directory.Delete(_folder, recursive: true);
        await Lab.ResetAsync();
    }

    public void Dispose() => _session.Dispose();

    [Fact]
    public async Task Each_recovery_runs_unaided_after_discovery_and_every_confirmed_row_is_accounted_for()
    {
        await using var rows = await ConfirmedRows.BeginAsync(Lab, TimeSpan.FromSeconds(0.5));
        Adopt();
        await RequireServiceAsync(rows);

        var kept = rows.Count;
        var target = DateTimeOffset.UtcNow;
        await Wait.UntilAsync("rows after the target", s_patience, () => rows.Count > kept + 2 ? null : "few", default);
        Run($"Restore-PgPointInTime '{target:O}'");
        await RequireServiceAsync(rows, lostAfter: kept);

        // The row after the kept ones may have been under way at the target.
        Assert.Contains(kept + 2, _lost);

        // Site B has two of etcd's three members. It gets the service too.
        Run("Invoke-DrSwitchback B");
        await Lab.KillAsync("B");
        Run("Invoke-DrFailover -To A -Fenced B");
        await RequireServiceAsync(rows, primary: "pg-siteA");

        await Lab.ReplaceAsync("B");
        Run("Restore-DrSite B");
        await RequireServiceAsync(rows, primary: "pg-siteA");

        Run("Invoke-DrSwitchback B");
        await RequireServiceAsync(rows, primary: "pg-siteB");

        var archived = rows.Count;
        await ArchiveAsync("pg-siteB");
        await Task.WhenAll(Lab.Plan.Sites.Select(site => Lab.KillAsync(site)));
        foreach (var site in Lab.Plan.Sites)
        {
            await Lab.ReplaceAsync(site);
        }

        Run("Restore-DrCluster pg-siteA");
        await RequireServiceAsync(rows, primary: "pg-siteA", lostAfter: archived);
        await Lab.WaitHealthyAsync();
    }

    // As docs/getting-started.md has it.
    private void Adopt()
    {
        var (file, keys) = (Path.Combine(_folder, "zabbixdr.yaml"), Lab.OperatorFolder);
        var found = Assert.Single(Run(
            $"New-DrTopology {file} -FromNode {Lab.Plan.Host("pg-siteA").Address} -User zabbixdr "
                + $"-IdentityFile {keys}/id_ed25519 -KnownHostsFile {keys}/known_hosts -SecretDirectory {_folder}")
            .As<DrTopology>());
        File.Copy(Path.Combine(keys, "etcd-root-password"), found.Etcd!.Password!.Name);
        File.Copy(Path.Combine(keys, "patroni-rest-password"), found.Patroni!.RestPassword!.Name);
        File.Copy(Path.Combine(keys, "pgbackrest-cipher-pass"), found.PgBackRest!.CipherPass!.Name);

        Run($"Connect-DrDeployment {file}");
        RequireNoFailure("Test-DrTopology");
        Run("Enable-PgWalArchiving; Invoke-PgBackRestBackup Full; Save-EtcdSnapshot; Backup-DrConfiguration");
        RequireNoFailure("Test-DrReadiness");
        Run("Invoke-PgRestoreDrill");
        Assert.Equal(CheckStatus.Pass, Assert.Single(Run("Test-DrReadiness recovery.drill").As<DrCheck>()).Status);
    }

    private void RequireNoFailure(string command)
    {
        var checks = Run(command).As<DrCheck>();
        Assert.NotEmpty(checks);

        // Assert.Empty cuts each finding after 50 characters.
        var failures = checks.Where(check => check.Status is CheckStatus.Fail or CheckStatus.Error)
            .Select(check => $"{check.Status} {check.Id} {check.Node}: {check.Finding}").ToList();
        Assert.True(failures.Count == 0, string.Join('\n', failures.Prepend($"{command}:")));
    }

    /// <summary>The writer goes on, Zabbix stores new values, and no row is missing without a reason.</summary>
    /// <param name="rows">The writer.</param>
    /// <param name="primary">The server that must lead.</param>
    /// <param name="lostAfter">The last row that a recovery to the past must have kept.</param>
    private async Task RequireServiceAsync(ConfirmedRows rows, string? primary = null, int? lostAfter = null)
    {
        var since = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        Assert.True(await rows.GrowsAsync(s_patience), "no row is written");
        var leader = await Lab.LeaderAsync();
        Assert.Equal(primary ?? leader, leader);
        await UntilAsync("a value of Zabbix", leader, $"SELECT count(*) > 0 FROM history WHERE clock >= {since}");

        var missing = await rows.MissingAsync();
        var gap = missing.Except(_lost).ToArray();
        if (gap.Length > 0)
        {
            Assert.True(gap[0] > lostAfter, $"rows {gap[0]} to {gap[^1]} are lost");
            Assert.Equal(Enumerable.Range(gap[0], gap.Length), gap);
        }

        Assert.Empty(_lost.Except(missing));
        _lost = missing;
    }

    private async Task ArchiveAsync(string primary)
    {
        var segment = await Lab.QueryAsync(primary, "zabbix", "SELECT pg_walfile_name(pg_switch_wal())");
        await UntilAsync("the archive", primary, $"SELECT last_archived_wal >= '{segment}' FROM pg_stat_archiver");
    }

    private Task UntilAsync(string what, string server, string query) => Wait.UntilAsync(
        what,
        s_patience,
        async stop => await Lab.QueryAsync(server, "zabbix", query, stop) == "t" ? null : "not yet",
        default);

    private ScriptRun Run(string command) => _session.Run($"$ConfirmPreference = 'None'; {command}").Require();
}
